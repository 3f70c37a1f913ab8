/**
 * One Watch stream: a client's watchers, its control requests and its periodic progress responses. Deliveries come
 * from the watchable store; when the client reads too slowly, the stream stops taking them (and requests) until the
 * transport drains, and the store lets its watchers fall behind. A watcher's permission is checked when it is created,
 * and again before its first event after any change of users or roles.
 */

import type { Clock, LogSink, Random, Timer } from '../../../../base/platform/index.ts';
import { compareBytes, copyOf, EMPTY_BYTES, MalformedError } from '../../../../base/stdx/index.ts';
import type { StreamCall } from '../../../../rpc/transport/index.ts';
import { Status } from '../../../../rpc/transport/index.ts';
import {
  endIdleWatchStream,
  FilterType,
  missesCancelReason,
  type Refusal,
  WATCHER_DENIED,
  type WatchCreateRequest,
} from '../../../../rpc/wire/index.ts';
import type { AuthStore } from '../../../../store/auth/index.ts';
import type { EventPieces, LongEvents, WatchableStore, WatchSpec } from '../../../../store/mvcc/index.ts';
import { bytesOfWatcher, EVENT_DELETE, EVENT_PUT } from '../../../../store/mvcc/index.ts';
import { overloaded } from '../../../server/index.ts';
import type { ResponseFile } from '../../fairness/response-files.ts';
import type { Traffic } from '../../fairness/traffic.ts';
import {
  cancelReasonOf,
  LOG_IN_AGAIN,
  refusalOfOpenStream,
  type StreamUser,
  streamUserOf,
} from '../auth/credentials.ts';
import { tooLongFor } from '../context.ts';
import { WATCH_QUEUE_BYTES_HIGH } from '../limits.ts';
import { StreamWatcher, type WatcherStream } from './stream-watcher.ts';
import { SuspendedWatchers, type SuspendingStream } from './suspended-watchers.ts';
import { WatchMemory } from './watch-memory.ts';
import { decodeWatchRequest } from './watch-request.ts';
import type { WatchResponses } from './watch-response.ts';

const PROGRESS_STEP_MS_MAX = 500;

/** The progress requests of a stream that may wait for the leader at once. A silent one must not make them pile up. */
const CATCH_UPS_MAX = 8;

/** An empty key stands for the first of all keys. */
const FIRST_KEY = new Uint8Array(1);

const REASON_EMPTY_RANGE = 'mvcc: watcher range is empty';
const REASON_DUPLICATE_ID = 'mvcc: duplicate watch ID provided on the WatchStream';
const REASON_COMPACTED = 'etcdserver: mvcc: required revision has been compacted';

/** The common parts of a server's streams. */
export interface WatchStreamParts {
  readonly store: WatchableStore;
  readonly responses: WatchResponses;
  readonly clock: Clock;
  readonly traffic: Traffic;
  readonly auth: AuthStore;
  readonly userOf: (call: StreamCall) => string | undefined;
  /** Keeps the caller's simple token from expiring, until the returned function is called. */
  readonly holdToken: (call: StreamCall) => (() => void) | undefined;
  readonly log: LogSink;
  readonly random: Random;
  /** Between the progress responses of a stream; up to a tenth is added, so that streams do not all tick together. */
  readonly progressNotifyMs: number;
  /**
   * Why a caller may not watch an interval, as the text of `cancel_reason`; undefined if it may. The range end is as
   * in the request: empty, or a single zero byte for no upper bound.
   */
  readonly authorizeWatch: (call: StreamCall, key: Uint8Array, rangeEnd: Uint8Array) => string | undefined;
  /** False if the member has no memory for another watcher of this size. By default it always has. */
  readonly hasRoomForWatcher?: (bytes: number) => boolean;
  /** The error that ends a stream which needs a disk that hangs, if it should be ended. */
  readonly hungDiskRefusal?: (call: StreamCall) => Refusal | undefined;
  /** Calls back when the store has what other members may have told the client, who knows of `revision`. */
  readonly catchUp?: (revision: number, done: () => void) => void;
}

