/** The keys that a permission is for. */
import { prefixEnd } from '../../clients/client/index.ts';
import { rawBytes } from '../tool/raw-text.ts';
import { badArguments, type Call, option } from './command.ts';
import type { KeyRange } from './key-range.ts';

const ZERO = Uint8Array.of(0);

export const RANGE_FLAGS = [
  option('prefix', 'bool', false, 'Apply to all keys with this prefix'),
  option('from-key', 'bool', false, 'Apply to all keys greater than or equal to this key'),
];

/** An empty key stands for the first one there can be. */
export function permissionRange(call: Call, [start = '', end]: readonly string[]): KeyRange {
  const isPrefix = call.is('prefix');
  const isOpen = call.is('from-key');
  if (isPrefix && isOpen) throw badArguments('--from-key and --prefix flags are mutually exclusive');
  if (end !== undefined && (isPrefix || isOpen)) {
    throw badArguments(`unexpected endkey argument with --${isPrefix ? 'prefix' : 'from-key'} flag`);
  }
  const key = start === '' ? ZERO : rawBytes(start);
  if (isOpen || (isPrefix && start === '')) return { key, rangeEnd: ZERO };
  return { key, rangeEnd: isPrefix ? prefixEnd(key) : rawBytes(end ?? '') };
}

/**
 * etcdctl ignores the end of a range after an empty key, which may be an unset shell variable. Returns the key alone in
 * that case.
 */
export function withoutIgnoredEnd({ key }: KeyRange, [start, end]: readonly string[]): KeyRange | undefined {
  return start === '' && end ? { key, rangeEnd: new Uint8Array() } : undefined;
}
