/**
 * Fills an empty backend from an etcd or Quoin snapshot file. Keys, leases, users, roles and alarms are copied, and the
 * membership is the new cluster's. The record that marks the state as complete is written last, so an interrupted
 * import leaves no valid state.
 */

import {
  copyOf,
  decodeUtf8,
  EMPTY_BYTES,
  encodeUtf8,
  equalBytes,
  MalformedError,
} from '../../../base/stdx/index.ts';
import { EMPTY_CONF_STATE } from '../../../raft/index.ts';
import { type BoltCursor, type BoltFile, isBucket } from '../../bolt/index.ts';
import { Cluster, type Member } from '../../membership/index.ts';
import type { Backend, BackendTransaction, Table } from '../../mvcc/index.ts';
import { type Identity, KEY_NAME_BYTES_MAX, Persisted, packRecords } from '../../state-machine/index.ts';
import {
  COPIED_BUCKETS,
  type CopiedBucket,
  FINISHED_COMPACTION,
  FIRST_AUTH_REVISION,
  OTHER_BUCKETS,
  SCHEDULED_COMPACTION,
} from './buckets.ts';
import { compactionMark, KeyRecords, mainRevisionOf } from './key-records.ts';
import { leaseFromFile, newLeaseFromFile } from './lease-records.ts';
import { IMPORT_BYTES, IMPORT_RECORDS } from './limits.ts';
import { liveRecordsOf } from './live-keys.ts';
import { SnapshotError } from './snapshot-error.ts';

export interface ImportOptions {
  readonly identity: Identity;
  /** The members of the new cluster, all voters. */
  readonly members: readonly Member[];
  /**
   * Unless it is 0, this is added to the newest revision and the history up to the sum is compacted, so that no client
   * sees a revision twice.
   */
  readonly bumpRevision: number;
}

export interface Imported {
  readonly revision: number;
  /** −1 if the store was never compacted. */
  readonly compactRevision: number;
  /** The file's newest revision. */
  readonly revisionBefore: number;
  /** Buckets that Quoin knows nothing of. */
  readonly unknownBuckets: readonly string[];
}

type TableRecord = readonly [table: Table, key: Uint8Array, value: Uint8Array];

/** Throws CorruptBoltError or {@link SnapshotError}. Everything is durable when it resolves. */
export async function importSnapshot(
  file: BoltFile,
  backend: Backend,
  options: ImportOptions,
): Promise<Imported> {
  const imported = await importRecords(file, backend, {
    bumpRevision: options.bumpRevision,
    restartsLeases: true,
  });
  await writeMembership(backend, options);
  return imported;
}

/** Receives the records of a file in order. They must not be modified afterwards. */
export interface RecordTarget {
  add(table: Table, key: Uint8Array, value: Uint8Array): void;
  /** True if the next record has to wait for {@link flush}. */
  readonly isFull: boolean;
  /** Writes the records added so far. It is also called at the end. */
  flush(): Promise<void>;
}

export interface CopyOptions extends Partial<Pick<ImportOptions, 'bumpRevision'>> {
  /** True if the file may lack renewals that no later entry reports. Every lease then has its full TTL. */
  readonly restartsLeases?: boolean;
  /** It has checked the keys that were copied before. */
  readonly keys?: KeyRecords;
}

/** Imports everything but the membership, without which the state is incomplete. */
export function importRecords(
  file: BoltFile,
  backend: Backend,
  options: CopyOptions = {},
): Promise<Imported> {
  return copyRecords(file, new Batch(backend), options);
}

