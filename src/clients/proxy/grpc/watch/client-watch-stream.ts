/** One caller's Watch stream: its requests, its watches and its backpressure. */
import { MalformedError, Status } from '../../../../base/stdx/index.ts';
import { SHARED_PIECE_BYTES, type StreamCall } from '../../../../rpc/transport/index.ts';
import {
  endIdleWatchStream,
  missesCancelReason,
  WATCHER_DENIED,
  type WatchCreateRequest,
} from '../../../../rpc/wire/index.ts';
import { cancelReasonOf, NEEDS_LOGIN, SeenHistory } from '../../../client/index.ts';
import {
  PROGRESS_RETRY_MS,
  SHARED_BACKLOG_BYTES,
  SHARED_EVENTS_BYTES_MIN,
  SHARED_WAITING_BYTES_MIN,
} from '../limits.ts';
import type { Outcome } from '../upstream.ts';
import { ClientWatch, type WatchOwner } from './client-watch.ts';
import { type ProgressSubject, StreamProgress } from './stream-progress.ts';
import { NO_WATCH_ID, type WatchMessage, writeControl } from './watch-message.ts';
import type { WatchPool } from './watch-pool.ts';
import { readWatchRequest } from './watch-request.ts';
import type { SourceWatch, WatchSource, WatchSourceOwner } from './watch-source.ts';
import { pendingBytesOf } from './watch-spec.ts';

const DUPLICATE_ID = 'mvcc: duplicate watch ID provided on the WatchStream';

/** The memory of a cancellation that waits. */
const CANCEL_BYTES = 64;

function isResting({ own, shared, isOver }: ClientWatch): boolean {
  return own === undefined && shared === undefined && !isOver;
}

export class ClientWatchStream implements WatchSourceOwner, WatchOwner, ProgressSubject {
  readonly seen = new SeenHistory();
  readonly #call: StreamCall;
  readonly #pool: WatchPool;
  readonly #watches = new Map<bigint, ClientWatch>();
  /** The watches for which the caller can expect another response. */
  readonly #live = new Set<ClientWatch>();
  /** The last watch that the caller has asked for, until a member has answered. */
  #lastUnanswered: ClientWatch | undefined;
  /** The IDs that the caller has cancelled right after asking for a watch. As on a member, they wait for its answer. */
  readonly #cancelsAfter = new Map<ClientWatch, bigint[]>();
  /** The stream to a member for what is not shared; there is none while everything is. */
  #own: WatchSource | undefined;
  #nextId = 0n;
  /** The caller reads too slowly. */
  #isBlocked = false;
  /** What has been queued for it alone since then, and what the member has sent to its own stream meanwhile. */
  #ownBacklogBytes = 0;
  #pausedBytes = 0;
  #isEnding = false;
  #hasEnded = false;
  #isHalfClosed = false;
  #hasRefused = false;
  readonly #progress: StreamProgress;

  constructor(call: StreamCall, pool: WatchPool) {
    this.#call = call;
    this.#pool = pool;
    this.#progress = new StreamProgress(this, pool);
    call.onMessage = (message, start, end) => this.#onMessage(message, start, end);
    call.onHalfClose = () => {
      this.#isHalfClosed = true;
      this.#endIfIdle();
    };
    call.onDrain = () => this.#onDrain();
    call.onCancel = () => this.#close();
    pool.streams.add(this);
  }

  #onMessage(message: Uint8Array, start: number, end: number): void {
    if (this.#isEnding || this.#hasEnded) return;
    try {
      const { request, watchId } = readWatchRequest(message, start, end);
      if (request.createRequest !== undefined) this.#create(request.createRequest, watchId);
      else if (request.cancelRequest !== undefined) this.#onCancelRequest(watchId);
      else if (request.progressRequest !== undefined) this.#progress.ask();
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      const text = `grpc: failed to unmarshal the received message: ${error.message}`;
      this.onEnd({ code: Status.INTERNAL, message: text, untouched: false });
    }
  }

