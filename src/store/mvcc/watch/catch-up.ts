/**
 * Catches up lagging watchers, in slices small enough that writers are not delayed.
 *
 * It works in batches. `catch-up-order.ts` chooses the watcher at which a batch begins, and all lagging watchers at
 * or after that revision form its cohort. The revisions are read once for the whole cohort, from the event log if it
 * reaches back far enough and otherwise from the store's history. Events that some watcher of the cohort wants are
 * encoded once and kept, until the batch has as many revisions or bytes as a response should. Each watcher that the
 * batch covers then gets its share, and its cursor moves past the batch. A batch holds only whole
 * revisions. If one of them is too large for that, the watchers that want much of it each read it again by themselves.
 *
 * A watcher whose previous values are not cached leaves until they are. A batch that is read from the history waits for its
 * records, and is given up if the disk hangs.
 */
import { assert, type Loading } from '../../../base/stdx/index.ts';
import type { RevisionRecord } from '../commit-listener.ts';
import { SKIPPED_RECORD_WEIGHT } from '../limits.ts';
import type { ScanPlace } from '../scan-log.ts';
import { Lanes } from './catch-up-order.ts';
import { Delivery } from './delivery.ts';
import type { EventLog } from './event-log.ts';
import { EVENT_DELETE, EVENT_PUT, EventSegment } from './event-segment.ts';
import { isFarBehind } from './far-behind.ts';
import type { WatchHistory } from './history.ts';
import {
  ASSIGNMENTS_PER_STEP_MAX,
  DELIVERIES_PER_STEP_MAX,
  DELIVERY_BYTES_PER_STEP_MAX,
  DISMISSALS_PER_STEP_MAX,
  EVENT_OVERHEAD_BYTES,
  EVENTS_AT_ONCE_MAX,
  LOG_EVENTS_PER_STEP_MAX,
  NEAR_WATCHERS_MAX,
  READERS_PER_STEP_MAX,
  RESPONSE_BYTES_TARGET,
  RESPONSE_REVISIONS_MAX,
  SCAN_BYTES_PER_STEP_MAX,
  SCAN_RECORDS_PER_BATCH_MAX,
  SCAN_RECORDS_PER_STEP_MAX,
  SEGMENT_BYTES,
  SEGMENT_SLACK_BYTES,
} from './limits.ts';
import { LongDelivery } from './long-delivery.ts';
import { Matches } from './matches.ts';
import type { PreviousValues } from './previous-values.ts';
import type { Watcher, WatchReader } from './watcher.ts';
import { WatcherState } from './watcher.ts';
import { WatcherIndex } from './watcher-index.ts';
import { WatcherScan } from './watcher-scan.ts';

/** Receives the watchers that leave the catch-up, after they are removed from all its lists. */
export interface CatchUpExits {
  /** True if live distribution will deliver `revision`, so that a watcher waiting for it is synced. */
  isLive(revision: number): boolean;
  synced(watcher: Watcher): void;
  /** The watcher's reader is congested. It resumes at `watcher.next`. */
  stalled(watcher: Watcher): void;
  /** The watcher needs a record from the disk. It resumes at `watcher.next`. */
  cold(watcher: Watcher, loading: Promise<void>): void;
}

const IDLE = 0;
const READING = 1;
const SERVING = 2;
const READING_LOG = 3;

export class CatchUp {
  readonly #history: WatchHistory;
  readonly #log: EventLog;
  readonly #previous: PreviousValues;
  readonly #exits: CatchUpExits;
  readonly #batchBytesMax: () => number;
  readonly #lanes = new Lanes();
  /** The lagging watchers, beginning with the one that has waited longest. */
  readonly #queue = new Set<Watcher>();
  readonly #index = new WatcherIndex();
  readonly #matched = new Matches();
  readonly #delivery: Delivery;

  #phase: typeof IDLE | typeof READING | typeof READING_LOG | typeof SERVING = IDLE;
  /** Number of the batch, which identifies its cohort. */
  #batch = 0;
  /**
   * The batch's events. This is a segment of the log, or `#scratch` if they come from the history. A very large
   * revision continues in the following segments up to `#scratchEnd`.
   */
  #segment: EventSegment;
  #scratch = new EventSegment();
  #scratchEnd = this.#scratch;
  /** READING: the next revision to read, and the last one to read. SERVING: the last one the batch covers. */
  #cursor = 0;
  /** The read position within that revision, if it is very large. */
  readonly #place: ScanPlace;
  #to = 0;
  /** READING_LOG: where in `#segment` the batch begins, and the next event to look at. */
  #logBegin = 0;
  #logAt = 0;
  #scannedRecords = 0;
  #keptRevisions = 0;
  #keptBytes = 0;
  #lastKept = 0;
  /** True if the batch has used up its memory, and the watchers whose events it has not kept since. */
  #isOversized = false;
  readonly #scanning = new Set<Watcher>();
  #serving: Watcher[] = [];
  #servingAt = 0;
  /** The responses of the current slice. */
  #responseCount = 0;
  /** The long response that is being assembled for the last watcher served. */
  #long: LongDelivery | undefined;
  /** Events handed to readers so far. */
  deliveredEventCount = 0;
  /** The load that the next slice needs. The caller clears it when that has ended. */
  loading: Loading;