/** As {@link importRecords}, for any target. */
export async function copyRecords(
  file: BoltFile,
  batch: RecordTarget,
  { bumpRevision = 0, restartsLeases = false, keys = new KeyRecords() }: CopyOptions,
): Promise<Imported> {
  // A bump compacts the whole history, and leaving it out is far cheaper than removing it after the start.
  const live = bumpRevision > 0 ? liveRecordsOf(file).marks : undefined;
  let place = 0;
  const convert: RecordConversion = (table, key, value) => {
    if (table !== 'key') return table === 'lease' ? convertLease(value, restartsLeases) : value;
    keys.check(key, value);
    return live === undefined || live[place++] === 1 ? value : undefined;
  };
  const marks = new Map<string, number>();
  const unknownBuckets: string[] = [];
  for (const buckets = file.buckets(); buckets.next();) {
    const name = decodeUtf8(buckets.buf, buckets.keyStart, buckets.keyEnd);
    if (!isBucket(buckets)) throw new SnapshotError(`${JSON.stringify(name)} is not a bucket`);
    const copied = COPIED_BUCKETS.find((bucket) => bucket.name === name);
    if (copied !== undefined) {
      await copyBucket(file.bucketAt(buckets), copied, convert, batch);
    } else if (name === 'meta') {
      readMarks(file.bucketAt(buckets), marks);
    } else if (!OTHER_BUCKETS.includes(name)) {
      unknownBuckets.push(name);
    }
  }
  const revisionBefore = Math.max(keys.revision, marks.get(SCHEDULED_COMPACTION) ?? 0);
  if (bumpRevision > 0) {
    batch.add('key', ...keys.bump(bumpRevision, revisionBefore));
    marks.set(SCHEDULED_COMPACTION, keys.revision).set(FINISHED_COMPACTION, keys.revision);
  }
  const compactRevision = marks.get(SCHEDULED_COMPACTION) ?? -1;
  const standIn = keys.standIn(compactRevision);
  if (standIn !== undefined) batch.add('key', ...standIn);
  for (const [name, main] of marks) batch.add('meta', encodeUtf8(name), compactionMark(main));
  await batch.flush();
  return { revision: keys.revision, compactRevision, revisionBefore, unknownBuckets };
}

/** Checks a record of the file, and returns the value to store, or undefined to leave it out. */
type RecordConversion = (table: Table, key: Uint8Array, value: Uint8Array) => Uint8Array | undefined;

function convertLease(value: Uint8Array, restarts: boolean): Uint8Array {
  try {
    return restarts ? newLeaseFromFile(value) : leaseFromFile(value);
  } catch (error) {
    throw error instanceof MalformedError ? new SnapshotError(`bucket lease: ${error.message}`) : error;
  }
}

async function copyBucket(
  cursor: BoltCursor,
  { name, table, prefix, longKey }: CopiedBucket,
  convert: RecordConversion,
  batch: RecordTarget,
): Promise<void> {
  const long: Uint8Array[] = [];
  let leftOutBytes = 0;
  while (cursor.next()) {
    const { buf, keyStart, keyEnd, valueEnd } = cursor;
    const key = buf.subarray(keyStart, keyEnd);
    const value = buf.subarray(keyEnd, valueEnd);
    if (isBucket(cursor)) cursor.page.fail('it contains an unexpected nested bucket');
    if (key.length > KEY_NAME_BYTES_MAX) {
      if (longKey === undefined) throw new SnapshotError(`a key of bucket ${table} is too long`);
      long.push(value);
      continue;
    }
    if (name === 'auth' && isFirstAuthRevision(key, value)) continue;
    const stored = convert(table, key, value);
    if (stored === undefined) leftOutBytes += valueEnd - keyStart;
    else batch.add(table, prefix === '' ? key : encodePrefixed(prefix, key), stored);
    // The records that wait are views of the file's pages, which also hold those that were left out.
    if (!batch.isFull && leftOutBytes < IMPORT_BYTES) continue;
    leftOutBytes = 0;
    await batch.flush();
  }
  if (longKey !== undefined && long.length > 0) batch.add(table, longKey, packRecords(long));
}

/** This record is omitted so that a member that received a snapshot has the same Hash as one that applied the log. */
function isFirstAuthRevision(key: Uint8Array, value: Uint8Array): boolean {
  return equalBytes(key, encodeUtf8(FIRST_AUTH_REVISION.key)) && equalBytes(value, FIRST_AUTH_REVISION.value);
}

function encodePrefixed(prefix: string, key: Uint8Array): Uint8Array {
  const out = new Uint8Array(1 + key.length);
  out[0] = prefix.charCodeAt(0);
  out.set(key, 1);
  return out;
}

