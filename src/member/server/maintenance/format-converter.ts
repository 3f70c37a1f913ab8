/** Adds checksums to a database in format 1 or 2, while the member serves. */

import type { Clock, LogSink } from '../../../base/platform/index.ts';
import { FORMAT_VERSION, type VerifiedBackend } from '../../../store/storage/index.ts';
import {
  CONVERSION_POLL_MS,
  CONVERSION_QUOTA_SHARE,
  CONVERSION_REST_MS,
  CONVERSION_SLICE_BYTES,
} from '../limits.ts';
import { Pauses } from './pauses.ts';
import type { Quota } from './quota.ts';

export interface FormatConverterParts {
  readonly backend: Pick<VerifiedBackend, 'conversion' | 'convert'>;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly quota: Pick<Quota, 'isBelow'>;
  /** Stops the member. */
  fail(error: Error): void;
}

const CONVERTED = 'the database has the current format';

export class FormatConverter {
  readonly #parts: FormatConverterParts;
  readonly #pauses: Pauses;
  #lastNote = '';
  #committing: Promise<void> | undefined;

  constructor(parts: FormatConverterParts) {
    this.#parts = parts;
    this.#pauses = new Pauses(parts.clock);
  }

  start(): void {
    if (this.#parts.backend.conversion === 'complete') this.#note(CONVERTED);
    else this.#run().catch(this.#parts.fail);
  }

  async stop(): Promise<void> {
    this.#pauses.stop();
    await this.#committing?.catch(() => {});
  }

  /** It keeps watching when it is done, because a snapshot that was staged earlier can bring the old format back. */
  async #run(): Promise<void> {
    const { backend } = this.#parts;
    while (!this.#pauses.isStopped) {
      const obstacle = this.#obstacle();
      this.#note(obstacle ?? 'converting the database to the current format');
      if (obstacle === undefined) {
        this.#committing = backend.convert(CONVERSION_SLICE_BYTES);
        await this.#committing;
      }
      await this.#pauses.wait(obstacle === undefined ? CONVERSION_REST_MS : CONVERSION_POLL_MS);
    }
  }

  #obstacle(): string | undefined {
    const { backend, quota } = this.#parts;
    if (backend.conversion === 'complete') return CONVERTED;
    // Pages that were full are split when their records grow.
    if (quota.isBelow(CONVERSION_QUOTA_SHARE)) return undefined;
    return 'the conversion of the database waits for room within the quota: compact and defragment, or raise the quota';
  }

  #note(message: string): void {
    if (message !== this.#lastNote)
      this.#parts.sink.log('info', message, { 'format-version': FORMAT_VERSION });
    this.#lastNote = message;
  }
}
