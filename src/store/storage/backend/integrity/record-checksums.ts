/**
 * The checksum at the end of each stored value: the byte 7, and a CRC of the value that starts from a hash of its table
 * and key, so that a record in the wrong place fails too. No protobuf field begins with 7, which keeps a release that
 * knows no checksums from taking one for data.
 */

import { DamageError, putUint32LE, readUint32LE } from '../../../../base/stdx/index.ts';
import { CorruptStoreError, describeRecord, type Table } from '../../../mvcc/index.ts';
import type { Checksum } from '../../wal/checksum.ts';

export const TRAILER_BYTES = 5;
const TRAILER_TAG = 7;

export interface IntegrityOptions {
  readonly checksum: Checksum;
  /** The database file, for messages. */
  readonly path: string;
  /** Makes an empty database start without checksums until it is converted. Only a test sets it. */
  readonly keepsOldFormat?: boolean;
  /** Called before the error is thrown, so that the member stops whoever catches it. */
  readonly onDamage?: ((error: DamageError) => void) | undefined;
}

const TABLE_SEEDS: Readonly<Record<Table, number>> = {
  key: 1,
  meta: 2,
  lease: 3,
  auth: 4,
  members: 5,
  alarm: 6,
};

export class RecordChecksums {
  readonly #options: IntegrityOptions;
  readonly path: string;

  constructor(options: IntegrityOptions) {
    this.#options = options;
    this.path = options.path;
  }

  /** The checksum of `value[0, length)`. */
  of(table: Table, key: Uint8Array, value: Uint8Array, length = value.length): number {
    // FNV-1a, because a second call of a native CRC would cost more than this loop.
    let seed = Math.imul(0x811c9dc5 ^ TABLE_SEEDS[table], 0x01000193);
    for (let i = 0; i < key.length; i++) seed = Math.imul(seed ^ key[i]!, 0x01000193);
    return length === 0 ? seed >>> 0 : this.#options.checksum.update(value, seed >>> 0, 0, length);
  }

  /** Copies the value and its checksum to `into`, which has exactly their length. */
  seal(table: Table, key: Uint8Array, value: Uint8Array, into: Uint8Array): Uint8Array {
    into.set(value);
    into[value.length] = TRAILER_TAG;
    putUint32LE(into, value.length + 1, this.of(table, key, value));
    return into;
  }

  isIntact(table: Table, key: Uint8Array, stored: Uint8Array): boolean {
    return this.#intactValue(table, key, stored) !== undefined;
  }

  #intactValue(table: Table, key: Uint8Array, stored: Uint8Array): Uint8Array | undefined {
    const length = stored.length - TRAILER_BYTES;
    if (length < 0 || stored[length] !== TRAILER_TAG) return undefined;
    const value = stored.subarray(0, length);
    return readUint32LE(stored, length + 1) === this.of(table, key, value) ? value : undefined;
  }

  /** Returns the value without its checksum, or throws. */
  open(table: Table, key: Uint8Array, stored: Uint8Array): Uint8Array {
    const value = this.#intactValue(table, key, stored);
    if (value !== undefined) return value;
    throw this.report(`${describeRecord(table, key)} does not match its checksum`);
  }

  /** Tells the member of damage, and returns the error to throw. */
  report(problem: string): Error {
    return this.pass(new CorruptStoreError(`database is damaged: ${this.path}: ${problem}`));
  }

  /** Like {@link report}, for an error from the file below. Other errors are only returned. */
  pass<T>(error: T): T {
    const { onDamage } = this.#options;
    if (error instanceof DamageError && !error.isReported && onDamage !== undefined) {
      error.isReported = true;
      onDamage(error);
    }
    return error;
  }
}
