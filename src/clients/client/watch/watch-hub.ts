/**
 * All watches of a client over one stream. When the stream breaks, each watch goes on at another member with the revision
 * after the last one that was delivered whole, so that none is lost and none comes twice.
 */
import type { Timer } from '../../../base/platform/index.ts';
import { EMPTY_BYTES, Status } from '../../../base/stdx/index.ts';
import {
  type Event,
  type RangeRequest,
  type ResponseHeader,
  type WatchCreateRequest,
  WatchRequest,
  WatchResponse,
} from '../../../rpc/wire/index.ts';
import { onAbort } from '../abort.ts';
import type { Engine } from '../engine/engine.ts';
import { NEEDS_LOGIN } from '../engine/fate.ts';
import type { StreamCall } from '../engine/stream-call.ts';
import { backOffMs, retry } from '../engine/timers.ts';
import { CompactedError, EtcdError, isTransient } from '../errors.ts';
import { cancelReasonOf, cancelTextOf } from '../reasons.ts';
import { KV_METHODS, WATCH } from '../rpc/methods.ts';
import { callMethod } from '../rpc/rpc.ts';
import { type HistoryChange, SeenHistory } from './seen-history.ts';

/** True if the server has cancelled a watch because of its stream's token, so that a stream with a new token may succeed. */
export function needsLogin({ cancelReason }: WatchResponse): boolean {
  return NEEDS_LOGIN.has(cancelReasonOf(cancelReason));
}

export type WatchSpec = Pick<WatchCreateRequest, 'key' | 'rangeEnd'> &
  Partial<Pick<WatchCreateRequest, 'prevKv' | 'filters'>>;

export interface WatchSink {
  /** The server watches: what happens from `revision` on will come. Called once. */
  onStart(revision: number): void;
  /** All that happened to the watched keys in one revision or several, in order. */
  onEvents(events: readonly Event[], header: ResponseHeader | undefined): void;
  /** The server has confirmed the watch: at first, and after each loss of the stream. Called before {@link onStart}. */
  onConnected?(response: WatchResponse): void;
  /** The stream broke; the watch goes on with another one. */
  onDisconnected?(error: EtcdError | undefined): void;
  /** The watch is over. Nothing is called afterwards. */
  onError(error: EtcdError): void;
}

export class Watcher {
  readonly spec: WatchSpec;
  readonly sink: WatchSink;
  readonly continuesRead: boolean;
  /** The next revision to be delivered; 0 before the server has said what "now" is. */
  nextRevision: number;
  /** The server's name for it on the present stream; -1 while it has none. */
  id = -1;
  hasStarted = false;
  isOver = false;
  /** Its reader has enough for now, and the server keeps what happens. */
  isResting = false;
  /** Counts how often the server was asked to end it: what was asked for before is void. */
  releases = 0;
  /** Parts of a response that was too large for one message. */
  fragments: Event[] = [];

  constructor(spec: WatchSpec, fromRevision: number, sink: WatchSink, continuesRead: boolean) {
    this.spec = spec;
    this.nextRevision = fromRevision;
    this.sink = sink;
    this.continuesRead = continuesRead;
  }
}

export class WatchHub {
  readonly #engine: Engine;
  readonly #watchers = new Set<Watcher>();
  #stream: StreamCall | undefined;
  readonly #byId = new Map<number, Watcher>();
  /** Asked for and not confirmed yet: the server confirms in the order in which it was asked. */
  #creating: { readonly watcher: Watcher; readonly releases: number }[] = [];
  #failures = 0;
  /** What the cluster has reported since the hub last had no watches. */
  readonly #seen = new SeenHistory();
  /** The stream is known to continue that history. */
  #isChecked = false;
  /** The responses that wait while that is in doubt, so that no sink gets events of two histories. */
  #held: WatchResponse[] | undefined;
  readonly #historyListeners = new Set<() => void>();
  /** Once for each stream is enough. */
  #hasToldListeners = false;
  #reopening: Timer | undefined;

