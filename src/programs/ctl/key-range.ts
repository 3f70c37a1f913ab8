/** Which keys `<key> [range_end]`, `--prefix` and `--from-key` mean. */

import type { Arguments } from '../../base/flags/arguments.js';
import { prefixEnd } from '../../clients/client/index.js';
import { rawBytes } from '../tool/raw-text.js';
import { badArguments } from './command.js';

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

export function checkOneRange(given: Arguments): void {
  if (given.is('prefix') && given.is('from-key')) {
    throw badArguments('`--prefix` and `--from-key` cannot be set at the same time, choose one');
  }
}
