/**
 * Takes in another member's state as a file of etcd's database: the whole file is gathered and looked over before
 * anything is made of it, for nothing else shows whether it is sound.
 */
import { BoltFile } from '../../bolt/index.js';
import {
  copyRecords,
  type EtcdDatabase,
  type RecordTarget,
  readEtcdDatabase,
  readV2Store,
  writeAgreement,
} from '../../formats/index.js';
import type { Cluster } from '../../membership/index.js';
import type { StagedBackend, Table } from '../../mvcc/index.js';
import type { Snapshot } from '../../raft/index.js';
import { Persisted, writeProtocolChange } from '../../state-machine/index.js';
import { copyOf, EMPTY_BYTES, MalformedError } from '../../stdx/index.js';
import type { SnapshotSink } from '../protocol.js';
import { SLICE_BYTES, SLICE_RECORDS } from './database-limits.js';
import type { Spool } from './spool.js';
import { type SnapshotIntakeParts, StateStaging } from './state-staging.js';

export class DatabaseSink implements SnapshotSink {
  readonly #parts: SnapshotIntakeParts;
  readonly #staging: StateStaging;
  readonly #spool: Promise<Spool>;
  readonly #records: StagedRecords;
  readonly #onV2Keys: () => void;
  #bytes = 0;

  constructor(parts: SnapshotIntakeParts, spool: Promise<Spool>, onV2Keys: () => void) {
    this.#onV2Keys = onV2Keys;
    this.#parts = parts;
    this.#spool = spool;
    // An error in it shows with the first chunk.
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
    this.#records = new StagedRecords(this.#staging);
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
      await (await this.#spool).write(chunk);
    });
  }

  async finish(): Promise<void> {
    await this.#staging.attempt(async () => {
      const spool = await this.#spool;
      // From here on the file is read only where a turn has just begun: it is gone once this was given up.
      await this.#staging.nextTurn();
      const file = new BoltFile(spool);
      for (const _ of file.check()) await this.#staging.nextTurn();
      const database = readEtcdDatabase(file, 'the snapshot');
      const snapshot = { ...this.#parts.snapshot, data: EMPTY_BYTES };
      checkPosition(database, snapshot);
      // etcd takes the members from the message's v2 store, because the list in the database can be stale.
      const store = readV2Store(this.#parts.snapshot.data);
      const cluster = store?.cluster ?? database.cluster;
      checkMembers(cluster, snapshot);
      if (store !== undefined && store.keys.length > 0) this.#onV2Keys();
      await copyRecords(file, this.#records, 0);
      await this.#fillBuilder(await this.#staging.settle());
      await this.#staging.load();
      const persisted = new Persisted(cluster);
      persisted.identity = this.#parts.identity;
      persisted.confState = snapshot.confState;
      await this.#staging.complete(snapshot, (tx) => {
        writeAgreement(tx, database, store?.clusterVersion);
        persisted.write(tx, snapshot.index, snapshot.term);
        // The receiver may not have come to the entry behind which its log has etcd's words.
        writeProtocolChange(tx, snapshot.index);
      });
    });
  }

  abort(): void {
    this.#staging.abort();
  }

  /** From what is staged: there the records are in order, with those that stand in for what etcd leaves out. */
  async #fillBuilder(staged: StagedBackend): Promise<void> {
    const { builder } = this.#parts;
    for (let from: Uint8Array | undefined = EMPTY_BYTES; from !== undefined; ) {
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

/**
 * An etcd member that has just restarted can lead while it still replays its log, and then sends a database that is ahead of the
 * message. The members at that later entry are unknown, so the snapshot is rejected. The leader retries.
 */
function checkPosition({ index, term }: EtcdDatabase, announced: Snapshot): void {
  if (index === announced.index && term === announced.term) return;
  throw new MalformedError(
    `the database goes up to entry ${index} of term ${term}, the snapshot to entry ${announced.index} of term ${announced.term}`,
  );
}

function checkMembers(cluster: Cluster, { confState }: Snapshot): void {
  const ids = [...confState.voters, ...confState.learners];
  if (ids.length === cluster.list().length && ids.every((id) => cluster.get(id) !== undefined)) return;
  throw new MalformedError("the snapshot's member list does not match its Raft configuration");
}

/** The records on their way into the staged backend, in slices. */
class StagedRecords implements RecordTarget {
  readonly #staging: StateStaging;
  #sliceRecords = 0;
  #sliceBytes = 0;
  count = 0;

  constructor(staging: StateStaging) {
    this.#staging = staging;
  }

  get isFull(): boolean {
    return this.#sliceRecords >= SLICE_RECORDS || this.#sliceBytes >= SLICE_BYTES;
  }

  add(table: Table, key: Uint8Array, value: Uint8Array): void {
    this.#staging.put(table, key, value);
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