  constructor(engine: Engine) {
    this.#engine = engine;
    onAbort(engine.closing, () => {
      for (const watcher of [...this.#watchers]) this.#fail(watcher, engine.closedError());
    });
  }

  /**
   * Watches from a revision on; from 0, what comes from now on. `continuesRead` says that the caller has read the keys at the
   * revision before, and reads them again if the watch ends. Such a watch also ends if the history is merely in doubt.
   */
  watch(spec: WatchSpec, fromRevision: number, sink: WatchSink, continuesRead: boolean): Watcher {
    if (continuesRead) this.#seen.noteRevision(fromRevision - 1);
    const watcher = new Watcher(spec, fromRevision, sink, continuesRead);
    this.#watchers.add(watcher);
    this.#create(watcher);
    return watcher;
  }

  /** Calls `listener` whenever the cluster may have been restored or replaced. Returns a function that unsubscribes. */
  onHistoryChange(listener: () => void): () => void {
    this.#historyListeners.add(listener);
    return () => void this.#historyListeners.delete(listener);
  }

  /** The sink is not called any more. */
  cancel(watcher: Watcher): void {
    if (watcher.isOver) return;
    this.#release(watcher);
    this.#remove(watcher);
  }

  #remove(watcher: Watcher): void {
    watcher.isOver = true;
    this.#watchers.delete(watcher);
    if (this.#watchers.size > 0) return;
    this.#seen.clear();
    this.#stream?.cancel();
    this.#forgetStream();
  }

  /** Nothing is delivered until {@link wake}; the server keeps it meanwhile, unless it is compacted. */
  rest(watcher: Watcher): void {
    if (watcher.isOver || watcher.isResting) return;
    this.#release(watcher);
    watcher.isResting = true;
  }

  wake(watcher: Watcher): void {
    if (watcher.isOver || !watcher.isResting) return;
    watcher.isResting = false;
    this.#create(watcher);
  }

  /** Has the server end its part of a watch. */
  #release(watcher: Watcher): void {
    watcher.releases++;
    if (watcher.id < 0) return;
    this.#send({ cancelRequest: { watchId: watcher.id } });
    this.#byId.delete(watcher.id);
    watcher.id = -1;
    watcher.fragments = [];
  }

  #create(watcher: Watcher): void {
    if (this.#reopening !== undefined) return;
    this.#stream ??= this.#open();
    this.#creating.push({ watcher, releases: watcher.releases });
    this.#send({
      createRequest: {
        filters: [],
        prevKv: false,
        ...watcher.spec,
        startRevision: watcher.nextRevision,
        progressNotify: true,
        fragment: true,
        watchId: 0,
      },
    });
  }

  #send(request: Partial<WatchRequest>): void {
    this.#stream?.send(WatchRequest.toBytes(request as WatchRequest));
  }

  #open(): StreamCall {
    const stream: StreamCall = this.#engine.stream(WATCH, {
      onMessage: (message, start, end) => {
        this.#failures = 0;
        this.#receive(stream, WatchResponse.decode(message, start, end));
      },
      onEnd: (error) => this.#onEnd(error),
    });
    return stream;
  }

  #receive(stream: StreamCall, response: WatchResponse): void {
    if (this.#held !== undefined) {
      this.#held.push(response);
      return;
    }
    if (!this.#isChecked && response.created && !response.canceled) {
      if (!this.#seen.isContinuedBy(response.header)) {
        void this.#checkHistory(stream, response);
        return;
      }
      this.#isChecked = true;
    }
    this.#onResponse(response);
  }

  /** Holds the stream back from its first confirmation on, until the cluster has said whether it went back. */
  async #checkHistory(stream: StreamCall, confirmation: WatchResponse): Promise<void> {
    const engine = this.#engine;
    const held = [confirmation];
    this.#held = held;
    stream.pause();
    const key = this.#creating[0]?.watcher.spec.key ?? EMPTY_BYTES;
    const range = (request: Partial<RangeRequest>) => callMethod(engine, KV_METHODS.range, request);
    const isCurrent = (): boolean => this.#stream === stream;
    const change = await retry(
      engine.ports,
      engine.closing,
      () => this.#seen.check(range, key, confirmation.header),
      (failure) => isCurrent() && isTransient(failure),
    ).catch(() => this.#seen.doubtAbout(confirmation.header));
    if (change !== undefined && isCurrent()) this.#endHistory(change);
    if (!isCurrent()) return;
    this.#held = undefined;
    this.#isChecked = true;
    for (const response of held) if (isCurrent()) this.#onResponse(response);
    if (isCurrent()) stream.resume();
  }

  /** A watch that still waits to learn the current revision has missed nothing. */
  #endHistory({ error, isProven }: HistoryChange): void {
    if (isProven) this.#seen.clear();
    for (const watcher of [...this.#watchers]) {
      if (watcher.nextRevision === 0 || !(isProven || watcher.continuesRead)) continue;
      this.#release(watcher);
      this.#fail(watcher, error);
    }
    this.#tellListeners();
  }

  #tellListeners(): void {
    this.#hasToldListeners = true;
    for (const listener of [...this.#historyListeners]) listener();
  }

  #onResponse(response: WatchResponse): void {
    if (this.#isChecked) this.#seen.note(response.header);
    if (response.created) {
      this.#onCreated(response);
      return;
    }
    const watcher = this.#byId.get(response.watchId);
    if (watcher === undefined) return;
    if (response.canceled) {
      this.#onCanceled(watcher, response);
      return;
    }
    if (response.fragment || watcher.fragments.length > 0) watcher.fragments.push(...response.events);
    if (response.fragment) return;
    const events = watcher.fragments.length > 0 ? watcher.fragments : response.events;
    watcher.fragments = [];
    this.#deliver(watcher, events, response.header);
  }

  #deliver(watcher: Watcher, events: readonly Event[], header: ResponseHeader | undefined): void {
    const last = events.at(-1);
    const revision = header?.revision ?? 0;
    if (last === undefined) {
      // Progress: nothing has happened to these keys up to this revision.
      watcher.nextRevision = Math.max(watcher.nextRevision, revision + 1);
      return;
    }
    this.#seen.noteEvents(events);
    const from = watcher.nextRevision;
    const isNews = (event: Event): boolean => (event.kv?.modRevision ?? 0) >= from;
    const news = events.every(isNews) ? events : events.filter(isNews);
    watcher.nextRevision = Math.max(from, (last.kv?.modRevision ?? 0) + 1);
    if (news.length > 0) watcher.sink.onEvents(news, header);
  }

  #onCreated(response: WatchResponse): void {
    const asked = this.#creating.shift();
    if (asked === undefined) return;
    const { watcher, releases } = asked;
    if (releases !== watcher.releases) {
      if (!response.canceled) this.#send({ cancelRequest: { watchId: response.watchId } });
      return;
    }
    if (response.canceled) {
      this.#onCanceled(watcher, response);
      return;
    }
    watcher.id = response.watchId;
    this.#byId.set(watcher.id, watcher);
    if (watcher.nextRevision === 0) watcher.nextRevision = (response.header?.revision ?? 0) + 1;
    watcher.sink.onConnected?.(response);
    if (watcher.hasStarted) return;
    watcher.hasStarted = true;
    watcher.sink.onStart(watcher.nextRevision);
  }

  /** The server has ended a watch: its revision is compacted, its user may not watch, or the token is no longer good. */
  #onCanceled(watcher: Watcher, response: WatchResponse): void {
    this.#byId.delete(response.watchId);
    watcher.id = -1;
    watcher.fragments = [];
    const endpoint = this.#stream?.endpoint;
    if (response.compactRevision > 0) {
      this.#fail(watcher, new CompactedError(response.compactRevision, endpoint));
      // A restore with --mark-compacted shows only in this way.
      if (watcher.hasStarted && !this.#hasToldListeners) this.#tellListeners();
      return;
    }
    const text = cancelTextOf(response.cancelReason);
    const reason = cancelReasonOf(text);
    const { login } = this.#engine;
    if (
      login.hasUser
        ? NEEDS_LOGIN.has(reason)
        : reason === 'AUTH_OLD_REVISION' && login.survivesAuthChange(undefined)
    ) {
      // The token belongs to the stream: all its watches move to another one.
      this.#stream?.cancel();
      this.#onEnd(new EtcdError(Status.UNAUTHENTICATED, text, { reason, endpoint }));
      return;
    }
    const code = reason === 'PERMISSION_DENIED' ? Status.PERMISSION_DENIED : Status.UNKNOWN;
    this.#fail(
      watcher,
      new EtcdError(code, text === '' ? 'the server cancelled the watch' : text, { endpoint }),
    );
  }

  #fail(watcher: Watcher, error: EtcdError): void {
    if (watcher.isOver) return;
    this.#remove(watcher);
    watcher.sink.onError(error);
  }

  #forgetStream(): void {
    this.#stream = undefined;
    this.#isChecked = false;
    this.#hasToldListeners = false;
    this.#held = undefined;
    this.#creating = [];
    this.#byId.clear();
    this.#reopening?.cancel();
    this.#reopening = undefined;
  }

  #onEnd(error: EtcdError | undefined): void {
    this.#forgetStream();
    for (const watcher of [...this.#watchers]) {
      watcher.id = -1;
      watcher.fragments = [];
      if (error !== undefined && isFinal(error, watcher)) this.#fail(watcher, error);
      else watcher.sink.onDisconnected?.(error);
    }
    // A sink may have opened a new stream by now.
    this.#stream?.cancel();
    this.#forgetStream();
    if (this.#watchers.size === 0) return;
    const { clock } = this.#engine.ports;
    const pauseMs = backOffMs(this.#engine.ports, this.#failures++);
    const { login } = this.#engine;
    const usedToken = login.token;
    this.#reopening = clock.setTimer(pauseMs, () => {
      if (error === undefined || !NEEDS_LOGIN.has(error.reason)) this.#reopen();
      else
        login.renew(usedToken).then(
          () => this.#reopen(),
          (problem: EtcdError) => this.#onEnd(problem),
        );
    });
  }

  #reopen(): void {
    // The last watch may have ended while the client was authenticating, and a new one may have a stream already.
    if (this.#reopening === undefined) return;
    this.#reopening = undefined;
    for (const watcher of this.#watchers) if (!watcher.isResting) this.#create(watcher);
  }
}

/** A watch that stands outlives every outage; one that never stood fails like a request. */
function isFinal(error: EtcdError, watcher: Watcher): boolean {
  switch (error.reason) {
    case 'CLOSED':
    case 'AUTH_FAILED':
    case 'PERMISSION_DENIED':
    case 'UNIMPLEMENTED':
      return true;
    case 'UNREACHABLE':
      return !watcher.hasStarted;
    default:
      return false;
  }
}
