/** What `ls`, `find` and `du` have in common. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Inspector } from '../../admin/inspect/index.ts';
import { decodeLossless, printable } from '../../base/stdx/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { hexEscaped } from '../tool/go-text.ts';
import { rawBytes } from '../tool/raw-text.ts';
import { badArguments, type Call, option } from './command.ts';

const UNSUPPORTED = 4;
const SEPARATOR_BYTES_MAX = 16;

export const CONSISTENCY_FLAG = option(
  'consistency',
  'string',
  'l',
  'Linearizable (l) or serializable (s), which may be stale',
);
export const SEPARATOR_FLAG = option(
  'separator',
  'string',
  '/',
  'The text that separates the parts of a key',
);

/** The user's name without a password, if one was given. */
export function userOf(call: Call): string | undefined {
  const user = call.text('user');
  return (call.text('password') === '' ? user.replace(/:.*/s, '') : user) || undefined;
}

export async function openInspector(call: Call): Promise<Inspector> {
  return new Inspector({ rpc: (await call.connect()).rpc, sleep, user: userOf(call) });
}

/** Checks the flags that the three commands share. */
export function readOptions(call: Call): { serializable: boolean } {
  const consistency = call.text('consistency');
  if (consistency !== 'l' && consistency !== 's') {
    throw new CommandError(`unknown consistency flag ${JSON.stringify(consistency)}`, UNSUPPORTED);
  }
  if (call.format !== 'simple' && call.format !== 'json') {
    throw new CommandError(`${call.format} not supported as output format`, UNSUPPORTED);
  }
  if (call.number('limit') < 0) throw badArguments('--limit must not be negative');
  return { serializable: consistency === 's' };
}

export function separatorOf(call: Call): Uint8Array {
  const separator = rawBytes(call.text('separator'));
  if (separator.length <= SEPARATOR_BYTES_MAX) return separator;
  throw badArguments(`--separator must have at most ${SEPARATOR_BYTES_MAX} bytes`);
}

/** Shows bytes on one line, with nothing that a terminal would act on. */
export function shown(call: Call, bytes: Uint8Array): string {
  return call.is('hex') ? hexEscaped(bytes).toString() : printable(decodeLossless(bytes));
}

export function noteIfRestricted(call: Call, restricted: boolean): void {
  if (restricted) call.terminal.note('Only the keys that this user may read are included.');
}