/** Returns −1 if the store was never compacted. */
export function scheduledCompactionOf(file: BoltFile): number {
  const marks = new Map<string, number>();
  const meta = file.bucket(encodeUtf8('meta'));
  if (meta !== undefined) readMarks(meta, marks);
  return marks.get(SCHEDULED_COMPACTION) ?? -1;
}

function readMarks(cursor: BoltCursor, marks: Map<string, number>): void {
  while (cursor.next()) {
    const name = decodeUtf8(cursor.buf, cursor.keyStart, cursor.keyEnd);
    if (name !== SCHEDULED_COMPACTION && name !== FINISHED_COMPACTION) continue;
    const main = mainRevisionOf(copyOf(cursor.buf, cursor.keyEnd, cursor.valueEnd));
    if (main === undefined) throw new SnapshotError(`bucket meta: ${name} is not a revision`);
    marks.set(name, main);
  }
}

/** The term of the last entry that the file includes. Returns 0 if the file has none that a cluster can have reached, like those of etcd 3.4. */
export function snapshotTerm(file: BoltFile): number {
  return metaNumber(file, 'term');
}

/** The index of the last entry that the file has applied, or 0 if it is unknown. */
export function snapshotIndex(file: BoltFile): number {
  return metaNumber(file, 'consistent_index');
}

function metaNumber(file: BoltFile, key: string): number {
  for (const cursor = file.bucket(encodeUtf8('meta')); cursor?.next();) {
    const { buf, keyStart, keyEnd, valueEnd } = cursor;
    if (decodeUtf8(buf, keyStart, keyEnd) !== key || valueEnd - keyEnd !== 8) continue;
    const value = Number(new DataView(buf.buffer, buf.byteOffset).getBigUint64(keyEnd));
    return value < 2 ** 52 ? value : 0;
  }
  return 0;
}

/** Writes the state as if one entry per new member had been applied, so that all members start from the same index. */
export async function writeMembership(
  backend: Backend,
  { identity, members }: Pick<ImportOptions, 'identity' | 'members'>,
): Promise<void> {
  const former: Uint8Array[] = [];
  backend.scan('members', EMPTY_BYTES, undefined, (key) => former.push(copyOf(key)) > 0);
  const cluster = new Cluster();
  for (const member of members) cluster.add(member);
  const persisted = new Persisted(cluster);
  persisted.identity = identity;
  persisted.confState = { ...EMPTY_CONF_STATE, voters: cluster.list().map(({ id }) => id) };
  await backend.commit((tx) => {
    for (const key of former) tx.delete('members', key);
    persisted.write(tx, members.length, 1);
  });
}

/** Gives a complete state a higher revision and marks it as compacted, as `bumpRevision` does during an import. */
export function raiseRevision(tx: BackendTransaction, revision: number): void {
  tx.put('key', compactionMark(revision), EMPTY_BYTES);
  tx.put('meta', encodeUtf8(SCHEDULED_COMPACTION), compactionMark(revision));
}

export function isRaisedTo(backend: Backend, revision: number): boolean {
  const mark = backend.get('meta', encodeUtf8(SCHEDULED_COMPACTION));
  return mark !== undefined && mainRevisionOf(mark) === revision;
}

/** Gathers records and commits them many at a time. */
class Batch implements RecordTarget {
  readonly #backend: Backend;
  #records: TableRecord[] = [];
  #bytes = 0;

  constructor(backend: Backend) {
    this.#backend = backend;
  }

  get isFull(): boolean {
    return this.#records.length >= IMPORT_RECORDS || this.#bytes >= IMPORT_BYTES;
  }

  add(table: Table, key: Uint8Array, value: Uint8Array): void {
    this.#records.push([table, key, value]);
    this.#bytes += key.length + value.length;
  }

  async flush(): Promise<void> {
    const records = this.#records;
    this.#records = [];
    this.#bytes = 0;
    await this.#backend.commit((tx) => {
      for (const [table, key, value] of records) tx.put(table, key, value);
    });
  }
}
