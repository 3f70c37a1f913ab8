/** Tells intact records from damaged ones, and corrects those in which one bit has flipped. */

import { readUint32LE } from '../../../base/stdx/index.ts';
import { NODE_CRC32 } from '../../../host/node/checksum.ts';
import type { Table } from '../../../store/mvcc/index.ts';
import { RecordChecksums, TRAILER_BYTES } from '../../../store/storage/backend/integrity/record-checksums.ts';
import type { PageRecord } from './pages.ts';

export interface CheckedRecord extends PageRecord {
  /** If true, the key or the value differs from the bytes in the file. */
  readonly isCorrected: boolean;
}

export const CHECKSUMS = new RecordChecksums({ checksum: NODE_CRC32, path: '' });

/** Worse damage passes for one flipped bit with a probability of bits / 2^32, which is 1 in 4,096 at this size. */
const CORRECTED_BYTES_MAX = 128 * 1024;
/** That of CRC-32, reflected. */
const POLYNOMIAL = 0xedb88320;

/** The record without its checksum, or undefined if it does not match. */
export function intactRecord(table: Table, { key, value, offset }: PageRecord): CheckedRecord | undefined {
  if (!CHECKSUMS.isIntact(table, key, value)) return undefined;
  return { key, value: value.subarray(0, -TRAILER_BYTES), offset, isCorrected: false };
}

/** As {@link intactRecord}, but a record that differs from an intact one by one bit is corrected. */
export function checkedRecord(table: Table, record: PageRecord): CheckedRecord | undefined {
  const intact = intactRecord(table, record);
  const { key, value, offset } = record;
  if (intact !== undefined || value.length < TRAILER_BYTES || value.length > CORRECTED_BYTES_MAX)
    return intact;
  const length = value.length - TRAILER_BYTES;
  const difference = (CHECKSUMS.of(table, key, value, length) ^ readUint32LE(value, length + 1)) >>> 0;
  for (const candidate of withOneBitFlipped(key, value, difference)) {
    const corrected = intactRecord(table, { ...candidate, offset });
    if (corrected !== undefined) return { ...corrected, isCorrected: true };
  }
  return undefined;
}

function* withOneBitFlipped(key: Uint8Array, stored: Uint8Array, difference: number) {
  const length = stored.length - TRAILER_BYTES;
  // A CRC is linear, so the difference that a bit makes depends only on its distance from the end.
  for (let bit = length * 8 - 1, effect = 1; bit >= 0; bit--) {
    effect = ((effect >>> 1) ^ (effect & 1 ? POLYNOMIAL : 0)) >>> 0;
    if (effect === difference) yield { key, value: flipped(stored, bit) };
  }
  for (let bit = length * 8; bit < stored.length * 8; bit++) yield { key, value: flipped(stored, bit) };
  for (let bit = 0; bit < key.length * 8; bit++) yield { key: flipped(key, bit), value: stored };
}

function flipped(bytes: Uint8Array, bit: number): Uint8Array {
  const copy = bytes.slice();
  copy[bit >> 3]! ^= 1 << (bit & 7);
  return copy;
}
