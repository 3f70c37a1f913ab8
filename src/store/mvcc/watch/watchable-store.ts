/**
 * Delivers the store's change events to watchers.
 *
 * There is one log of encoded events in revision order (`EventLog`), and each watcher is a cursor over the revisions. A
 * commit appends its events and returns, and they are delivered afterwards in slices. Synced watchers are looked up by
 * key for each event. Lagging watchers are served by `CatchUp`, from the log or from the store's history. A watcher
 * whose reader is congested is parked at its cursor and costs nothing until the reader drains. Memory is therefore
 * bounded by the log, one batch and each reader's transport buffer, however many watchers there are and however slowly
 * they read.
 *
 * Each watcher sees every matching event from its start revision on, in order and once, with all events of a revision
 * in one response.
 */

import { assert } from '../../../base/stdx/index.ts';
import type { CommitListener, CommittedRevision } from '../commit-listener.ts';
import { CatchUp } from './catch-up.ts';
import { ColdWatchers } from './cold-watchers.ts';
import { EventLog } from './event-log.ts';
import { EventPieces } from './event-pieces.ts';
import type { EventSegment } from './event-segment.ts';
import type { WatchHistory } from './history.ts';
import {
  BYTES_AT_ONCE_MAX,
  DELIVERIES_PER_STEP_MAX,
  DELIVERY_BYTES_PER_STEP_MAX,
  LOG_BYTES_AT_THE_FRONT,
  LOG_BYTES_DEFAULT,
  LOG_EVENTS_PER_STEP_MAX,
  LOGGED_EVENTS_MAX,
  READERS_PER_STEP_MAX,
  SEPARATE_WATCHERS_MAX,
} from './limits.ts';
import { Matches } from './matches.ts';
import { PreviousValues } from './previous-values.ts';
import type { WatchReader, WatchSink, WatchSpec } from './watcher.ts';
import { bytesOfWatcher, Watcher, WatcherState } from './watcher.ts';
import { WatcherIndex } from './watcher-index.ts';

export interface WatchableStoreOptions {
  /** Runs a function after the pending events (`Clock.defer`). */
  readonly defer: (fn: () => void) => void;
  /** Runs a slice of catch-up work at low priority. The default is `defer`. */
  readonly background?: (slice: () => void, isUrgent: boolean) => void;
  /** Bytes that the event log may hold for readers that fall behind a little. */
  readonly logBytes?: number | undefined;
  /** Lowers that size while memory is short. */
  readonly logBytesNow?: () => number;
  /** The memory for the events of a very large revision that watchers share. The default is no limit. */
  readonly batchBytesMax?: () => number;
  /** Calls `onHung` if the disk hangs, or has hung already, before the load has ended. */
  readonly whenHung?: (loading: Promise<void>, onHung: () => void) => void;
}

export class WatchableStore implements CommitListener {
  readonly #history: WatchHistory;
  readonly #defer: (fn: () => void) => void;
  readonly #background: (slice: () => void, isUrgent: boolean) => void;
  readonly #whenHung: WatchableStoreOptions['whenHung'];
  readonly #logBytes: () => number;
  readonly #log = new EventLog();
  readonly #previous: PreviousValues;
  readonly #catchUp: CatchUp;
  readonly #synced = new WatcherIndex();
  readonly #watchers = new Set<Watcher>();
  readonly #parked = new Map<WatchReader, Set<Watcher>>();
  /** The parked watchers that need a record from the disk. */
  readonly #cold = new ColdWatchers(({ sink }) => this.resume(sink.reader));
  #parkedCount = 0;
  /** An estimate of the memory of all watchers. */
  watcherBytes = 0;
  #liveEventCount = 0;
  #scheduled = false;
  #catchUpScheduled = false;