  constructor(
    history: WatchHistory,
    log: EventLog,
    previous: PreviousValues,
    exits: CatchUpExits,
    batchBytesMax: () => number,
  ) {
    this.#place = {
      seq: 0,
      wants: (buf, start, end) => this.#isWatched(buf, start, end),
    };
    this.#batchBytesMax = batchBytesMax;
    this.#history = history;
    this.#log = log;
    this.#previous = previous;
    this.#delivery = new Delivery(previous);
    this.#exits = exits;
    this.#segment = this.#scratch;
  }

  /** The number of lagging watchers. */
  get size(): number {
    return this.#queue.size;
  }

  /**
   * True if few watchers lag and the next only slightly. A burst has overtaken them, and pauses would keep them behind.
   */
  get isNearFront(): boolean {
    const head = first(this.#queue);
    return head !== undefined && this.size <= NEAR_WATCHERS_MAX && head.next >= this.#log.firstRevision;
  }

  add(watcher: Watcher): void {
    watcher.state = WatcherState.LAGGING;
    watcher.cohort = 0;
    this.#queue.add(watcher);
    this.#index.add(watcher);
  }

  remove(watcher: Watcher): void {
    this.#queue.delete(watcher);
    this.#index.remove(watcher);
    watcher.clearPending();
  }

  /** Discards the current batch. Its cohort starts over from its previous position. */
  abandon(): void {
    for (const watcher of this.#queue) watcher.clearPending();
    this.#phase = IDLE;
    this.loading = undefined;
    this.#isOversized = false;
    this.#scanning.clear();
    this.#serving = [];
    this.#matched.clear();
    this.#long?.close();
    this.#long = undefined;
    const { count, buf } = this.#scratch;
    // Readers may still hold references to a batch with this many events.
    const isLent = count > EVENTS_AT_ONCE_MAX || this.#scratchEnd !== this.#scratch;
    if (isLent || buf.length > 2 * RESPONSE_BYTES_TARGET) {
      this.#scratch = new EventSegment();
      this.#scratchEnd = this.#scratch;
    }
    this.#segment = this.#scratch;
  }

  /** Discards the batch that waits for {@link loading}, so that the watchers which do not need it can go on. */
  giveUp(loading: Promise<void>): void {
    const long = this.#long;
    const cold = [...this.#queue].filter((watcher) =>
      long === undefined
        ? watcher.cohort === this.#batch && watcher.next <= this.#cursor
        : watcher === long.watcher,
    );
    this.deliveredEventCount += long?.deliveredEventCount ?? 0;
    this.abandon();
    for (const watcher of cold) this.#leaveFor(loading, watcher);
  }

  #leaveFor(loading: Promise<void>, watcher: Watcher): void {
    if (watcher.state !== WatcherState.LAGGING) return;
    this.remove(watcher);
    this.#exits.cold(watcher, loading);
  }

  /** Does one slice of work, if there is any. */
  step(): void {
    switch (this.#phase) {
      case IDLE:
        this.#begin();
        return;
      case READING:
        this.#read();
        return;
      case READING_LOG:
        this.#readLog();
        return;
      case SERVING:
        this.#serve();
    }
  }

  #begin(): void {
    if (!this.#dismiss()) return;
    if (this.#queue.size === 0) return;
    const from = this.#lanes.pick(this.#queue, this.#log.firstRevision, this.#history.revision).next;
    this.#batch++;
    for (const watcher of this.#queue) if (watcher.next >= from) watcher.cohort = this.#batch;
    this.#keptRevisions = 0;
    this.#keptBytes = 0;
    this.#lastKept = 0;
    assert(from <= this.#history.revision, 'a lagging watcher has something to catch up with');
    if (from >= this.#log.firstRevision) {
      this.#segment = this.#log.segmentOf(from);
      this.#logBegin = this.#segment.lowerBound(from);
      this.#logAt = this.#logBegin;
      this.#phase = READING_LOG;
      this.#readLog();
      return;
    }
    this.#scratch.clear();
    this.#scratchEnd = this.#scratch;
    this.#segment = this.#scratch;
    this.#place.seq = 0;
    this.#scannedRecords = 0;
    this.#cursor = from;
    this.#to = Math.min(this.#history.revision, this.#log.firstRevision - 1);
    this.#phase = READING;
    this.#read();
  }

  /**
   * Removes the watchers whose revisions are compacted, and the next ones in the queue whose readers are congested.
   * Returns false if there are so many that the rest should wait for the next slice.
   */
  #dismiss(): boolean {
    const compactRevision = this.#history.compactedRevision;
    let headFound = false;
    let dismissed = 0;
    for (const watcher of this.#queue) {
      if (dismissed >= DISMISSALS_PER_STEP_MAX) return false;
      const ready = watcher.sink.reader.ready;
      if (watcher.next < compactRevision && ready) {
        this.remove(watcher);
        watcher.state = WatcherState.COMPACTED;
        dismissed++;
        watcher.sink.compacted(compactRevision);
      } else if (watcher.next < compactRevision || (!headFound && !ready)) {
        this.remove(watcher);
        this.#exits.stalled(watcher);
        dismissed++;
      } else {
        headFound = true;
      }
    }
    return true;
  }

  /** Fills the batch from the current log segment, a slice at a time. */
  #readLog(): void {
    const segment = this.#segment;
    const { kinds, keyStarts, keyEnds } = segment;
    let index = this.#logAt;
    let assignments = 0;
    do {
      const end = segment.revisionEnd(index);
      this.#to = segment.revisions[index]!;
      for (; index < end; index++) {
        if (this.#assign(segment.buf, keyStarts[index]!, keyEnds[index]!, kinds[index]!, this.#to, index)) {
          this.#countKept(this.#to, segment.starts[index + 1]! - segment.starts[index]!);
        }
        assignments += this.#matched.count;
      }
    } while (!this.#isLogRead(index) && assignments < ASSIGNMENTS_PER_STEP_MAX);
    this.#logAt = index;
    if (this.#isLogRead(index)) this.#startServing();
  }

  #isLogRead(index: number): boolean {
    return index === this.#segment.count || index - this.#logBegin >= LOG_EVENTS_PER_STEP_MAX || this.#full;
  }

  /** Fills the batch from history, a slice at a time. */
  #read(): void {
    if (this.#cursor < this.#history.compactedRevision) {
      this.abandon();
      return;
    }
    // A record makes at most one revision and a scan ends between revisions, so the batch stays within its count.
    this.#cursor = this.#history.scanRevisions(
      this.#cursor,
      this.#to,
      Math.min(SCAN_RECORDS_PER_STEP_MAX, RESPONSE_REVISIONS_MAX - this.#keptRevisions),
      Math.min(SCAN_BYTES_PER_STEP_MAX, RESPONSE_BYTES_TARGET - this.#keptBytes),
      this.#visit,
      this.#place,
    );
    this.loading = this.#place.loading;
    if (this.#place.seq > 0 || this.loading !== undefined) return;
    if (this.#cursor <= this.#to && !this.#full && this.#scannedRecords < SCAN_RECORDS_PER_BATCH_MAX) return;
    this.#to = this.#cursor - 1;
    this.#startServing();
  }

  #isWatched(buf: Uint8Array, keyStart: number, keyEnd: number): boolean {
    this.#scannedRecords += SKIPPED_RECORD_WEIGHT;
    this.#matched.count = 0;
    this.#index.match(buf, keyStart, keyEnd, this.#matched);
    return this.#matched.count > 0;
  }

  readonly #visit = (record: RevisionRecord): void => {
    const kind = record.isDelete ? EVENT_DELETE : EVENT_PUT;
    this.#scannedRecords++;
    let scratch = this.#scratchEnd;
    const index = scratch.base + scratch.count;
    if (!this.#assign(record.buf, record.keyStart, record.keyEnd, kind, record.main, index)) return;
    if (scratch.length >= SEGMENT_BYTES - SEGMENT_SLACK_BYTES) {
      scratch = new EventSegment(SEGMENT_BYTES, scratch.count + (scratch.count >> 3));
      scratch.base = index;
      this.#scratchEnd.next = scratch;
      this.#scratchEnd = scratch;
      this.#isOversized ||= this.#keptBytes + index * EVENT_OVERHEAD_BYTES > this.#batchBytesMax();
    }
    const before = scratch.length;
    scratch.append(record);
    this.#countKept(record.main, scratch.length - before);
  };

  get #full(): boolean {
    return this.#keptRevisions >= RESPONSE_REVISIONS_MAX || this.#keptBytes >= RESPONSE_BYTES_TARGET;
  }

  #countKept(revision: number, bytes: number): void {
    this.#keptBytes += bytes;
    if (revision === this.#lastKept) return;
    this.#lastKept = revision;
    this.#keptRevisions++;
  }

  /** Assigns event `index` to the watchers of the cohort that want it. Returns true if there are any. */
  #assign(
    buf: Uint8Array,
    keyStart: number,
    keyEnd: number,
    kind: number,
    revision: number,
    index: number,
  ): boolean {
    const matched = this.#matched;
    matched.count = 0;
    this.#index.match(buf, keyStart, keyEnd, matched);
    let wanted = false;
    for (let i = 0; i < matched.count; i++) {
      const watcher = matched.watchers[i]!;
      if (watcher.cohort !== this.#batch || watcher.next > revision) continue;
      if ((watcher.spec.eventMask & kind) === 0) continue;
      if (
        this.#isOversized &&
        watcher.pendingCount > EVENTS_AT_ONCE_MAX &&
        watcher.sink.deliverLong !== undefined
      ) {
        this.#scanning.add(watcher);
        continue;
      }
      watcher.addPending(index);
      wanted = true;
    }
    return wanted;
  }

  #startServing(): void {
    this.#phase = SERVING;
    this.#serving = [];
    this.#servingAt = 0;
    for (const watcher of this.#queue) {
      if (watcher.cohort === this.#batch && watcher.next <= this.#to) this.#serving.push(watcher);
    }
    // For a large cohort, finding the watchers to serve has used up this slice.
    if (this.#serving.length <= READERS_PER_STEP_MAX) this.#serve();
  }

  #serve(): void {
    if (this.#long !== undefined && !this.#serveLong(this.#long)) return;
    const readers = new Set<WatchReader>();
    this.#responseCount = 0;
    let bytes = 0;
    while (this.#servingAt < this.#serving.length) {
      if (readers.size >= READERS_PER_STEP_MAX) return;
      if (this.#responseCount >= DELIVERIES_PER_STEP_MAX || bytes >= DELIVERY_BYTES_PER_STEP_MAX) return;
      const watcher = this.#serving[this.#servingAt++]!;
      if (watcher.state !== WatcherState.LAGGING || watcher.cohort !== this.#batch) continue;
      const { sink } = watcher;
      if (watcher.pendingCount > EVENTS_AT_ONCE_MAX && sink.deliverLong !== undefined && sink.reader.ready) {
        const scan = this.#scanning.has(watcher)
          ? new WatcherScan(watcher, this.#history, this.#to)
          : undefined;
        this.#long = new LongDelivery(watcher, this.#segment, this.#to, this.#previous, 0, scan);
        return;
      }
      bytes += this.#serveOne(watcher);
      if (this.#long !== undefined) return;
      readers.add(sink.reader);
      this.#responseCount++;
    }
    this.abandon();
  }

  /** Delivers a watcher's share and moves its cursor. Returns the bytes delivered. */
  #serveOne(watcher: Watcher): number {
    const bytes = watcher.pendingCount === 0 ? 0 : this.#deliver(watcher);
    if (this.#long === undefined) this.#moveOn(watcher, watcher.pendingCount === 0);
    return bytes;
  }

  /** Runs a slice of {@link #serveOne}. Returns false if more remains. */
  #serveLong(long: LongDelivery): boolean {
    if (!long.step()) {
      this.loading = long.loading;
      return false;
    }
    long.close();
    this.#long = undefined;
    this.deliveredEventCount += long.deliveredEventCount;
    this.#moveOn(long.watcher, long.isComplete);
    return true;
  }

  #moveOn(watcher: Watcher, isServed: boolean): void {
    if (watcher.state !== WatcherState.LAGGING) return;
    if (!isServed) {
      // Its scan was compacted, which the next batch reports.
      if (watcher.sink.reader.ready) return watcher.clearPending();
      this.remove(watcher);
      this.#exits.stalled(watcher);
      return;
    }
    watcher.next = this.#to + 1;
    if (this.#exits.isLive(watcher.next)) {
      this.remove(watcher);
      this.#exits.synced(watcher);
    } else {
      this.#queue.delete(watcher);
      this.#queue.add(watcher);
    }
  }

  #deliver(watcher: Watcher): number {
    const delivery = this.#delivery;
    const isJoined = watcher.mayJoin || isFarBehind(watcher, this.#serving.length, this.#to, this.#history);
    const bytes = delivery.send(watcher, this.#segment, this.#to, isJoined);
    this.deliveredEventCount += delivery.eventCount;
    this.#responseCount += delivery.splitCount;
    if (delivery.loading !== undefined) this.#leaveFor(delivery.loading, watcher);
    if (delivery.isTooLong)
      this.#long = new LongDelivery(watcher, this.#segment, this.#to, this.#previous, delivery.eventCount);
    return bytes;
  }
}

function first(queue: ReadonlySet<Watcher>): Watcher | undefined {
  for (const watcher of queue) return watcher;
  return undefined;
}
