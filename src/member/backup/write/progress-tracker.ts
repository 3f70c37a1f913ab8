/** Tracks how much of a member's log is safe in the archive, and saves what the member needs after a restart. */
import type { Point } from '../format/names.ts';
import { extended } from '../read/summary.ts';
import type { LocalState, Pin, Progress } from './local-state.ts';
import type { SegmentWriter } from './segment-writer.ts';
import type { BackupStatus } from './settings.ts';
import type { Source } from './source.ts';
import type { Tail } from './tail.ts';

interface TrackerParts {
  readonly source: Source;
  readonly local: LocalState;
  readonly status: BackupStatus;
  readonly writer: SegmentWriter;
}

export class ProgressTracker {
  readonly #parts: TrackerParts;
  /** The member's own link at the end of the archive, as proof after those entries have left the buffer. */
  #archived: Pin | undefined;
  #saved: Partial<Progress> & { readonly index?: number } = {};
  /** Until when the archive's last state has lasted. Unlike the safe time, it does not move with a step of the clock. */
  #lasted: { readonly last: Point | undefined; readonly time: number } | undefined;
  /** The safe time on the monotonic clock. */
  #safeAt = Number.NEGATIVE_INFINITY;

  constructor(parts: TrackerParts) {
    const { source, local, status, writer } = parts;
    this.#parts = parts;
    [this.#archived, writer.attempted] = local.progress?.pins ?? [];
    status.safeTime = local.progress?.safeTime ?? Math.floor(source.clock.wallTime());
  }

  pins(): Pin[] {
    return [this.#archived, this.#parts.writer.attempted].filter((pin) => pin !== undefined);
  }

  /** Returns the time until which the archive's last state is known to have lasted. */
  lastedUntil({ last, head }: Tail): number {
    const archivedTime = last === undefined ? 0 : extended(last, head).time;
    return this.#lasted?.last === last ? Math.max(this.#lasted?.time ?? 0, archivedTime) : archivedTime;
  }

  /** Closes the current block, updates the status, and saves the times of the new entries. */
  update(tail: Tail | undefined): void {
    const { source, status, writer } = this.#parts;
    const { recorder } = source;
    source.collect();
    if (tail?.isRestorable === true) {
      const next = recorder.index <= tail.index ? recorder : recorder.blocksAfter(tail.index, 0)[0];
      this.#safeAt = Math.max(this.#safeAt, next?.confirmedAt ?? this.#safeAt);
    }
    if (Number.isFinite(this.#safeAt)) status.safeTime = recorder.clockMonitor.timeAt(this.#safeAt);
    if (tail !== undefined && writer.isInStep(tail) && Number.isFinite(this.#safeAt))
      this.#lasted = { last: tail.last, time: status.safeTime };
    const index = tail?.last?.index ?? 0;
    const link = index === this.#archived?.index ? '' : recorder.linkAt(index);
    if (link !== '') this.#archived = { index, link, revision: tail!.last!.revision };
    // The entries stay until the next listing, to be compared with what others have written.
    if (tail?.base !== undefined) recorder.release(tail.listedIndex);
    status.baseTime = tail?.base?.time ?? 0;
    status.bufferedBytes = recorder.bytes;
    this.#save();
  }

  #save(): void {
    const { source, local, status } = this.#parts;
    const { recorder } = source;
    const { index, clockMonitor } = recorder;
    const { jumps } = clockMonitor;
    const pins = this.pins();
    const saved = this.#saved;
    if (index === saved.index && jumps === saved.jumps && pins.every((pin, i) => pin === saved.pins?.[i]))
      return;
    this.#saved = { index, jumps, pins };
    local.saveProgress({ safeTime: status.safeTime, marks: recorder.marks(), jumps, pins });
  }
}
