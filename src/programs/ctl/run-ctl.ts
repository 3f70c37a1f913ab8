/**
 * `quoinctl`, the command-line client. Start here: the main function finds the command, reads its flags and environment
 * variables, runs it, and returns the exit code. `catalog.ts` lists the commands, each of which has a file in
 * `commands/`. `command.ts` defines what a command receives, `connection.ts` connects to the cluster, and `print/` has
 * the output formats.
 */
import { basename } from 'node:path';
import { type ParsedCommand, parseToolFlags, ToolFlagError } from '../../base/flags/pflag.ts';
import { goDuration } from '../../base/platform/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { CATALOG } from './catalog.ts';
import { Call, type Command, type Program } from './command.ts';
import { ACCESS_PAIR, Connection, usesFileLogin } from './connection.ts';
import { isEtcdError, messageOf } from './failures.ts';
import { findCommand, type Listed } from './find-command.ts';
import { connectionWords, GLOBAL_FLAGS, variableOf, withEnvironment } from './global-flags.ts';
import { commandHelp, overview } from './help.ts';
import { withEndpointWords, withOperandsOnly } from './surplus-words.ts';
import { InterruptedError, type Terminal } from './terminal.ts';

type Called = Omit<Program, 'words'>;

/** The errors of `get` stay those of etcdctl. */
const INSPECTING = ['ls', 'find', 'du'];

const EXIT_ERROR = 1;
const EXIT_BAD_CONNECTION = 2;
const EXIT_INTERRUPTED = 130;

/**
 * Runs a command line and returns the exit code. If invoked as `etcdctl`, through a link, the tool uses that
 * name, and repeats an error of usage as etcdctl does.
 */
export async function runCtl(
  argv: readonly string[],
  terminal: Terminal,
  calledAs = 'quoinctl',
): Promise<number> {
  const name = /^etcdctl\b/.test(basename(calledAs)) ? 'etcdctl' : 'quoinctl';
  const program = { name, path: calledAs };
  terminal.commandLine = argv;
  const { problem, command, group, rest } = findCommand(name, CATALOG, argv);
  if (problem !== undefined) {
    const again = name === 'etcdctl' ? `\nError: ${problem.split('\n')[0]}` : '';
    terminal.note(`Error: ${problem}\nRun '${name} --help' for usage.${again}`);
    return EXIT_ERROR;
  }
  if (command !== undefined) return runCommand(program, command, rest, terminal);
  terminal.output.write(`${overview(name, CATALOG, group)}\n`);
  return 0;
}

async function runCommand(
  program: Called,
  listed: Listed,
  argv: readonly string[],
  terminal: Terminal,
): Promise<number> {
  const command = await listed.load();
  let parsed: ParsedCommand;
  try {
    parsed = parseToolFlags([...GLOBAL_FLAGS, ...(command.flags ?? [])], argv);
  } catch (error) {
    if (!(error instanceof ToolFlagError)) throw error;
    if (program.name === 'etcdctl') {
      terminal.output.write(`${commandHelp(program.name, listed, command)}\n`);
      terminal.note(`Error: ${error.message}\n\nError: ${error.message}`);
    } else
      terminal.note(
        `Error: ${error.message}\nRun '${program.name} ${listed.path.join(' ')} --help' for usage.`,
      );
    return EXIT_ERROR;
  }
  if (!parsed.help) return runParsed(program, command, listed, parsed, terminal);
  terminal.output.write(`${commandHelp(program.name, listed, command)}\n`);
  return 0;
}

async function runParsed(
  program: Called,
  command: Command,
  { path }: Listed,
  parsed: ParsedCommand,
  terminal: Terminal,
): Promise<number> {
  let connection: Connection | undefined;
  let settled = parsed;
  try {
    // In etcdctl `--cluster` belongs to the group `endpoint`, and so has an environment variable, like the global
    // flags.
    const inherited = path[0] === 'endpoint' ? command.flags?.filter(({ name }) => name === 'cluster') : [];
    const warn = (line: string): void => terminal.note(`warning: ${line}`);
    settled = withEnvironment(parsed, terminal.environment, warn, inherited);
    settled = withEndpointWords(path.join(' '), settled, parsed.given);
    settled = withOperandsOnly({ program: program.name, terminal }, path.join(' '), settled);
    settled = command.reinterpret?.(settled) ?? settled;
    if (settled.given.has('cluster-file'))
      settled = await (await import('./with-cluster-file.ts')).withClusterFile(settled);
    if (settled.values.get('debug') === true) noteSettings(program.name, settled, terminal);
    connection = new Connection(settled.values, settled.given, terminal);
    await command.run(
      new Call(settled, connection, terminal, { ...program, words: connectionWords(parsed) }),
    );
    return 0;
  } catch (error) {
    const lacksLeader = isEtcdError(error) && /^(NO_LEADER|DEADLINE_EXCEEDED|TIMEOUT)/.test(error.reason);
    if (lacksLeader && INSPECTING.includes(path[0]!) && parsed.values.get('consistency') === 'l')
      terminal.note(
        "Without a leader, add --consistency=s to read one member's local replica, which may be stale.",
      );
    const origin = error instanceof CommandError ? error.cause : error;
    if (isEtcdError(origin) && origin.reason === 'AUTH_FAILED' && usesFileLogin(settled))
      terminal.note(
        "Root's password is not the one of the cluster file. Add --user=root to be asked for it.",
      );
    if (isEtcdError(origin) && origin.reason === 'USER_EMPTY' && settled.values.has(ACCESS_PAIR))
      terminal.note(
        "The member ignores the access file's certificate. Its secret has been replaced, or the member runs release 0.10.",
      );
    return report(error, terminal);
  } finally {
    await connection?.close();
    terminal.close();
  }
}

function report(error: unknown, terminal: Terminal): number {
  if (error instanceof InterruptedError) return EXIT_INTERRUPTED;
  const origin = error instanceof CommandError ? error.cause : error;
  if (isEtcdError(origin) && origin.reason === 'UNREACHABLE') terminal.note(origin.message);
  if (error instanceof CommandError) {
    // An empty message means that the command has already reported the problem.
    if (error.message !== '') terminal.note(`Error: ${error.message}`);
    return error.exitCode;
  }
  if (!isEtcdError(error)) throw error;
  terminal.note(`Error: ${messageOf(error)}`);
  return error.reason === 'AUTH_FAILED' ? EXIT_BAD_CONNECTION : EXIT_ERROR;
}

function noteSettings(program: string, { values }: ParsedCommand, terminal: Terminal): void {
  const prefix = `${program.toUpperCase()}_`;
  const lines = GLOBAL_FLAGS.map(({ name, kind }) => {
    const value = values.get(name)!;
    const shown =
      kind === 'duration'
        ? goDuration(value as number)
        : Array.isArray(value)
          ? `[${value.join(' ')}]`
          : value;
    return `${variableOf(prefix, name)}=${withoutSecret(name, String(shown))}`;
  });
  terminal.note(lines.sort().join('\n'));
}

function withoutSecret(flag: string, text: string): string {
  if (flag === 'endpoints') return text.replace(/^\[.*@/s, '[(set)@');
  if (flag === 'user') return text.replace(/:.*/s, ':(set)');
  return (flag === 'password' || flag === 'auth-jwt-token') && text !== '' ? '(set)' : text;
}
