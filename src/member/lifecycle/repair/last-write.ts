/**
 * A voter whose disk was rolled back can give a term a second leader, so equal indexes and terms do not prove that a snapshot has a
 * member's writes. The content of its last revision tells the two branches apart.
 */

import { DamageError, equalBytes } from '../../../base/stdx/index.ts';
import {
  type BackendReader,
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
} from '../../../store/mvcc/index.ts';

/** False if `newer` lacks the first record of the last revision of `older`, if only because it has compacted it. */
export function hasLastWrite(newer: BackendReader, older: BackendReader): boolean {
  try {
    const records: [Uint8Array, Uint8Array][] = [];
    older.scan('key', keyOf(lastRevision(older)), undefined, (key, value) => {
      records.push([Uint8Array.from(key), Uint8Array.from(value)]);
      return false;
    });
    return records.every(([key, value]) => {
      const theirs = newer.get('key', key);
      return theirs !== undefined && equalBytes(theirs, value);
    });
  } catch (error) {
    if (error instanceof DamageError) return false;
    throw error;
  }
}

/** A backend scans only forwards, so this is a binary search. */
export function lastRevision(backend: BackendReader): number {
  let [low, high] = [0, Number.MAX_SAFE_INTEGER];
  while (low < high) {
    const middle = low + Math.ceil((high - low) / 2);
    let found: number | undefined;
    backend.scan('key', keyOf(middle), undefined, (key) => {
      found = mainOfRevisionKey(key);
      return false;
    });
    if (found === undefined) high = middle - 1;
    else low = found;
  }
  return low;
}

function keyOf(revision: number): Uint8Array {
  const key = new Uint8Array(REVISION_KEY_BYTES);
  putRevisionKey(key, 0, revision, 0, false);
  return key;
}