export class WatchStream implements WatcherStream, SuspendingStream {
  readonly #call: StreamCall;
  readonly #parts: WatchStreamParts;
  readonly #memory: WatchMemory;
  readonly #watchers = new Map<bigint, StreamWatcher>();
  /** The user for whom watchers were authorized. It is kept, because the token may expire. */
  #user: StreamUser | undefined;
  #suspended: SuspendedWatchers | undefined;
  readonly #releaseToken: (() => void) | undefined;
  #nextId = 0n;
  #ready = true;
  #ended = false;
  #isHalfClosed = false;
  #hasRefused = false;
  #isIdleCheckDue = false;
  /** The opening of the stream counts as a tick. */
  #lastTickAt: number;
  #nextTickAt = 0;
  readonly #progressPeriodMs: number;
  #progressTimer: Timer | undefined;
  #catchUps = 0;
  #highestStartRevision = 0;

  constructor(call: StreamCall, parts: WatchStreamParts) {
    this.#call = call;
    this.#parts = parts;
    const share = parts.traffic.shares.of(call, parts.userOf(call));
    this.#memory = new WatchMemory(call, share, parts, () => this.ready && parts.store.resume(this));
    this.#releaseToken = parts.holdToken(call);
    this.#lastTickAt = parts.clock.now();
    this.#progressPeriodMs = parts.progressNotifyMs * (1 + parts.random.float() / 10);
    call.queueBytesHigh = WATCH_QUEUE_BYTES_HIGH;
    call.onMessage = (buf, start, end) => this.#onMessage(buf, start, end);
    call.onHalfClose = () => {
      // A client of the gateway has not chosen to end its side, and frees the stream by closing its connection.
      this.#isHalfClosed = call.origin === undefined;
      this.#endIfIdle();
    };
    call.onDrain = () => this.#onDrain();
    call.onCancel = () => this.#end();
  }

  get ready(): boolean {
    return this.#ready && !this.#memory.isWaiting;
  }

  get remoteAddress(): string {
    return this.#call.remoteAddress;
  }

  get roomBytes(): number {
    return this.#call.roomBytes ?? Number.POSITIVE_INFINITY;
  }

  get watcherCount(): number {
    return this.#watchers.size;
  }

