/** Reads the events of one watcher from the history a slice at a time, when there are too many to hold them all. */

import { compareSlices, type Loading } from '../../../base/stdx/index.ts';
import type { RevisionRecord } from '../commit-listener.ts';
import type { ScanPlace } from '../scan-log.ts';
import { EVENT_DELETE, EVENT_PUT, EventSegment } from './event-segment.ts';
import type { WatchHistory } from './history.ts';
import { SCAN_BYTES_PER_STEP_MAX, SCAN_RECORDS_PER_STEP_MAX } from './limits.ts';
import type { Watcher, WatchSpec } from './watcher.ts';

export class WatcherScan {
  readonly #watcher: Watcher;
  readonly #history: WatchHistory;
  readonly #to: number;
  readonly #place: ScanPlace = { seq: 0 };
  #cursor: number;

  /** Reads from the watcher's next revision up to and including `to`. */
  constructor(watcher: Watcher, history: WatchHistory, to: number) {
    this.#watcher = watcher;
    this.#history = history;
    this.#cursor = watcher.next;
    this.#to = to;
  }

  /** The load that the next slice needs, if any. */
  get loading(): Loading {
    return this.#place.loading;
  }

  get isOver(): boolean {
    return this.#cursor > this.#to;
  }

  /** Replaces the watcher's pending events with the next ones, and returns their segment. Undefined means compacted. */
  next(): EventSegment | undefined {
    const watcher = this.#watcher;
    watcher.clearPending();
    if (this.#cursor < this.#history.compactedRevision) return undefined;
    const segment = new EventSegment();
    const visit = (record: RevisionRecord): void => {
      if (!wants(watcher.spec, record)) return;
      watcher.addPending(segment.count);
      segment.append(record);
    };
    this.#cursor = this.#history.scanRevisions(
      this.#cursor,
      this.#to,
      SCAN_RECORDS_PER_STEP_MAX,
      SCAN_BYTES_PER_STEP_MAX,
      visit,
      this.#place,
    );
    return segment;
  }
}

function wants(
  { key, rangeEnd, eventMask }: WatchSpec,
  { buf, keyStart, keyEnd, isDelete }: RevisionRecord,
): boolean {
  if ((eventMask & (isDelete ? EVENT_DELETE : EVENT_PUT)) === 0) return false;
  const order = compareSlices(buf, keyStart, keyEnd, key, 0, key.length);
  if (rangeEnd.length === 0) return order === 0;
  const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return order >= 0 && (isOpen || compareSlices(buf, keyStart, keyEnd, rangeEnd, 0, rangeEnd.length) < 0);
}
