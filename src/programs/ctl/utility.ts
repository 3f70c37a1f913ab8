/**
 * Commands on files that have moved from etcdctl to etcdutl. They are run by the `quoinutl` that is installed next to
 * this program.
 */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CommandError } from '../tool/command-error.ts';
import type { Call } from './command.ts';

export async function runUtility(call: Call, words: readonly string[]): Promise<void> {
  const shown = `quoinutl ${words.join(' ')}`;
  // Windows cannot run a script by its first line.
  const program = existsSync(call.programPath)
    ? [process.execPath, join(dirname(realpathSync(call.programPath)), 'quoinutl')]
    : ['quoinutl'];
  const format = call.isGiven('write-out') ? [`--write-out=${call.format}`] : [];
  const { code, problem, isUnstarted } = await call.terminal.run([...program, ...words, ...format], {});
  if (isUnstarted) throw new CommandError(`${problem}: this command requires ${shown}`);
  if (code !== 0) throw new CommandError('', code);
}

/** The flags of a command as they were given. */
export function givenFlags(call: Call, names: readonly string[]): string[] {
  return names.filter((name) => call.isGiven(name)).map((name) => `--${name}=${call.text(name)}`);
}
