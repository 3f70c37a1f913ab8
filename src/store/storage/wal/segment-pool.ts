/**
 * Prepares future segments. Overwriting allocated blocks costs a third less than growing a file, so a segment is filled
 * before it is written (unwritten.ts). Each finished batch triggers a slice of preparation, in proportion to how full
 * the active segment is. An idle log therefore prepares nothing, a busy one is ready in time, and no timer is needed. A
 * ready segment already has its final name, so rolling over takes only a write.
 */
import type { Disk, DiskFile, LogSink } from '../../../base/platform/index.ts';
import { DiskError } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import {
  PREPARE_BEHIND_BYTES,
  PREPARE_FROM_FRACTION,
  PREPARE_SLICE_BYTES,
  PREPARE_SLICE_BYTES_MIN,
  PREPARE_SYNC_BYTES,
  PREPARE_UNTIL_FRACTION,
} from './limits.ts';
import { fillAtOnce, fillSlice, PREPARING_NAME, type Segment, segmentName } from './segment-file.ts';
import { UnwrittenPattern } from './unwritten.ts';

interface Preparation {
  readonly file: DiskFile;
  readonly bytes: number;
  readonly filler: Uint8Array;
  prepared: number;
}

export class SegmentPool {
  readonly #disk: Disk;
  readonly #dir: string;
  readonly #log: LogSink | undefined;
  readonly #salt: number;
  /** Ready segments, numbered consecutively after the active one. */
  readonly #spares: Segment[];
  #nextNumber: number;
  #preparation: Preparation | undefined;
  #targetBytes = 0;
  #preparing: Promise<void> | undefined;
  /** Renames and removals run one after the other: their order is what keeps the numbers free of gaps. */
  #changes: Promise<void> = Promise.resolve();
  /** True while {@link take} waits for a segment. Any preparation now is for that call. */
  #taking = false;
  #closing = false;
  /** Background preparation failed: do not try again at every batch, only when a segment is really needed. */
  #preparationFailed = false;
  /** A name change failed half-way: numbers are uncertain, so no further change may be made. */
  #failure: unknown;

  constructor(
    disk: Disk,
    dir: string,
    spares: readonly Segment[],
    nextNumber: number,
    salt: number,
    log?: LogSink,
  ) {
    this.#salt = salt;
    this.#disk = disk;
    this.#dir = dir;
    this.#spares = [...spares];
    this.#nextNumber = nextNumber;
    this.#log = log;
  }

