/**
 * Adds checksums to a database that an older release wrote. That release cannot open it afterwards, so the conversion
 * begins only when no member runs such a release any more.
 */

import type { Clock, LogSink } from '../../../base/platform/index.js';
import type { Member as ClusterMember } from '../../../store/membership/index.js';
import { FORMAT_VERSION, type VerifiedBackend } from '../../../store/storage/index.js';
import {
  CONVERSION_POLL_MS,
  CONVERSION_QUOTA_SHARE,
  CONVERSION_REST_MS,
  CONVERSION_SLICE_BYTES,
} from '../limits.js';
import { Pauses } from './pauses.js';
import type { Quota } from './quota.js';

export interface FormatConverterParts {
  readonly backend: Pick<VerifiedBackend, 'conversion' | 'convert'>;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly quota: Pick<Quota, 'isBelow'>;
  peers(): readonly ClusterMember[];
  /** True if the peer is etcd, or a release that knows this format. */
  isUpgraded(peer: ClusterMember): Promise<boolean>;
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
      const obstacle = await this.#obstacle();
      if (this.#pauses.isStopped) return;
      this.#note(obstacle ?? 'converting the database to the current format');
      if (obstacle === undefined) {
        this.#committing = backend.convert(CONVERSION_SLICE_BYTES);
        await this.#committing;
      }
      await this.#pauses.wait(obstacle === undefined ? CONVERSION_REST_MS : CONVERSION_POLL_MS);
    }
  }

  async #obstacle(): Promise<string | undefined> {
    const { backend, quota, peers, isUpgraded } = this.#parts;
    if (backend.conversion === 'complete') return CONVERTED;
    if (backend.conversion === 'not-begun' && (await Promise.all(peers().map(isUpgraded))).includes(false)) {
      return 'the database keeps its old format, without checksums, until all members are upgraded and reachable';
    }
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