  /** The next revision to deliver to synced watchers. */
  #nextLive: number;
  /** The bytes in the log that are not delivered yet. */
  #backlogBytes = 0;
  /** The watchers that receive revision `#nextLive - 1`. Those from `#touchedAt` on do not have it yet. */
  readonly #touched = new Matches();
  #touchedAt = 0;
  /** When that revision began: its watchers with those that were catching up, and the parked ones, which cost nothing. */
  #servedCount = 0;
  #parkedBefore = 0;
  #liveSegment: EventSegment | undefined;
  /** Where that revision ends in `#liveSegment`. */
  #liveEnd = 0;
  readonly #matched = new Matches();
  readonly #pieces = new EventPieces();

  constructor(history: WatchHistory, options: WatchableStoreOptions) {
    this.#history = history;
    this.#defer = options.defer;
    this.#background = options.background ?? options.defer;
    this.#whenHung = options.whenHung;
    const { logBytes = LOG_BYTES_DEFAULT, logBytesNow } = options;
    this.#logBytes = () => Math.min(logBytes, logBytesNow?.() ?? logBytes);
    this.#previous = new PreviousValues(history);
    this.#nextLive = history.revision + 1;
    this.#catchUp = new CatchUp(
      history,
      this.#log,
      this.#previous,
      {
        isLive: (revision) => revision >= this.#nextLive,
        synced: (watcher) => this.#sync(watcher),
        stalled: (watcher) => this.#park(watcher),
        cold: (watcher, loading) => this.#parkUntil(loading, watcher),
      },
      options.batchBytesMax ?? (() => Number.POSITIVE_INFINITY),
    );
    history.listenToCommits(this);
  }

  /** The store's revision. */
  get revision(): number {
    return this.#history.revision;
  }

  get compactedRevision(): number {
    return this.#history.compactedRevision;
  }

  /** All watchers that are not cancelled. */
  get watcherCount(): number {
    return this.#watchers.size;
  }

  watchers(): Iterable<Watcher> {
    return this.#watchers;
  }

  /** The number of revisions that a watcher has yet to catch up on. */
  lagOf({ state, next }: Watcher): number {
    return state === WatcherState.SYNCED ? 0 : Math.max(0, this.revision + 1 - next);
  }

  /** Watchers that are behind: catching up or waiting for their reader. */
  get slowWatcherCount(): number {
    return this.#catchUp.size + this.#parkedCount;
  }

  /** The events delivered so far, counting each delivery. */
  get deliveredEventCount(): number {
    return this.#liveEventCount + this.#catchUp.deliveredEventCount;
  }

  /** The revisions in the log that are not delivered to the synced watchers yet. */
  get pendingRevisionCount(): number {
    return Math.max(0, this.#log.lastRevision + 1 - this.#nextLive);
  }

  /** Bytes the event log holds. */
  get logBytes(): number {
    return this.#log.bytes;
  }

  /**
   * Registers a watcher. Nothing is delivered before this call returns. The start revision may be in the future. If it
   * is compacted, the sink is notified.
   */
  watch(spec: WatchSpec, sink: WatchSink): Watcher {
    assert(spec.key.length > 0 && spec.startRevision >= 0, 'a watch names a key and a start');
    const { revision } = this.#history;
    if (this.#watchers.size === 0) this.#nextLive = revision + 1;
    const watcher = new Watcher(spec, sink, spec.startRevision === 0 ? revision + 1 : spec.startRevision);
    this.#watchers.add(watcher);
    this.watcherBytes += bytesOfWatcher(spec);
    if (watcher.next > revision) {
      this.#sync(watcher);
    } else {
      this.#catchUp.add(watcher);
      this.#scheduleCatchUp();
    }
    return watcher;
  }

  /** Cancels a watcher. Its sink is not called again. */
  cancel(watcher: Watcher): void {
    if (!this.#watchers.delete(watcher)) return;
    this.watcherBytes -= bytesOfWatcher(watcher.spec);
    switch (watcher.state) {
      case WatcherState.SYNCED:
        this.#synced.remove(watcher);
        break;
      case WatcherState.LAGGING:
        this.#catchUp.remove(watcher);
        break;
      case WatcherState.PARKED:
        this.#unpark(watcher);
        break;
    }
    watcher.state = WatcherState.CANCELLED;
    this.#touched.trim();
    this.#matched.clear();
    if (this.#watchers.size > 0) return;
    this.#catchUp.abandon();
    this.#forgetEvents();
  }

  /** Cancels watchers of about this size, the newest first. */
  shed(bytes: number): void {
    const wantedBytes = this.watcherBytes - bytes;
    for (const watcher of [...this.#watchers].reverse()) {
      if (this.watcherBytes <= wantedBytes) return;
      watcher.sink.shed?.(this.revision);
    }
  }

  /** Resumes the parked watchers of a reader that can accept responses again. */
  resume(reader: WatchReader): void {
    const parked = this.#parked.get(reader);
    if (parked === undefined) return;
    this.#parked.delete(reader);
    this.#parkedCount -= parked.size;
    for (const watcher of parked) {
      this.#cold.delete(watcher);
      this.#catchUp.add(watcher);
    }
    this.#scheduleCatchUp();
  }

  /**
   * True if the watcher is synced and its start revision is reached. After `flush`, that means it has received all
   * events up to the store's revision.
   */
  isCaughtUp(watcher: Watcher): boolean {
    return watcher.state === WatcherState.SYNCED && this.#history.revision >= watcher.spec.startRevision;
  }

  /** Delivers all pending events to the synced watchers now. */
  flush(): void {
    this.#distribute(Infinity, Infinity, Infinity, Infinity);
  }

  /** Tells each watcher that has all its events so, which lets it resume at the newest revision elsewhere. */
  announceProgress(): void {
    this.flush();
    for (const watcher of this.#watchers)
      if (this.isCaughtUp(watcher)) watcher.sink.caughtUp?.(this.revision);
  }

  onCommit(committed: CommittedRevision): void {
    if (this.#watchers.size === 0) return;
    if (committed.count > LOGGED_EVENTS_MAX) return this.#leaveLog();
    const bytesMax =
      this.slowWatcherCount > 0 ? this.#logBytes() : Math.min(this.#logBytes(), LOG_BYTES_AT_THE_FRONT);
    this.#backlogBytes += this.#log.append(committed, this.#nextLive, bytesMax);
    // A burst of large writes in one event-loop iteration must not outgrow the log.
    if (this.#backlogBytes > this.#logBytes() / 2) this.flush();
    this.#schedule();
  }

  /** A snapshot has replaced the store's content. The events in between are available only from its history. */
  onReplaced(): void {
    this.#catchUp.abandon();
    this.#leaveLog();
  }

  /** Makes the watchers read from the history, after a snapshot or a revision that is too large for the event log. */
  #leaveLog(): void {
    const { watchers, count } = this.#touched;
    const undelivered = new Set(watchers.slice(this.#touchedAt, count));
    for (const watcher of undelivered) {
      if (watcher.pendingCount > 0) watcher.next = Math.max(watcher.next, this.#nextLive - 1);
      watcher.clearPending();
    }
    const oldNextLive = this.#nextLive;
    this.#forgetEvents();
    for (const watcher of this.#watchers) {
      if (watcher.state !== WatcherState.SYNCED) continue;
      if (!undelivered.has(watcher)) watcher.next = Math.max(watcher.next, oldNextLive);
      if (watcher.next >= this.#nextLive) continue;
      this.#synced.remove(watcher);
      this.#catchUp.add(watcher);
    }
    this.#schedule();
  }

  /** Delivers a slice of new events to the synced watchers. Returns true if more remain. */
  #stepLive(): boolean {
    const more = this.#distribute(
      READERS_PER_STEP_MAX,
      DELIVERIES_PER_STEP_MAX,
      DELIVERY_BYTES_PER_STEP_MAX,
      LOG_EVENTS_PER_STEP_MAX,
    );
    if (more) this.#leaveBehind();
    return more;
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#defer(this.#turn);
  }

  readonly #turn = (): void => {
    this.#scheduled = false;
    if (this.#stepLive()) this.#schedule();
    this.#scheduleCatchUp();
  };

  #scheduleCatchUp(): void {
    if (this.#catchUpScheduled || this.#catchUp.size === 0 || this.#catchUp.loading !== undefined) return;
    this.#catchUpScheduled = true;
    this.#background(this.#catchUpTurn, this.#catchUp.isNearFront);
  }

  readonly #catchUpTurn = (): void => {
    this.#catchUpScheduled = false;
    const catchUp = this.#catchUp;
    if (catchUp.size > 0 && catchUp.loading === undefined) {
      catchUp.step();
      if (catchUp.loading !== undefined) this.#pauseFor(catchUp.loading);
    }
    this.#scheduleCatchUp();
  };

  #pauseFor(loading: Promise<void>): void {
    const catchUp = this.#catchUp;
    const goOn = (prepare: () => void) => (): void => {
      if (catchUp.loading !== loading) return;
      prepare();
      this.#scheduleCatchUp();
    };
    this.#whenHung?.(
      loading,
      goOn(() => catchUp.giveUp(loading)),
    );
    if (catchUp.loading === loading) void loading.then(goOn(() => (catchUp.loading = undefined)));
  }

  #parkUntil(loading: Promise<void>, watcher: Watcher): void {
    this.#park(watcher);
    this.#cold.add(watcher, loading);
    // The sink may cancel watchers, which the catch-up must not see in the middle of a slice.
    this.#whenHung?.(loading, () => this.#defer(() => this.#cold.has(watcher) && watcher.sink.diskHangs?.()));
  }

  #sync(watcher: Watcher): void {
    watcher.state = WatcherState.SYNCED;
    watcher.mayJoin = false;
    this.#synced.add(watcher);
  }

  #park(watcher: Watcher): void {
    watcher.state = WatcherState.PARKED;
    const { reader } = watcher.sink;
    const parked = this.#parked.get(reader);
    if (parked === undefined) this.#parked.set(reader, new Set([watcher]));
    else parked.add(watcher);
    this.#parkedCount++;
  }

  #unpark(watcher: Watcher): void {
    const { reader } = watcher.sink;
    const parked = this.#parked.get(reader)!;
    parked.delete(watcher);
    this.#cold.delete(watcher);
    if (parked.size === 0) this.#parked.delete(reader);
    this.#parkedCount--;
  }

  #forgetEvents(): void {
    this.#log.clear();
    this.#previous.beginResponse();
    this.#touched.clear();
    this.#touchedAt = 0;
    this.#matched.clear();
    this.#liveSegment = undefined;
    this.#backlogBytes = 0;
    this.#nextLive = this.#history.revision + 1;
  }

  /** Delivers new revisions to the synced watchers. Returns true if it stopped at a limit. */
  #distribute(readersMax: number, deliveriesMax: number, bytesMax: number, eventsMax: number): boolean {
    const readers = new Set<WatchReader>();
    let deliveries = 0;
    let bytes = 0;
    let events = 0;
    for (;;) {
      while (this.#touchedAt < this.#touched.count) {
        if (deliveries >= deliveriesMax || bytes >= bytesMax) return true;
        const watcher = this.#touched.watchers[this.#touchedAt]!;
        if (readers.add(watcher.sink.reader).size > readersMax) return true;
        this.#touchedAt++;
        bytes += this.#deliverLive(watcher);
        deliveries++;
      }
      this.#touched.count = 0;
      this.#touchedAt = 0;
      if (this.#nextLive > this.#log.lastRevision) {
        this.#backlogBytes = 0;
        return false;
      }
      if (events >= eventsMax) return true;
      events += this.#collectNext();
    }
  }

  /**
   * If newer revisions are waiting, watchers that lack the current one get them all in one write to their connection.
   * That costs about the same however many events it has, so a thousand watchers of a busy range do not delay writers.
   */
  #leaveBehind(): void {
    if (this.#nextLive > this.#log.lastRevision) return;
    const { watchers, count } = this.#touched;
    const isCrowd = this.#servedCount > SEPARATE_WATCHERS_MAX;
    for (let i = this.#touchedAt; i < count; i++) {
      const watcher = watchers[i]!;
      if (watcher.state !== WatcherState.SYNCED) continue;
      watcher.clearPending();
      watcher.next = this.#nextLive - 1;
      watcher.mayJoin = isCrowd;
      this.#synced.remove(watcher);
      this.#catchUp.add(watcher);
    }
    this.#touched.count = 0;
    this.#touchedAt = 0;
  }

  /** Finds the watchers that want events of revision `#nextLive`. Returns the number of its events. */
  #collectNext(): number {
    const revision = this.#nextLive++;
    let segment = this.#liveSegment;
    if (segment === undefined || segment.revisions[segment.count - 1]! < revision) {
      segment = this.#log.segmentOf(revision);
      this.#liveSegment = segment;
      this.#liveEnd = 0;
    }
    // The revision usually follows the last one delivered.
    const isNext = this.#liveEnd < segment.count && segment.revisions[this.#liveEnd] === revision;
    const begin = isNext ? this.#liveEnd : segment.lowerBound(revision);
    const end = segment.revisionEnd(begin);
    this.#liveEnd = end;
    const matched = this.#matched;
    for (let index = begin; index < end; index++) {
      matched.count = 0;
      this.#synced.match(segment.buf, segment.keyStarts[index]!, segment.keyEnds[index]!, matched);
      const kind = segment.kinds[index]!;
      for (let i = 0; i < matched.count; i++) {
        const watcher = matched.watchers[i]!;
        if (watcher.next > revision || (watcher.spec.eventMask & kind) === 0) continue;
        if (watcher.addPending(index)) this.#touched.push(watcher);
      }
    }
    this.#servedCount = this.#touched.count + this.#catchUp.size;
    this.#parkedBefore = this.#parkedCount;
    return end - begin;
  }

  /** Delivers the pending events of revision `#nextLive - 1`, or parks the watcher there. Returns the bytes. */
  #deliverLive(watcher: Watcher): number {
    const revision = this.#nextLive - 1;
    const count = watcher.pendingCount;
    if (watcher.state !== WatcherState.SYNCED) return 0;
    const { sink } = watcher;
    if (!sink.reader.ready) return this.#holdBack(watcher, revision);
    const segment = this.#liveSegment!;
    const pieces = this.#pieces;
    pieces.clear();
    if (watcher.spec.prevKv) this.#previous.beginRevision(segment, revision);
    for (let i = 0; i < count; i++) {
      const index = watcher.pendingAt(i);
      if (!watcher.spec.prevKv) pieces.push(segment.buf, segment.starts[index]!, segment.starts[index + 1]!);
      else if (this.#previous.push(pieces, segment, index) !== undefined)
        return this.#holdBack(watcher, revision);
      if (pieces.bytes > BYTES_AT_ONCE_MAX && sink.deliverLong !== undefined)
        return pieces.bytes + this.#holdBack(watcher, revision);
    }
    if (sink.reader.admits?.(pieces.bytes) === false) return this.#holdBack(watcher, revision);
    watcher.clearPending();
    this.#liveEventCount += count;
    watcher.next = revision;
    sink.deliver(revision, pieces);
    return pieces.bytes;
  }

  /** Leaves `revision` to the catch-up, once the reader is ready. Returns the bytes delivered, which are none. */
  #holdBack(watcher: Watcher, revision: number): 0 {
    watcher.clearPending();
    if (watcher.state !== WatcherState.SYNCED) return 0;
    watcher.next = revision;
    watcher.mayJoin = this.#servedCount + this.#parkedBefore > SEPARATE_WATCHERS_MAX;
    this.#synced.remove(watcher);
    if (watcher.sink.reader.ready) this.#catchUp.add(watcher);
    else this.#park(watcher);
    this.#scheduleCatchUp();
    return 0;
  }
}
