/**
 * Builds a store's log and index from a backend's records, at startup or while another store is serving. The records
 * arrive in revision order, which is the log's order. Keys are added to the hash as they appear, and are sorted and
 * bulk-loaded into the tree at the end, which is far cheaper than inserting them one by one.
 */
import { assert, copyOf, EMPTY_BYTES, MalformedError } from '../../base/stdx/index.ts';
import type { Backend, BackendReader } from './backend.ts';
import { Compaction, FINISHED_COMPACT_KEY, SCHEDULED_COMPACT_KEY } from './compaction.ts';
import { CorruptStoreError, committedRecord } from './corrupt-store.ts';
import { UNKNOWN_VERSION } from './index-image/image-format.ts';
import { ImageReader } from './index-image/image-reader.ts';
import { IndexImages } from './index-image/index-images.ts';
import { sortIds } from './range/sort-ids.ts';
import { CheckedRecord } from './records/checked-record.ts';
import {
  isRevisionKey,
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
} from './records/revision-key.ts';
import { addRestored } from './restored-entry.ts';
import { StoreState } from './state.ts';
import type { StoreOptions } from './store-options.ts';
import { revisionHash, Tally } from './tally.ts';

/** The keys visited between two pauses. They take a fraction of a millisecond. */
const LIVES_PER_SLICE = 4096;

/** The records added between two reports of the index's size, or of the progress. */
const RECORDS_PER_REPORT = 256;

export interface StoreParts {
  readonly state: StoreState;
  readonly compaction: Compaction;
  readonly images: IndexImages;
}

export class StoreBuilder {
  /** Is told now and then how much memory the records so far need. */
  onGrowth: ((neededBytes: number, records: number) => void) | undefined;
  readonly #options: StoreOptions;
  #state: StoreState;
  #isPostponed = false;
  readonly #record = new CheckedRecord();
  #loading: Generator<void, void> | undefined;
  #isComplete = false;
  #image: ImageReader | undefined;

  /** `backend` is where the store will find the records once it is in use; nothing is read from it before. */
  constructor(backend: Backend, options: StoreOptions) {
    this.#state = new StoreState(backend, options);
    this.#options = options;
  }

  /**
   * Makes all checks of a start, but builds no index.
   *
   * @throws CorruptStoreError if no store wrote the backend's records.
   */
  static check(backend: Backend, onRead?: (records: number) => void): void {
    const builder = new StoreBuilder(backend, { hashSeed: 1 });
    builder.postpone();
    builder.addRest(onRead);
    builder.#marksIn(backend);
  }

  /**
   * Discards the index, because there is not enough memory for both it and the index in use. Further records are only
   * checked, and the store reads them from its backend once it has released its own index.
   */
  postpone(): void {
    assert(
      this.#image === undefined && this.#loading === undefined,
      'only a build from records is postponed',
    );
    this.#state = new StoreState(this.#state.backend, this.#options);
    this.#isPostponed = true;
  }

  get isPostponed(): boolean {
    return this.#isPostponed;
  }

