/**
 * Receives a snapshot as an etcd database file. The keys of a Quoin member's file are verified, staged and indexed as they
 * arrive, and only its other pages are spooled. Any other file is spooled whole, because its pages come in no useful order.
 * Either way the whole file is verified before the snapshot counts as complete.
 */

import { concatBytes, copyOf, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { ArrivingFile } from '../../../store/bolt/index.ts';
import {
  copyRecords,
  KEY_BUCKET,
  KeyRecords,
  type RecordTarget,
  readEtcdDatabase,
  readV2Store,
  writeAgreement,
} from '../../../store/formats/index.ts';
import type { StagedBackend, StoreBuilder, Table } from '../../../store/mvcc/index.ts';
import { Persisted, writeProtocolChange } from '../../../store/state-machine/index.ts';
import type { SnapshotSink } from '../protocol.ts';
import { checkDatabase } from './check-database.ts';
import { SLICE_BYTES, SLICE_RECORDS, SPOOLED_BYTES } from './database-limits.ts';
import type { Spool } from './spool.ts';
import { type SnapshotIntakeParts, StateStaging } from './state-staging.ts';

export class DatabaseSink implements SnapshotSink {
  readonly #parts: SnapshotIntakeParts;
  readonly #staging: StateStaging;
  readonly #spool: Promise<Spool>;
  readonly #records: StagedRecords;
  readonly #onV2Keys: () => void;
  readonly #keys = new KeyRecords();
  readonly #file = new ArrivingFile((key, value) => {
    this.#keys.check(key, value);
    this.#records.add('key', key, value);
  });
  readonly #unspooled: Uint8Array[] = [];
  #unspooledBytes = 0;
  #bytes = 0;

  constructor(parts: SnapshotIntakeParts, spool: Promise<Spool>, onV2Keys: () => void) {
    this.#onV2Keys = onV2Keys;
    this.#parts = parts;
    this.#spool = spool;
    // If the spool fails to open, the first chunk reports the error.
    const discard = (): void => void spool.then((opened) => opened.discard()).catch(() => {});
    this.#staging = new StateStaging({
      ...parts,
      onComplete: (state) => {
        discard();
        parts.onComplete(state);
      },
      onDropped: (error) => {
        discard();
        parts.onDropped(error);
      },
    });
    this.#records = new StagedRecords(this.#staging, () =>
      this.#file.isStreamed ? parts.builder : undefined,
    );
  }

  get recordCount(): number {
    return this.#records.count;
  }

  get byteCount(): number {
    return this.#bytes;
  }

  async write(chunk: Uint8Array): Promise<void> {
    await this.#staging.attempt(async () => {
      this.#bytes += chunk.length;
      for (let rest = chunk; rest.length > 0;) {
        const slice = this.#file.isStreamed ? rest.subarray(0, SLICE_BYTES) : rest;
        rest = rest.subarray(slice.length);
        for (const part of this.#file.push(slice)) {
          this.#unspooled.push(part);
          this.#unspooledBytes += part.length;
        }
        if (this.#records.isFull) await this.#records.flush();
      }
      const spool = await this.#spool;
      if (this.#unspooledBytes >= SPOOLED_BYTES) await this.#writeTo(spool);
    });
  }

  #writeTo(spool: Spool): Promise<void> {
    this.#unspooledBytes = 0;
    return spool.write(concatBytes(this.#unspooled.splice(0)));
  }

  async finish(): Promise<void> {
    await this.#staging.attempt(async () => {
      const spool = await this.#spool;
      await this.#writeTo(spool);
      // From here on the file is read only right after a yield, because an abort removes it.
      await this.#staging.nextTurn();
      const file = this.#file.open(spool, KEY_BUCKET);
      for (const _ of file.check()) await this.#staging.nextTurn();
      const database = readEtcdDatabase(file, 'the snapshot');
      const snapshot = { ...this.#parts.snapshot, data: EMPTY_BYTES };
      // etcd takes the members from the message's v2 store, because the list in the database can be stale.
      const store = readV2Store(this.#parts.snapshot.data);
      const cluster = store?.cluster ?? database.cluster;
      const ahead = checkDatabase(database, cluster, snapshot, this.#parts.contentIndex ?? 0);
      if (store !== undefined && store.keys.length > 0) this.#onV2Keys();
      await copyRecords(file, this.#records, { keys: this.#keys });
      const staged = await this.#staging.settle();
      if (!this.#file.isStreamed) await this.#fillBuilder(staged);
      await this.#staging.load();
      const persisted = new Persisted(cluster);
      persisted.identity = this.#parts.identity;
      persisted.confState = snapshot.confState;
      persisted.ahead = ahead;
      await this.#staging.complete(snapshot, (tx) => {
        writeAgreement(tx, database, store?.clusterVersion);
        persisted.write(tx, snapshot.index, snapshot.term);
        // The receiver may not have reached the entry at which its log switches to etcd's format.
        writeProtocolChange(tx, snapshot.index);
      });
    });
  }

  abort(): void {
    this.#staging.abort();
  }

  /** Reads from the staged backend, where the records are sorted and include substitutes for those that etcd omits. */
  async #fillBuilder(staged: StagedBackend): Promise<void> {
    const { builder } = this.#parts;
    for (let from: Uint8Array | undefined = EMPTY_BYTES; from !== undefined;) {
      await this.#staging.nextTurn();
      let left = SLICE_RECORDS;
      let next: Uint8Array | undefined;
      staged.scan('key', from, undefined, (key, value) => {
        if (left-- > 0) builder.add(key, value);
        else next = copyOf(key);
        return next === undefined;
      });
      from = next;
    }
  }
}

/** Writes records to the staged backend in slices. */
class StagedRecords implements RecordTarget {
  readonly #staging: StateStaging;
  readonly #builder: () => StoreBuilder | undefined;
  #sliceRecords = 0;
  #sliceBytes = 0;
  count = 0;

  /** `builder` returns where keys are indexed, if they come in order. */
  constructor(staging: StateStaging, builder: () => StoreBuilder | undefined) {
    this.#staging = staging;
    this.#builder = builder;
  }

  get isFull(): boolean {
    return this.#sliceRecords >= SLICE_RECORDS || this.#sliceBytes >= SLICE_BYTES;
  }

  add(table: Table, key: Uint8Array, value: Uint8Array): void {
    this.#staging.put(table, key, value);
    if (table === 'key') this.#builder()?.add(key, value);
    this.#sliceRecords++;
    this.#sliceBytes += key.length + value.length;
    this.count++;
  }

  async flush(): Promise<void> {
    this.#sliceRecords = 0;
    this.#sliceBytes = 0;
    await this.#staging.commitGathered();
    await this.#staging.nextTurn();
  }
}
