/**
 * Validates the records of the `key` bucket during an import, and provides the records that must be added.
 *
 * A store takes its revision from its newest record. etcd before 3.5.16 can leave no record there, because it removes a
 * tombstone at the exact revision of a compaction. A tombstone of a key that never existed is then substituted. At a
 * compacted revision it counts in no hash and is visible to no read.
 *
 * The empty record that `--bump-revision` writes is kept, because it counts in etcd's hash for as long as the cluster
 * lives.
 */

import { ByteReader, ByteWriter, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';
import {
  isRevisionKey,
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
  subOfRevisionKey,
  TOMBSTONE_KEY_BYTES,
} from '../../mvcc/index.ts';
import { SnapshotError } from './snapshot-error.ts';

/** Tag of a KeyValue's first field, the key. */
const KEY_FIELD_TAG = 0x0a;

/** The largest main revision and sub revision that a store can hold. */
const REVISION_MAX = 2 ** 48 - 1;
const SUB_REVISION_MAX = 2 ** 31 - 1;

/** Returns the main revision of a bucket key or a compaction mark, or undefined if it is not a revision. */
export function mainRevisionOf(key: Uint8Array): number | undefined {
  if (!isRevisionKey(key)) return undefined;
  const main = mainOfRevisionKey(key);
  return main <= REVISION_MAX && subOfRevisionKey(key) <= SUB_REVISION_MAX ? main : undefined;
}

/** The mark of a compaction at `main`. */
export function compactionMark(main: number): Uint8Array {
  const mark = new Uint8Array(REVISION_KEY_BYTES);
  putRevisionKey(mark, 0, main, 0, false);
  return mark;
}

/** Names the record that could not be decoded. Other errors are returned as they are. */
export function damageOfRecord(main: number, error: unknown): unknown {
  if (!(error instanceof MalformedError)) return error;
  return new SnapshotError(`bucket key: the record of revision ${main} is damaged: ${error.message}`);
}

type KeyRecord = readonly [key: Uint8Array, value: Uint8Array];

export class KeyRecords {
  readonly #reader = new ByteReader();
  /** The lengths of the all-zero keys seen. An all-zero key of any other length is unused. */
  readonly #zeroKeyBytes = new Set<number>();
  /** Main revision of the newest record; 1, an empty store's, if there is none. */
  revision = 1;
  #newestRecord = 0;

  /** Throws SnapshotError if etcd would not write such a record. */
  check(key: Uint8Array, value: Uint8Array): void {
    const main = mainRevisionOf(key);
    if (main === undefined) throw new SnapshotError(`bucket key: ${key.toHex()} is not a revision`);
    this.revision = main;
    this.#newestRecord = main;
    if (value.length === 0 && key.length === REVISION_KEY_BYTES) return;
    try {
      this.#noteKey(value);
    } catch (error) {
      throw damageOfRecord(main, error);
    }
  }

  /** Raises the revision by `amount`, as etcdutl does, and returns the record that says so. `current` is the store's revision. */
  bump(amount: number, current: number): KeyRecord {
    // etcdutl counts from the newest record, even if the store's revision is higher.
    const bumped = this.#newestRecord + amount;
    this.revision = bumped > current ? bumped : current + amount;
    return [compactionMark(this.revision), EMPTY_BYTES];
  }

  /** The tombstone that a store compacted at `compacted` needs to keep its revision, if it needs one. */
  standIn(compacted: number): KeyRecord | undefined {
    if (compacted <= this.revision) return undefined;
    this.revision = compacted;
    let keyBytes = 1;
    while (this.#zeroKeyBytes.has(keyBytes)) keyBytes++;
    const value = new ByteWriter(64);
    value.bytesField(1, new Uint8Array(keyBytes));
    const key = new Uint8Array(TOMBSTONE_KEY_BYTES);
    putRevisionKey(key, 0, compacted, 0, true);
    return [key, value.finish()];
  }

  #noteKey(value: Uint8Array): void {
    const reader = this.#reader;
    reader.reset(value);
    if (reader.byte() !== KEY_FIELD_TAG) throw new MalformedError('it does not begin with a key');
    const length = reader.length();
    for (let at = reader.pos; at < reader.pos + length; at++) if (value[at] !== 0) return;
    this.#zeroKeyBytes.add(length);
  }
}
