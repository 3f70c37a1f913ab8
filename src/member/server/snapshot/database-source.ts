/** Sends a view of the backend as an etcd database file. */

import type { Clock } from '../../../base/platform/index.ts';
import { attempt, ByteWriter, whenLoaded } from '../../../base/stdx/index.ts';
import { SnapshotFileWriter } from '../../../store/formats/index.ts';
import type { BackendSnapshot } from '../../../store/mvcc/index.ts';
import type { Pace } from '../maintenance/pacing.ts';
import type { SnapshotSource } from '../protocol.ts';
import {
  MEASURE_BYTES,
  MEASURE_RECORDS,
  PAGES_BYTES_KEPT,
  SLICE_BYTES,
  SLICE_RECORDS,
} from './database-limits.ts';
import { PacedChunks } from './paced-chunks.ts';

export class DatabaseSource implements SnapshotSource {
  readonly #view: BackendSnapshot;
  readonly #clock: Clock;
  readonly #writer: SnapshotFileWriter;
  readonly #chunks: PacedChunks;
  /** The current pages. The next ones overwrite them. */
  readonly #pages = new ByteWriter(PAGES_BYTES_KEPT);
  #bytes = 0;
  #isWritten = false;
  #isClosed = false;

  /** Takes ownership of `view`. */
  constructor(view: BackendSnapshot, clock: Clock, pace: Pace) {
    this.#view = view;
    this.#clock = clock;
    this.#writer = new SnapshotFileWriter(view, { isForPeer: true });
    this.#chunks = new PacedChunks(clock, pace, () => this.#nextPages());
  }

  get recordCount(): number {
    return this.#writer.recordCount;
  }

  get byteCount(): number {
    return this.#bytes;
  }

  /**
   * Measures all records first, because page positions depend on their sizes and etcd waits at most 5 s for a chunk.
   */
  async prepare(): Promise<void> {
    const measure = (): boolean => {
      this.#assertOpen();
      return this.#writer.measure(MEASURE_RECORDS, MEASURE_BYTES);
    };
    do await new Promise<void>((resolve) => this.#clock.defer(resolve));
    while (!(await whenLoaded(measure)));
  }

  next(): Promise<Uint8Array | undefined> {
    return this.#chunks.next();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#view.close();
  }

  #nextPages(): Uint8Array | Promise<void> | undefined {
    if (this.#isWritten) return undefined;
    this.#assertOpen();
    const pages = this.#pages;
    pages.resetWithin(PAGES_BYTES_KEPT);
    const loading = attempt(() => {
      this.#isWritten = this.#writer.write(SLICE_RECORDS, SLICE_BYTES, this.#take);
    });
    this.#bytes += pages.len;
    return pages.len === 0 && loading !== undefined ? loading : pages.view();
  }

  readonly #take = (page: Uint8Array): void => this.#pages.raw(page);

  #assertOpen(): void {
    if (this.#isClosed) throw new Error('the snapshot was closed before its end');
  }
}