  /** A permission is checked at the next event, but a quiet stream should not outlive its password. */
  onAuthChange(): void {
    const { auth, clock } = this.#parts;
    if (!auth.enabled || auth.serialOf(this.#user!.name) === this.#user!.serial) return;
    clock.defer(() => !this.#ended && this.isEachPermitted() && this.restart(LOG_IN_AGAIN));
  }

  mayRead(watcher: StreamWatcher): boolean {
    return watcher.checkedAt === this.#parts.auth.changeCount || this.#checkAgain(watcher);
  }

  #checkAgain(watcher: StreamWatcher): boolean {
    const { auth, store, clock } = this.#parts;
    const { spec, next } = watcher.watcher!;
    watcher.checkedAt = auth.changeCount;
    const refusal = this.refusalFor(spec);
    if (refusal === undefined) return true;
    store.cancel(watcher.watcher!);
    watcher.watcher = undefined;
    this.#memory.release();
    this.#suspended ??= new SuspendedWatchers(this, clock);
    this.#suspended.add(watcher, { ...spec, startRevision: next });
    return false;
  }

  refusalFor(spec: WatchSpec): Refusal | undefined {
    return refusalOfOpenStream(this.#parts.auth, this.#user, spec);
  }

  resumeWatcher(watcher: StreamWatcher, spec: WatchSpec): void {
    watcher.watcher = this.#parts.store.watch(spec, watcher);
  }

  deny(watchers: readonly StreamWatcher[], refusal: Refusal): void {
    this.#parts.log.log('warn', 'cancelled watchers whose user may no longer read their keys', {
      'user-name': this.#user?.name,
      watchers: watchers.length,
      remote: this.remoteAddress,
    });
    if (missesCancelReason(this.#call)) return this.restart(WATCHER_DENIED);
    for (const watcher of watchers) {
      this.#remove(watcher);
      this.#sent(this.#parts.responses.denied(this.#call, watcher.id, cancelReasonOf(refusal)));
      this.#noteOver(watcher);
    }
  }

  isEachPermitted(): boolean {
    return [...this.#watchers.values()].every((watcher) => {
      const spec = watcher.watcher?.spec ?? this.#suspended?.specOf(watcher);
      return spec === undefined || (this.refusalFor(spec) ?? LOG_IN_AGAIN) === LOG_IN_AGAIN;
    });
  }

  /** A watcher resumes after its last event. If that may be compacted, it gets progress although it has not asked for any. */
  restart(refusal: Refusal): void {
    const { store, responses } = this.#parts;
    store.flush();
    for (const watcher of this.#watchers.values()) {
      const next = this.#isCaughtUp(watcher)
        ? store.revision + 1
        : this.#suspended?.specOf(watcher)?.startRevision;
      if (next !== undefined && (watcher.progressNotify || watcher.startRevision < store.compactedRevision))
        responses.progress(this.#call, watcher.id, next - 1);
    }
    this.#finish(refusal);
  }

  #isCaughtUp({ watcher }: StreamWatcher): boolean {
    return watcher !== undefined && this.#parts.store.isCaughtUp(watcher);
  }

  #finish({ code, message }: Refusal): void {
    this.#end();
    this.#call.finish(code, message);
  }

  sendEvents(watcher: StreamWatcher, revision: number, events: EventPieces): void {
    const { responses } = this.#parts;
    this.#sent(responses.events(this.#call, watcher.id, revision, events, watcher.mayFragment));
    this.#memory.noteSent();
  }

  admits(bytes: number): boolean {
    return this.#memory.admits(bytes);
  }

  newFile(): ResponseFile | undefined {
    return this.#parts.traffic.fileForRead(this.#call);
  }

  admitsLong(watcher: StreamWatcher, heldBytes: number, revision: number): boolean {
    const { traffic } = this.#parts;
    const { file } = watcher;
    if (heldBytes <= traffic.rangeBytesMax || file?.isCrowdedOut === true)
      return this.#memory.admitsLong(heldBytes, file);
    this.#memory.release();
    const bytesMax = traffic.rangeBytesMax + (file?.sizeBytes ?? 0);
    this.#drop(watcher, revision, tooLongFor(bytesMax, 'watch fewer keys, or do without prev_kv').message);
    return false;
  }

  shed(watcher: StreamWatcher, revision: number): void {
    this.#drop(watcher, revision, overloaded(this.#parts.traffic.refusals, 'watchers').message);
  }

  diskHangs(): void {
    const refusal = this.#parts.hungDiskRefusal?.(this.#call);
    if (refusal !== undefined) this.#finish(refusal);
  }

  /** Clients know one way to learn that they have missed events and must list again: a compaction. */
  #drop(watcher: StreamWatcher, revision: number, reason: string): void {
    const { store, responses } = this.#parts;
    store.cancel(watcher.watcher!);
    watcher.watcher = undefined;
    this.#sent(responses.compacted(this.#call, watcher.id, revision + 1, reason));
    this.#noteOver(watcher);
  }

  get partBytes(): number {
    return this.#parts.responses.partBytes;
  }

  sendLongEvents(watcher: StreamWatcher, revision: number, events: LongEvents): void {
    this.#sent(this.#parts.responses.longEvents(this.#call, watcher.id, revision, events));
    this.#memory.noteSent();
  }

  /** The watcher stays registered: until its client cancels it, it is one that has not caught up. */
  sendCompacted(watcher: StreamWatcher, compactRevision: number): void {
    this.#sent(this.#parts.responses.compacted(this.#call, watcher.id, compactRevision));
    this.#noteOver(watcher);
  }

  #noteOver(watcher: StreamWatcher): void {
    watcher.isOver = true;
    if (!this.#isHalfClosed || this.#isIdleCheckDue) return;
    // The store is in the middle of a delivery, in which many watchers may end.
    this.#isIdleCheckDue = true;
    this.#parts.clock.defer(() => this.#endIfIdle());
  }

