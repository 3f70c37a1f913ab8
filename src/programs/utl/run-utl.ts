/**
 * `quoinutl`, the tool for snapshot files, backup archives and the data of stopped members. Start here: the main
 * function finds the command, reads its flags, runs it, and returns the exit code. `catalog.ts` lists the commands,
 * which are in `commands/`. `data-dir/` opens a member's files, `verify/` checks them for damage, `salvage/` extracts
 * the intact records, and `log/` prints log entries.
 */

import { firstWordAt } from '../../base/flags/command-tree.ts';
import { type ParsedCommand, parseToolFlags, ToolFlagError } from '../../base/flags/pflag.ts';
import { withoutPasswords } from '../../base/stdx/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { isDiskFailure } from '../tool/file-problem.ts';
import { openReadableLog } from '../tool/terminal-log.ts';
import { CATALOG } from './catalog.ts';
import { Call, type Command, type Listed, type ProgramName } from './command.ts';
import { findCommand } from './find-command.ts';
import { GLOBAL_FLAGS } from './global-flags.ts';
import { overview, usageOf } from './help.ts';

/** Runs a command line and returns the exit code. */
export async function runUtl(argv: readonly string[], program: ProgramName = 'quoinutl'): Promise<number> {
  const at = firstWordAt(GLOBAL_FLAGS, argv);
  const isHelp = argv[at] === 'help';
  if (isHelp && argv[at + 1] === 'help') return runUtl(argv.slice(at + 1), program);
  const { command, group, rest, unknown, suggestion } = findCommand(
    CATALOG,
    isHelp ? argv.slice(at + 1) : argv,
  );
  if (unknown !== undefined) {
    const message = `Error: unknown command ${JSON.stringify(unknown)} for "${[program, ...group].join(' ')}"`;
    printError(`${message}${suggestion}\nRun '${program} --help' for usage.\n${message}`);
    return 1;
  }
  if (command === undefined) {
    try {
      parseToolFlags(GLOBAL_FLAGS, rest);
    } catch (error) {
      if (!(error instanceof ToolFlagError)) throw error;
      printError(`Error: ${error.message}\nRun '${program} --help' for usage.\nError: ${error.message}`);
      return 1;
    }
    console.log(overview(CATALOG, group, program));
    return 0;
  }
  return runCommand(command, isHelp ? ['--help'] : rest, program);
}

async function runCommand(listed: Listed, argv: readonly string[], program: ProgramName): Promise<number> {
  const command = await listed.load();
  try {
    const parsed = parseToolFlags([...GLOBAL_FLAGS, ...command.flags], argv);
    if (parsed.help) {
      console.log(usageOf(listed, command, program));
      return 0;
    }
    checkRequired(command, parsed);
    const { log } = openReadableLog(
      { level: 'info', format: 'console', outputs: ['stderr'], mask: withoutPasswords },
      true,
    );
    await command.run(new Call(parsed, program, log)).finally(() => log.progress?.clear());
    return 0;
  } catch (error) {
    if (error instanceof ToolFlagError) {
      printError(`Error: ${error.message}\n${usageOf(listed, command, program)}\nError: ${error.message}`);
      return 1;
    }
    if (!(error instanceof CommandError) && isDiskFailure(error)) {
      printError(`Error: ${error.message}`);
      return 1;
    }
    if (!(error instanceof CommandError)) throw error;
    if (error.message !== '') printError(`Error: ${error.message}`);
    return error.exitCode;
  }
}

function checkRequired({ required = [] }: Command, { given }: ParsedCommand): void {
  const missing = required.filter((name) => !given.has(name));
  if (missing.length === 0) return;
  const names = missing.map((name) => JSON.stringify(name)).join(', ');
  throw new ToolFlagError(`required flag(s) ${names} not set`);
}

function printError(text: string): void {
  console.error(withoutPasswords(text));
}