  #create(request: WatchCreateRequest, id: bigint): void {
    if (this.#watches.size === 0) this.seen.clear();
    const watch = new ClientWatch(this, this.#pool.specOf(request), id, request.progressNotify);
    this.#live.add(watch);
    this.#lastUnanswered = watch;
    this.#watchAlone(watch, request.startRevision);
    this.#call.noteKept?.(pendingBytesOf(watch.spec));
  }

  #watchAlone(watch: ClientWatch, from: number): void {
    this.#own ??= this.#pool.newSource(this);
    watch.own = this.#own.add(watch.spec, from, watch, watch.id !== undefined);
    this.#progress.moved();
  }

  #onCancelRequest(id: bigint): void {
    const before = this.#lastUnanswered;
    if (before === undefined) return this.#cancel(id, true);
    const ids = this.#cancelsAfter.get(before) ?? [];
    ids.push(id);
    this.#cancelsAfter.set(before, ids);
    this.#call.noteKept?.(CANCEL_BYTES);
  }

  onAnswered(watch: ClientWatch): void {
    if (this.#lastUnanswered === watch) this.#lastUnanswered = undefined;
    if (watch.isOver) {
      this.#hasRefused = true;
      this.#live.delete(watch);
    }
    // A later request for the same ID may be at the member already, so its confirmation would come too late.
    for (const id of this.#cancelsAfter.get(watch) ?? []) {
      this.#call.noteKept?.(-CANCEL_BYTES);
      this.#cancel(id, false);
    }
    this.#cancelsAfter.delete(watch);
    this.#endIfIdle();
  }

  /** As on a member, a caller that has closed its side still receives the events of its watches. */
  #endIfIdle(): void {
    if (!this.#isHalfClosed || this.#live.size > 0 || this.#isEnding || this.#hasEnded) return;
    this.#close();
    endIdleWatchStream(this.#call, this.#hasRefused);
  }

  #cancel(id: bigint, awaitsMember: boolean): void {
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    const header = watch.shared?.header ?? this.#own?.header ?? this.#pool.header;
    watch.isOver = true;
    this.#pool.withdraw(watch);
    const isAtMember = watch.own !== undefined && this.#own?.remove(watch.own, awaitsMember) === true;
    if (isAtMember && awaitsMember) this.#live.add(watch);
    else watch.confirmEnd(header);
  }

  get own(): WatchSource | undefined {
    return this.#own;
  }

  get hasShared(): boolean {
    return [...this.#watches.values()].some(({ shared }) => shared !== undefined);
  }

  get isResting(): boolean {
    return [...this.#watches.values()].some(isResting);
  }

  respondToProgress(message: WatchMessage): void {
    // The response does not cover a watch that the member has just refused, and that its caller will resume.
    if (!this.#isEnding) this.send(message.withId(NO_WATCH_ID));
  }

  onProgress(message: WatchMessage): void {
    this.#progress.onOwnResponse(message);
  }

  admit(watch: ClientWatch, message: WatchMessage): bigint | undefined {
    this.#call.noteKept?.(-pendingBytesOf(watch.spec));
    if (message.canceled) {
      watch.isOver = true;
      this.send(message.withId(NO_WATCH_ID));
      this.#rest();
      return undefined;
    }
    const { requestedId } = watch;
    if (requestedId !== 0n && this.#watches.has(requestedId)) {
      watch.isOver = true;
      if (watch.own !== undefined) this.release(watch.own);
      const refusal = { created: true, canceled: true, reason: DUPLICATE_ID };
      this.send(writeControl(message.header, NO_WATCH_ID, refusal));
      return undefined;
    }
    const id = requestedId === 0n ? this.#takeId() : requestedId;
    this.#watches.set(id, watch);
    this.#progress.moved();
    return id;
  }

  /** Ids count up and are not used twice, but for those that callers choose. */
  #takeId(): bigint {
    while (this.#watches.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  offer(watch: ClientWatch): void {
    this.#pool.offer(watch);
  }

  withdraw(watch: ClientWatch): void {
    this.#pool.withdraw(watch);
  }

  end(watch: ClientWatch, keepsId: boolean): void {
    this.#pool.withdraw(watch);
    if (!keepsId && watch.id !== undefined) this.#watches.delete(watch.id);
    this.#live.delete(watch);
    this.#rest();
    this.#endIfIdle();
  }

  release(own: SourceWatch): void {
    this.#own?.remove(own, false);
    this.#progress.moved();
    this.#rest();
  }

  /** Closes the caller's own stream to the member once it has no watches. */
  #rest(): void {
    if (this.#own === undefined || this.#own.watchCount > 0) return;
    this.#own.close();
    this.#own = undefined;
  }

  send(message: Uint8Array): void {
    if (!this.#hasEnded) this.#sent(this.#call.send(message, 0, message.length), message.length);
  }

  sendEvents(message: WatchMessage, idField: Uint8Array, from: number): void {
    const bytesMin = this.#call.bufferedBytes > 0 ? SHARED_WAITING_BYTES_MIN : SHARED_EVENTS_BYTES_MIN;
    if (message.body.length < bytesMin || message.events[0]!.revision < from)
      return this.send(message.withIdFrom(idField, from));
    if (this.#hasEnded) return;
    const head = { bytes: message.headWithId(idField), block: undefined };
    this.#sent(this.#call.sendPieces([head, this.#pool.parts.bodies.of(message)]), SHARED_PIECE_BYTES);
  }

  #sent(hasRoom: boolean, ownBytes: number): void {
    if (hasRoom) return;
    if (!this.#isBlocked) {
      this.#isBlocked = true;
      this.#ownBacklogBytes = 0;
      this.#own?.pause();
      this.#call.pause();
    }
    this.#ownBacklogBytes += ownBytes;
    const backlogBytesMax = Math.max(SHARED_BACKLOG_BYTES, this.#pool.parts.backlogBytesMax?.() ?? 0);
    if (this.#ownBacklogBytes > SHARED_BACKLOG_BYTES || this.#call.bufferedBytes > backlogBytesMax)
      this.#leaveShared();
  }

  onPausedInput(bytes: number): void {
    const moreBytes = bytes - this.#pausedBytes;
    this.#pausedBytes = bytes;
    if (moreBytes !== 0) this.#call.noteKept?.(moreBytes);
  }

  restart(): boolean {
    if (!missesCancelReason(this.#call)) return false;
    this.onEnd({ ...WATCHER_DENIED, untouched: false });
    return true;
  }

  /** Shared watches continue without this caller, which rejoins them when it has caught up. */
  #leaveShared(): void {
    for (const watch of this.#watches.values()) {
      if (watch.shared === undefined) continue;
      this.#pool.withdraw(watch);
      this.#progress.moved();
    }
  }

  #onDrain(): void {
    if (!this.#isBlocked || this.#hasEnded) return;
    this.#isBlocked = false;
    for (const watch of this.#watches.values()) {
      if (isResting(watch)) this.#watchAlone(watch, watch.next);
    }
    this.#own?.resume();
    this.#call.resume();
  }

  onEnd(outcome: Outcome): void {
    const willResume =
      outcome.message === WATCHER_DENIED.message || NEEDS_LOGIN.has(cancelReasonOf(outcome.message));
    if (!willResume || this.#watches.size === 0) return this.#finish(outcome);
    if (this.#isEnding) return;
    // The caller resumes each watch after its last event, which may be compacted. Only the stream that has ended has sent progress.
    this.#isEnding = true;
    this.#own?.askProgressOfEach();
    this.#pool.askProgressOfEach();
    this.#pool.parts.upstream.clock.setTimer(PROGRESS_RETRY_MS, () => {
      for (const watch of this.#watches.values()) watch.sendProgress();
      this.#finish(outcome);
    });
  }

  #finish({ code, message }: Outcome): void {
    if (this.#hasEnded) return;
    this.#close();
    this.#call.finish(code, message);
  }

  #close(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#pool.streams.delete(this);
    this.#own?.close();
    for (const watch of this.#watches.values()) this.#pool.withdraw(watch);
    this.#watches.clear();
    this.#pool.rest();
  }
}