  /**
   * Adds the next chunk of an index image. All chunks must come before any record.
   *
   * @throws MalformedError if the image does not match the backend, which leaves this builder unusable.
   */
  addImage(chunk: Uint8Array): void {
    const { backend } = this.#state;
    this.#image ??= new ImageReader(this.#state, {
      scheduled: metaRevision(backend, SCHEDULED_COMPACT_KEY),
      finished: metaRevision(backend, FINISHED_COMPACT_KEY),
    });
    this.#image.add(chunk);
    this.onGrowth?.(this.#state.neededBytes, this.#state.log.end);
  }

  /** Adds the backend's records that the builder does not have yet. `onRead` is told their number now and then. */
  addRest(onRead?: (records: number) => void): void {
    this.#image?.finish();
    const from = new Uint8Array(REVISION_KEY_BYTES);
    putRevisionKey(from, 0, this.#state.revision + 1, 0, false);
    const isBegun = this.#image !== undefined;
    let records = 0;
    this.#state.backend.scan('key', isBegun ? from : EMPTY_BYTES, undefined, (key, value) => {
      this.add(key, value);
      if (++records % RECORDS_PER_REPORT === 0) onRead?.(records);
      return true;
    });
    if (isBegun) this.#checkRevisions();
  }

  /** A backend notices missing records only in a scan of all of them, which an image avoids. */
  #checkRevisions(): void {
    const { log, backend } = this.#state;
    if (backend.integrity === undefined) return;
    const tally = new Tally();
    for (let seq = log.seekFrom(0); seq < log.end; seq = log.seekFrom(seq + 1)) {
      tally.add(revisionHash(log.main, log.sub));
    }
    if (!backend.integrity.hasRevisions(tally)) throw new MalformedError('it does not match the database');
  }

  /**
   * Takes a record of the table `key`, in the table's order. Copies what it keeps.
   * @throws CorruptStoreError if no store wrote it.
   */
  add(key: Uint8Array, value: Uint8Array): void {
    assert(this.#loading === undefined, 'records come before the index is loaded');
    try {
      this.#add(key, value);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      throw new CorruptStoreError(`record ${key.toHex()} of the key table: ${error.message}`);
    }
  }

  /** After the last record, runs a fraction of a millisecond of the remaining work. Returns true while more remains. */
  load(): boolean {
    if (this.#isComplete) return false;
    this.#loading ??= this.#loadIndex();
    this.#isComplete = this.#loading.next().done === true;
    return !this.#isComplete;
  }

  /**
   * Finishes the build and returns the store's parts. `meta` holds the compaction marks.
   *
   * @throws CorruptStoreError if the marks do not match the records.
   */
  finish(meta: BackendReader): StoreParts {
    while (this.load());
    const state = this.#state;
    const { scheduled, finished } = this.#marksIn(meta);
    const compaction = new Compaction(state);
    if (scheduled >= 0) compaction.resume(scheduled, finished);
    return { state, compaction, images: new IndexImages(state, compaction, this.#image?.entries) };
  }

  #marksIn(meta: BackendReader): { scheduled: number; finished: number } {
    const scheduled = metaRevision(meta, SCHEDULED_COMPACT_KEY);
    const finished = metaRevision(meta, FINISHED_COMPACT_KEY);
    // A compaction always keeps a record of its newest revision.
    if (scheduled > this.#state.revision) {
      throw new CorruptStoreError(
        'the meta table marks a compaction beyond the newest record of the key table',
      );
    }
    if (finished > scheduled) {
      throw new CorruptStoreError(
        'the meta table marks a compaction as finished that it does not mark as scheduled',
      );
    }
    return { scheduled, finished };
  }

  *#loadIndex(): Generator<void, void> {
    const { index, log } = this.#state;
    if (this.#image !== undefined) yield* this.#completeLives();
    const ids = yield* sortIds(index, this.#image?.order);
    yield* index.tree.bulkLoad(ids, ids.length);
    this.#state.flushedSeq = log.end;
    this.#state.committedSeq = log.end;
  }

  #add(key: Uint8Array, value: Uint8Array): void {
    const { main, sub, isDelete, fields } = this.#record.read(key, value);
    const state = this.#state;
    const { index } = state;
    const { table } = index;
    state.revision = main;
    if (this.#isPostponed) return;
    const hash = index.hash(value, fields.keyStart, fields.keyEnd);
    let id = index.findHashed(hash, value, fields.keyStart, fields.keyEnd);
    let previous = -1;
    if (id < 0) id = index.add(hash, value, fields.keyStart, fields.keyEnd);
    else previous = table.seq(id);
    addRestored(state, id, isDelete, main, sub, previous, value.length);
    if (isDelete) table.setLife(id, 0, 0, 0, 0);
    else table.setLife(id, fields.createRevision, fields.version, fields.leaseLow, fields.leaseHigh);
    if (state.log.end % RECORDS_PER_REPORT === 1) this.onGrowth?.(state.neededBytes, state.log.end);
  }

  /**
   * Reads the fields that an image lacks for keys that were being changed, if those changes never reached the backend.
   */
  *#completeLives(): Generator<void, void> {
    const { index, backend } = this.#state;
    const { table } = index;
    const key = new Uint8Array(REVISION_KEY_BYTES);
    for (let id = 0; id < table.idBound; id++) {
      if (id % LIVES_PER_SLICE === 0) yield;
      if (table.version(id) !== UNKNOWN_VERSION) continue;
      putRevisionKey(key, 0, table.modRevision(id), table.sub(id), false);
      const { fields } = this.#record.read(key, committedRecord(backend, key));
      table.setLife(id, fields.createRevision, fields.version, fields.leaseLow, fields.leaseHigh);
    }
  }
}

function metaRevision(meta: BackendReader, name: Uint8Array): number {
  const value = meta.get('meta', name);
  if (value === undefined) return -1;
  const copy = copyOf(value);
  if (!isRevisionKey(copy))
    throw new CorruptStoreError('a compaction mark in the meta table is not a revision');
  return mainOfRevisionKey(copy);
}
