/** The completions that a shell's script cannot know: the values of flags, and the cluster's keys. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Inspector } from '../../admin/inspect/index.ts';
import { parseToolFlags } from '../../base/flags/pflag.ts';
import { decodeLossless, printable } from '../../base/stdx/index.ts';
import { rawBytes } from '../tool/raw-text.ts';
import { Connection, userOf } from './connection.ts';
import { findCommand, type Listed } from './find-command.ts';
import { GLOBAL_FLAGS, withEnvironment } from './global-flags.ts';
import type { Terminal } from './terminal.ts';
import { withClusterFile } from './with-cluster-file.ts';

const FORMATS = ['fields', 'json', 'protobuf', 'simple', 'table'];
const VALUES = new Map([
  ['-w', FORMATS],
  ['--write-out', FORMATS],
  ['--consistency', ['l', 's']],
  ['--order', ['ASCEND', 'DESCEND']],
  ['--sort-by', ['CREATE', 'KEY', 'MODIFY', 'VALUE', 'VERSION']],
]);

/** The commands whose first operand is a key or a prefix. */
const KEY_COMMANDS = ['del', 'du', 'elect', 'export', 'get', 'history', 'lock', 'ls', 'put', 'undo', 'watch'];
const KEYS_MAX = 500;
/** The shell is blocked meanwhile. */
const TIMEOUT_MS = 2000;

/** Splits as a shell does, but expands nothing. The last word is the one being typed, and may be empty. */
function wordsOf(line: string): string[] {
  const words = `${line}\0`.match(/(?:\\.|'[^']*'?|"[^"]*"?|[^\s\\'"]|\\)+/gs)!;
  return words.map((word) => word.replace(/\\(.)|'([^']*)'?|"([^"]*)"?/gs, '$1$2$3').replace('\0', ''));
}

/** Returns the words that may replace the last one of `line`, which begins with the program's name. */
export async function completeLine(
  line: string,
  catalog: readonly Listed[],
  terminal: Terminal,
): Promise<string[]> {
  const words = wordsOf(line).slice(1);
  const typed = words.pop() ?? '';
  const flag = /^(-[\w-]+)=/.exec(typed)?.[1];
  const values =
    flag === undefined
      ? VALUES.get(words.at(-1) ?? '')
      : VALUES.get(flag)?.map((value) => `${flag}=${value}`);
  if (values !== undefined) return values.filter((value) => value.startsWith(typed));
  // A line that is wrong, and a cluster that does not respond, have no completions.
  return typed.startsWith('-') ? [] : keysFor(words, typed, catalog, terminal).catch(() => []);
}

async function keysFor(
  words: readonly string[],
  typed: string,
  catalog: readonly Listed[],
  terminal: Terminal,
): Promise<string[]> {
  const { command, rest } = findCommand('', catalog, words);
  if (command === undefined || !KEY_COMMANDS.includes(command.path[0]!)) return [];
  const parsed = parseToolFlags([...GLOBAL_FLAGS, ...((await command.load()).flags ?? [])], rest);
  if (parsed.args.length > 0) return [];
  const settled = withEnvironment(parsed, terminal.environment, () => {}, []);
  // Reading standard input would block the shell.
  if (settled.values.get('cluster-file') === '-') return [];
  const { values, given } = await withClusterFile(settled);
  const neverPrompt = () => Promise.reject(new Error('a password is needed'));
  const user = await userOf(values.get('user') as string, values.get('password') as string, neverPrompt);
  const connection = new Connection(new Map([...values, ['command-timeout', TIMEOUT_MS]]), given, terminal);
  try {
    const inspector = new Inspector({ rpc: (await connection.client()).rpc, sleep, user: user?.name });
    const place = { prefix: rawBytes(typed), separator: rawBytes('/'), start: new Uint8Array() };
    const options = { signal: AbortSignal.timeout(TIMEOUT_MS) };
    const { children } = await inspector.children({ ...place, limit: KEYS_MAX, serializable: true }, options);
    return children.map(({ key }) => decodeLossless(key)).filter((key) => printable(key) === key);
  } finally {
    await connection.close();
  }
}