  /** A client that sends no more requests still wants the events of its watchers. */
  #endIfIdle(): void {
    this.#isIdleCheckDue = false;
    if (!this.#isHalfClosed || this.#ended) return;
    for (const { isOver } of this.#watchers.values()) if (!isOver) return;
    this.#end();
    endIdleWatchStream(this.#call, this.#hasRefused);
  }

  sendProgress(watcher: StreamWatcher, revision: number): void {
    if (this.#ready) this.#sent(this.#parts.responses.progress(this.#call, watcher.id, revision));
  }

  #onMessage(buf: Uint8Array, start: number, end: number): void {
    if (this.#ended) return;
    try {
      const { request, watchId } = decodeWatchRequest(buf, start, end);
      if (request.createRequest !== undefined) this.#create(request.createRequest, watchId);
      else if (request.cancelRequest !== undefined) this.#cancel(watchId);
      else if (request.progressRequest !== undefined) this.#requestProgress();
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.#end();
      // A stream's text; a unary call's differs (grpc-go).
      this.#call.finish(Status.INTERNAL, `grpc: failed to unmarshal the received message: ${error.message}`);
    }
  }

  #create(request: WatchCreateRequest, requestedId: bigint): void {
    const { store, responses } = this.#parts;
    // Copied: a view would keep the connection's whole input chunk alive.
    const key = request.key.length === 0 ? FIRST_KEY : copyOf(request.key);
    const rangeEnd = request.rangeEnd.length === 0 ? EMPTY_BYTES : copyOf(request.rangeEnd);
    const refusal = this.#refusalOf(request, requestedId, key, rangeEnd);
    if (refusal !== undefined) {
      this.#hasRefused = true;
      this.#sent(responses.refused(this.#call, store.revision, refusal));
      return;
    }
    const id = requestedId === 0n ? this.#takeId() : requestedId;
    this.#user ??= streamUserOf(this.#parts.auth, this.#parts.userOf(this.#call));
    if (this.#user !== undefined) this.#parts.auth.listeners.add(this);
    const watcher = new StreamWatcher(this, id, request, this.#parts.auth.changeCount);
    watcher.startRevision = request.startRevision || store.revision;
    this.#highestStartRevision = Math.max(this.#highestStartRevision, request.startRevision);
    this.#watchers.set(id, watcher);
    watcher.endSpan = this.#call.trace?.child('watch', {
      key,
      range_end: rangeEnd,
      start_rev: request.startRevision,
      progress_notify: request.progressNotify,
      prev_kv: request.prevKv,
      fragment: request.fragment,
    });
    // Its first event is delivered in a later event-loop iteration, after the response with the watch id.
    watcher.watcher = store.watch(
      {
        key,
        rangeEnd,
        startRevision: request.startRevision,
        eventMask: eventMaskOf(request.filters),
        prevKv: request.prevKv,
      },
      watcher,
    );
    if (watcher.progressNotify && this.#progressTimer === undefined) this.#armProgress();
    this.#sent(responses.created(this.#call, watcher.id, store.revision));
  }

  /** In etcd's order of checks. */
  #refusalOf(
    request: WatchCreateRequest,
    id: bigint,
    key: Uint8Array,
    rangeEnd: Uint8Array,
  ): string | undefined {
    const reason = this.#parts.authorizeWatch(this.#call, key, rangeEnd);
    if (reason !== undefined) return reason;
    if (request.startRevision < 0) return REASON_COMPACTED;
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    if (rangeEnd.length > 0 && !isOpen && compareBytes(key, rangeEnd) >= 0) return REASON_EMPTY_RANGE;
    if (id !== 0n && this.#watchers.has(id)) return REASON_DUPLICATE_ID;
    const hasRoom = this.#parts.hasRoomForWatcher?.(bytesOfWatcher({ key, rangeEnd })) ?? true;
    return hasRoom ? undefined : overloaded(this.#parts.traffic.refusals, 'watchers').message;
  }

  /** Ids ascend and are never reused, except for those that clients choose. */
  #takeId(): bigint {
    while (this.#watchers.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #cancel(id: bigint): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    this.#remove(watcher);
    this.#sent(this.#parts.responses.canceled(this.#call, watcher.id, this.#parts.store.revision));
  }

  #remove(watcher: StreamWatcher): void {
    this.#watchers.delete(BigInt(watcher.id));
    this.#suspended?.remove(watcher);
    watcher.endSpan?.();
    if (watcher.watcher !== undefined) this.#parts.store.cancel(watcher.watcher);
  }

  /** Responds at once, and once more if the member then turns out to have been behind. */
  #requestProgress(): void {
    const { catchUp, store } = this.#parts;
    const { revision } = store;
    this.#progress();
    if (catchUp === undefined || this.#catchUps === CATCH_UPS_MAX) return;
    this.#catchUps++;
    catchUp(this.#highestStartRevision, () => {
      this.#catchUps--;
      if (!this.#ended && store.revision > revision) this.#progress();
    });
  }

  /** Responds only if every watcher of the stream is caught up. Otherwise the client must ask again. */
  #progress(): void {
    const { store, responses } = this.#parts;
    if (this.#watchers.size === 0) return;
    store.flush();
    if ((this.#suspended?.count ?? 0) > 0) {
      // A proxy asks before its caller resumes elsewhere, and needs the progress of the other watchers.
      for (const watcher of this.#watchers.values())
        if (watcher.progressNotify && this.#isCaughtUp(watcher)) this.sendProgress(watcher, store.revision);
      return;
    }
    for (const watcher of this.#watchers.values())
      if (watcher.watcher !== undefined && !store.isCaughtUp(watcher.watcher)) return;
    this.#sent(responses.streamProgress(this.#call, store.revision));
  }

  /** Ticks are counted from the opening of the stream, whenever the first watcher came that wants them. */
  #armProgress(): void {
    const { clock } = this.#parts;
    const now = clock.now();
    // From the last tick, not from now: a timer that fires a little early must not tick twice.
    const periods = Math.max(1, Math.floor((now - this.#lastTickAt) / this.#progressPeriodMs) + 1);
    this.#nextTickAt = this.#lastTickAt + periods * this.#progressPeriodMs;
    // Streams whose ticks are close share one wake-up. A Kubernetes API server has sixty of them.
    const stepMs = Math.min(PROGRESS_STEP_MS_MAX, this.#parts.progressNotifyMs / 10);
    const wakeAt = Math.ceil(this.#nextTickAt / stepMs) * stepMs;
    this.#progressTimer = clock.setTimer(wakeAt - now, () => this.#tickProgress());
  }

  #tickProgress(): void {
    const { store } = this.#parts;
    this.#progressTimer = undefined;
    this.#lastTickAt = this.#nextTickAt;
    store.flush();
    let wanted = false;
    for (const watcher of this.#watchers.values()) {
      if (!watcher.progressNotify) continue;
      wanted = true;
      if (watcher.quiet && this.#isCaughtUp(watcher)) this.sendProgress(watcher, store.revision);
      watcher.quiet = true;
    }
    if (wanted && !this.#ended) this.#armProgress();
  }

  #sent(hasRoom: boolean): void {
    if (hasRoom || !this.#ready || this.#ended) return;
    this.#ready = false;
    // Stop reading requests, or their responses would pile up.
    this.#call.pause();
  }

  #onDrain(): void {
    if (this.#ready || this.#ended) return;
    this.#ready = true;
    if (this.ready) this.#parts.store.resume(this);
    this.#call.resume();
  }

  #end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#ready = false;
    this.#progressTimer?.cancel();
    this.#suspended?.clear();
    this.#releaseToken?.();
    this.#memory.release();
    this.#parts.auth.listeners.delete(this);
    for (const { watcher } of this.#watchers.values())
      if (watcher !== undefined) this.#parts.store.cancel(watcher);
    this.#watchers.clear();
  }
}

function eventMaskOf(filters: readonly number[]): number {
  let mask = EVENT_PUT | EVENT_DELETE;
  for (const filter of filters) {
    if (filter === FilterType.NOPUT) mask &= ~EVENT_PUT;
    else if (filter === FilterType.NODELETE) mask &= ~EVENT_DELETE;
  }
  return mask;
}
