/** Finds out whether the archive has a fork, with few requests while the other timelines do not change. */
import type { LogSink } from '../../../base/platform/index.ts';
import { type Archive, unlessDamaged } from '../archive.ts';
import { currentOf } from '../read/forks.ts';
import { summarize } from '../read/summary.ts';
import type { BackupStatus } from './settings.ts';

export class ForkMonitor {
  readonly #archive: Archive;
  readonly #status: BackupStatus;
  readonly #log: LogSink;
  /** The timelines and the other heads at the last check. */
  #state = '';

  constructor(archive: Archive, status: BackupStatus, log: LogSink) {
    this.#archive = archive;
    this.#status = status;
    this.#log = log;
  }

  async check(own: string, ids: readonly string[]): Promise<void> {
    const archive = this.#archive;
    if (ids.length === 1) return this.note(false);
    const heads: unknown[] = [];
    for (const id of ids) heads.push(id === own || (await unlessDamaged(archive.readHead(id)))?.time);
    const state = JSON.stringify([ids, heads]);
    if (state === this.#state && !this.#status.isForked) return;
    const current = currentOf(await summarize(archive, await archive.timelines(ids))).map(({ id }) => id);
    // While another timeline stands in the place of this one, the member's next write makes a fork.
    this.#state = current.includes(own) ? state : '';
    this.note(current.length > 1, current);
  }

  note(isForked: boolean, timelines?: readonly string[]): void {
    if (isForked === this.#status.isForked) return;
    this.#status.isForked = isForked;
    const { url } = this.#archive.store;
    if (!isForked) return this.#log.log('info', 'the backup has no fork any more', { url });
    this.#log.log(
      'warn',
      'the backup has a fork, because two clusters have written to the archive; a restore needs --timeline',
      { url, ...(timelines && { timelines }) },
    );
  }
}