  /**
   * Sets preparation going if the share of the active segment that is used asks for it.
   * @param used share of the active segment, 0 to 1
   * @param bytes size of the segment to prepare
   */
  advance(used: number, bytes: number): void {
    if (this.#spares.length > 0 || this.#taking || this.#closing || this.#preparationFailed) return;
    const progress = (used - PREPARE_FROM_FRACTION) / (PREPARE_UNTIL_FRACTION - PREPARE_FROM_FRACTION);
    this.#targetBytes = bytes * Math.min(1, progress);
    if (this.#targetBytes <= 0 || this.#preparing !== undefined) return;
    if (this.#preparation !== undefined && this.#preparation.prepared >= this.#targetBytes) return;
    this.#preparing = this.#prepare(bytes)
      .catch((error: unknown) => {
        this.#preparationFailed = true;
        this.#report('preparing the next WAL segment failed', error);
      })
      .finally(() => {
        this.#preparing = undefined;
      });
  }

  /** A segment of at least `bytesMin` bytes, made now if none is ready. Rejects with {@link DiskError}. */
  async take(bytesMin: number, bytesWanted: number): Promise<Segment> {
    assert(!this.#taking, 'one segment at a time');
    this.#taking = true;
    try {
      await this.#settled();
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#spares.length === 0) {
        this.#targetBytes = Number.POSITIVE_INFINITY;
        await this.#prepare(bytesWanted);
        this.#preparationFailed = false;
      }
      const spare = this.#spares[0];
      assert(spare !== undefined, 'a segment was prepared');
      const bytes = Math.max(spare.bytes, bytesMin);
      if (bytes > spare.bytes) await this.#extend(spare, bytes);
      this.#spares.shift();
      return { ...spare, bytes };
    } finally {
      this.#taking = false;
    }
  }

  /** Removes the oldest segment. */
  release(segment: Segment): void {
    this.#change(async () => {
      if (this.#closing) return;
      await this.#disk.remove(segment.path);
      await this.#disk.syncDir(this.#dir);
    }).catch((error: unknown) => this.#report('recycling a WAL segment failed', error));
  }

  async close(): Promise<void> {
    this.#closing = true;
    await this.#settled();
    await this.#discardPreparation();
  }

  async #settled(): Promise<void> {
    if (this.#preparing !== undefined) {
      this.#targetBytes = Number.POSITIVE_INFINITY;
      await this.#preparing;
    }
    await this.#changes;
  }

  /** Fills the file until the target is reached; a full file becomes a spare. */
  async #prepare(bytes: number): Promise<void> {
    try {
      this.#preparation ??= await this.#beginPreparation(bytes);
      const preparation = this.#preparation;
      while (preparation.prepared < preparation.bytes) {
        if (preparation.prepared >= this.#targetBytes || this.#closing) return;
        preparation.prepared = await this.#fillMore(preparation);
        if (preparation.prepared % PREPARE_SYNC_BYTES === 0) await preparation.file.sync();
      }
      await preparation.file.sync();
      await preparation.file.close();
      this.#preparation = undefined;
      await this.#change(() => this.#admit(`${this.#dir}/${PREPARING_NAME}`, preparation.bytes));
    } catch (error) {
      await this.#discardPreparation();
      throw error;
    }
  }

  /**
   * Resolves to where the file is filled. Each write takes an event-loop iteration, which is long under overload, so a
   * preparation that is far behind writes all slices up to its next sync at once.
   */
  #fillMore({ file, bytes, filler, prepared }: Preparation): Promise<number> {
    const isBehind = this.#targetBytes - prepared > PREPARE_BEHIND_BYTES;
    if (!isBehind) {
      // The target moves with each batch, so the slices are in proportion to the frames.
      const wanted = Math.ceil(this.#targetBytes / PREPARE_SLICE_BYTES_MIN) * PREPARE_SLICE_BYTES_MIN;
      const boundary = prepared - (prepared % PREPARE_SLICE_BYTES) + PREPARE_SLICE_BYTES;
      return fillSlice(file, prepared, Math.min(bytes, wanted, boundary), filler);
    }
    const nextSync = prepared - (prepared % PREPARE_SYNC_BYTES) + PREPARE_BEHIND_BYTES;
    return fillAtOnce(file, prepared, Math.min(nextSync, bytes), filler);
  }

  async #beginPreparation(bytes: number): Promise<Preparation> {
    const file = await this.#disk.create(`${this.#dir}/${PREPARING_NAME}`, 'buffered');
    return { file, bytes, filler: this.#fillerOf(this.#nextNumber, bytes), prepared: 0 };
  }

  #fillerOf(number: number, bytes: number): Uint8Array {
    return new UnwrittenPattern(this.#salt, number).slice(bytes);
  }

  async #discardPreparation(): Promise<void> {
    const preparation = this.#preparation;
    this.#preparation = undefined;
    if (preparation !== undefined) await ignoreDiskError(preparation.file.close());
    await ignoreDiskError(this.#disk.remove(`${this.#dir}/${PREPARING_NAME}`));
  }

  /** Queues a change of names. After one has failed, no other is tried. */
  #change(work: () => Promise<void>): Promise<void> {
    const result = this.#changes.then(async () => {
      if (this.#failure !== undefined) throw this.#failure;
      try {
        await work();
      } catch (error) {
        this.#failure = error;
        throw error;
      }
    });
    this.#changes = result.catch(() => undefined);
    return result;
  }

  /** Gives a file the next number. */
  async #admit(path: string, bytes: number): Promise<void> {
    const number = this.#nextNumber++;
    const numbered = `${this.#dir}/${segmentName(number)}`;
    await this.#disk.rename(path, numbered);
    await this.#disk.syncDir(this.#dir);
    this.#spares.push({ number, path: numbered, bytes });
  }

  async #extend(segment: Segment, bytes: number): Promise<void> {
    const file = await this.#disk.open(segment.path, 'buffered');
    try {
      const filler = this.#fillerOf(segment.number, bytes);
      for (let at = segment.bytes; at < bytes;) at = await fillSlice(file, at, bytes, filler);
      await file.sync();
    } catch (error) {
      // The next start would take the added part, which may exist only in the cache, for prepared.
      if (this.#disk.cachesFailedWrites === true) await ignoreDiskError(file.truncate(segment.bytes));
      throw error;
    } finally {
      await file.close();
    }
  }

  #report(message: string, error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    this.#log?.log('warn', message, { error: error.message });
  }
}

/** Cleaning up after a failure: the failure itself is what gets reported. */
async function ignoreDiskError(work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}
