/** Which keys `<key> [range_end]`, `--prefix` and `--from-key` mean. */

import type { Arguments } from '../../base/flags/arguments.ts';
import type { ToolFlag } from '../../base/flags/pflag.ts';
import { prefixEnd } from '../../clients/client/index.ts';
import { rawBytes } from '../tool/raw-text.ts';
import { badArguments, option } from './command.ts';

const ZERO = Uint8Array.of(0);
const NONE = new Uint8Array();

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export function keyRange(given: Arguments, [start = '', end]: readonly string[] = given.args): KeyRange {
  const key = rawBytes(start);
  const isPrefix = given.is('prefix');
  const isOpen = given.is('from-key');
  if (end !== undefined) {
    if (isPrefix || isOpen) {
      throw badArguments(
        'too many arguments, only accept one argument when `--prefix` or `--from-key` is set',
      );
    }
    return { key, rangeEnd: rawBytes(end) };
  }
  if (key.length === 0 && (isPrefix || isOpen)) return { key: ZERO, rangeEnd: ZERO };
  if (isPrefix) return { key, rangeEnd: prefixEnd(key) };
  return { key, rangeEnd: isOpen ? ZERO : NONE };
}

/** True if no key lies outside the range. No key is empty, so the first possible one is a zero byte. */
export function isAllKeys({ key, rangeEnd }: KeyRange): boolean {
  const isZero = (bytes: Uint8Array): boolean => bytes.length === 1 && bytes[0] === 0;
  return (key.length === 0 || isZero(key)) && isZero(rangeEnd);
}

/** An empty key names all keys, and is also what an unset shell variable gives. */
export function allKeysFlag(action: string): ToolFlag {
  return option('all', 'bool', false, `Confirm that an empty prefix or key is meant to ${action} all keys`);
}

export const ALL_KEYS_ADVICE = 'Add --all to confirm that, or check for an unset variable.';

export function checkOneRange(given: Arguments): void {
  if (given.is('prefix') && given.is('from-key')) {
    throw badArguments('`--prefix` and `--from-key` cannot be set at the same time, choose one');
  }
}
