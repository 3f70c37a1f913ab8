/** Writes an image of the store's index in the background whenever a start would have to read a lot without one. */

import { type Clock, durationText, type LogSink, type Timer } from '../../../base/platform/index.ts';
import { attempt } from '../../../base/stdx/index.ts';
import type { ImageWriter, Store } from '../../../store/mvcc/index.ts';
import type { IndexImageFile } from '../../../store/storage/index.ts';
import { INDEX_IMAGE_INTERVAL_MS, INDEX_IMAGE_SLICE_ENTRIES } from '../limits.ts';
import type { BackgroundWork } from './background-work.ts';

export interface IndexImageKeeperParts {
  readonly store: Pick<Store, 'images'>;
  readonly file: Pick<IndexImageFile, 'write'>;
  readonly clock: Clock;
  readonly background: Pick<BackgroundWork, 'run'>;
  readonly sink: LogSink;
}

/** Cancels a write that is superseded or no longer wanted. It is not a failure. */
class GivenUp extends Error {}

export class IndexImageKeeper {
  readonly #parts: IndexImageKeeperParts;
  #timer: Timer | undefined;
  #writing: Promise<void> | undefined;
  #stopped = false;

  constructor(parts: IndexImageKeeperParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#timer = this.#parts.clock.setTimer(INDEX_IMAGE_INTERVAL_MS, () => {
      this.#writing = this.#writeIfDue().finally(() => {
        this.#writing = undefined;
        if (!this.#stopped) this.start();
      });
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    await this.#writing;
  }

  async #writeIfDue(): Promise<void> {
    const { store, file, clock, sink } = this.#parts;
    const { images } = store;
    const writer = images.isDue ? images.begin() : undefined;
    if (writer === undefined) return;
    const began = clock.now();
    try {
      await file.write(() => this.#next(writer, () => store.images === images && !writer.isStale));
      images.noteSaved(writer);
      const took = durationText(clock.now() - began);
      sink.log('info', 'saved an image of the index', { entries: writer.entries, took });
    } catch (error) {
      if (error instanceof GivenUp) return;
      // A missing image only slows the next start. The log or the backend will report a real disk problem.
      sink.log('warn', 'failed to save an image of the index', {
        error: (error as Error).message,
        detail: 'the image only speeds up the next start, so no data is lost',
      });
    }
  }

  /** Produces the next chunk in its own event-loop iteration. */
  #next(writer: ImageWriter, isWanted: () => boolean): Promise<Uint8Array | undefined> {
    return new Promise((resolve, reject) => {
      this.#parts.background.run(() => {
        if (this.#stopped || !isWanted()) return reject(new GivenUp());
        const loading = attempt(() => resolve(writer.next(INDEX_IMAGE_SLICE_ENTRIES)));
        if (loading !== undefined) resolve(loading.then(() => this.#next(writer, isWanted)));
      });
    });
  }
}
