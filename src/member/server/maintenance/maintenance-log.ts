/** Logs maintenance events with the messages that operators and their alerts expect from etcd. */

import { type Clock, databaseSizeFields, durationText, type LogSink } from '../../../base/platform/index.ts';
import type { Backend, CompactionHash } from '../../../store/mvcc/index.ts';
import { SNAPSHOT_LOG_MS } from '../limits.ts';

export interface MaintenanceLogParts {
  readonly sink: LogSink;
  readonly clock: Clock;
  readonly backend: Pick<Backend, 'size'>;
}

export class MaintenanceLog {
  readonly #parts: MaintenanceLogParts;
  #snapshotLoggedAt = Number.NEGATIVE_INFINITY;

  constructor(parts: MaintenanceLogParts) {
    this.#parts = parts;
  }

  compactionBegan(revision: number): void {
    this.#parts.sink.log('info', 'compact tree index', { revision });
  }

  /** The compacted records are gone from the disk. */
  compactionFinished(revision: number, tookMs: number, kept: CompactionHash | undefined): void {
    const { sink, backend } = this.#parts;
    sink.log('info', 'finished scheduled compaction', {
      'compact-revision': revision,
      took: durationText(tookMs),
      hash: kept?.hash,
      ...databaseSizeFields(backend.size()),
    });
    if (kept === undefined) return;
    const { hash, compactRevision } = kept;
    sink.log('info', 'storing new hash', { hash, revision, 'compact-revision': compactRevision });
  }

  /**
   * A restart needs no entry up to `index`, and memory holds those above `compactIndex`. This is frequent under load.
   */
  logCut(index: number, compactIndex: number): void {
    const { sink, clock } = this.#parts;
    if (clock.now() < this.#snapshotLoggedAt + SNAPSHOT_LOG_MS) return;
    this.#snapshotLoggedAt = clock.now();
    sink.log('info', 'saved snapshot to disk', { 'snapshot-index': index });
    sink.log('info', 'compacted Raft logs', { 'compact-index': compactIndex });
  }
}
