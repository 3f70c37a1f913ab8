/**
 * The watches on one stream to a member. If the stream breaks, each resumes on another member at the first
 * undelivered revision, so that no event is lost or repeated. If the cluster was restored or replaced meanwhile, the
 * callers lose their streams as they would without a proxy, and so get the chance to notice.
 */

import { EMPTY_BYTES, MalformedError, Status } from '../../../../base/stdx/index.ts';
import type { Metadata } from '../../../../rpc/transport/index.ts';
import { WatchRequest } from '../../../../rpc/wire/index.ts';
import type { SeenHistory } from '../../../client/index.ts';
import { type Affinity, ResumingStream, type ResumingStreamOwner } from '../calls/resuming-stream.ts';
import type { GiveUp, Outcome, Upstream } from '../upstream.ts';
import { probeHistory } from './history-probe.ts';
import { WatchMessage, watchIdField, writeControl } from './watch-message.ts';
import type { WatchSpec } from './watch-spec.ts';

const PATH = '/etcdserverpb.Watch/Watch';

const HISTORY_CHANGED: Outcome = {
  code: Status.UNAVAILABLE,
  message: 'the cluster behind the proxy was restored or replaced',
  untouched: false,
};

export interface WatchSink {
  /** Called once, when the member creates or rejects the watch. */
  onCreated(message: WatchMessage): void;
  /** Called when the stream is lost, and when a member has taken the watch up again at its `revision`. */
  onInterrupted?(): void;
  onResumed?(revision: number): void;
  /** Receives the events of whole revisions, or a progress notification. */
  onMessages(messages: readonly WatchMessage[]): void;
  /** Called when the member cancels the watch, or rejects it on resumption. */
  onCanceled(message: WatchMessage): void;
}

/** A watch as its source knows it. */
export interface SourceWatch {
  readonly spec: WatchSpec;
  readonly sink: WatchSink;
  /** The first undelivered revision; 0 until a member has reported the current revision. */
  next: number;
}

interface Entry extends SourceWatch {
  /** The member's id for the watch on the current stream. */
  id: bigint | undefined;
  isCreated: boolean;
  /** The member has ended it, and knows its id until it is cancelled. */
  isOver: boolean;
  /** It was cancelled, and its caller waits for the confirmation. */
  isLeaving: boolean;
  /** It takes over from another watch, or from its own past on a lost stream. */
  isContinued: boolean;
  /** The member was asked to begin one revision before `next`, and has delivered nothing new since. */
  overlaps: boolean;
  /** The fragments received so far of a revision that spans several messages. */
  parts: WatchMessage[];
}

export interface WatchSourceOwner {
  /** What the members have reported to the owner's watches. */
  readonly seen: SeenHistory;
  /** Receives the response to {@link WatchSource.askProgress}. */
  onProgress(message: WatchMessage): void;
  /** No member takes the stream. */
  onEnd(outcome: Outcome): void;
  /** Receives the size of the input that {@link WatchSource.pause} has left undelivered. */
  onPausedInput?(bytes: number): void;
}

export class WatchSource implements ResumingStreamOwner {
  readonly #owner: WatchSourceOwner;
  readonly #stream: ResumingStream;
  readonly #upstream: Upstream;
  readonly #metadata: Metadata;
  /** Turns a member's message into one for callers: without the namespace, if there is one. */
  readonly #rewrite: ((message: Uint8Array) => Uint8Array) | undefined;
  readonly #entries = new Set<Entry>();
  #byId = new Map<bigint, Entry>();
  /** Asked for and not confirmed: the member confirms in the order in which it was asked. */
  #creating: (Entry | undefined)[] = [];
  /** The number of progress requests to send once the stream is open. */
  #progressRequests = 0;
  /** The next progress response also goes to each watch. */
  #spreadsProgress = false;
  /** The stream is known to continue the history that the owner has seen. */
  #isChecked = false;
  /** The messages that wait while that is in doubt. */
  #held: WatchMessage[] | undefined;
  #stopChecking: GiveUp | undefined;
  #isPaused = false;
  /** The header of the last message. */
  header: Uint8Array = new Uint8Array(0);

  constructor(
    upstream: Upstream,
    metadata: Metadata,
    owner: WatchSourceOwner,
    rewrite: ((message: Uint8Array) => Uint8Array) | undefined,
    affinity?: Affinity,
  ) {
    this.#owner = owner;
    this.#upstream = upstream;
    this.#metadata = metadata;
    this.#rewrite = rewrite;
    this.#stream = new ResumingStream(upstream, PATH, metadata, this, affinity);
  }

  get watchCount(): number {
    return this.#entries.size;
  }

  /** `isContinued` is false if a caller has chosen `next`, so that the member must judge exactly that revision. */
  add(spec: WatchSpec, next: number, sink: WatchSink, isContinued: boolean): SourceWatch {
    const state = { id: undefined, isCreated: false, isOver: false, isLeaving: false, parts: [] };
    const entry: Entry = { spec, sink, next, isContinued, overlaps: false, ...state };
    this.#entries.add(entry);
    if (this.#stream.isOpen) this.#create(entry);
    return entry;
  }

  /**
   * Removes a watch, which then receives no more events. Returns false if no member can confirm that.
   * Otherwise, if `isConfirmed`, the member confirms through `onCanceled`.
   */
  remove(watch: SourceWatch, isConfirmed: boolean): boolean {
    const entry = watch as Entry;
    const { id } = entry;
    if (id === undefined) {
      this.#forget(entry);
      return false;
    }
    this.#send({ cancelRequest: { watchId: Number(id) } });
    entry.isLeaving = true;
    if (!isConfirmed) this.#forget(entry);
    return true;
  }

  #forget(entry: Entry): void {
    this.#entries.delete(entry);
    if (entry.id !== undefined) this.#byId.delete(entry.id);
    entry.id = undefined;
    const at = this.#creating.indexOf(entry);
    // Its confirmation is still to come, and must not be taken for another one's.
    if (at >= 0) this.#creating[at] = undefined;
  }

  /** Requests the revision up to which all watches are current. A member that is behind does not respond. */
  askProgress(): void {
    if (this.#stream.isOpen) this.#send({ progressRequest: {} });
    else this.#progressRequests++;
  }

  /** Requests a progress notification for each watch. */
  askProgressOfEach(): void {
    this.#spreadsProgress = true;
    this.askProgress();
  }

  pause(): void {
    this.#isPaused = true;
    this.#stream.pause();
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#held === undefined) this.#stream.resume();
  }

  close(): void {
    this.#forgetCheck();
    this.#stream.cancel();
  }

  #forgetCheck(): void {
    this.#stopChecking?.();
    this.#held = undefined;
    this.#isChecked = false;
  }

  #send(request: Partial<WatchRequest>): void {
    if (this.#stream.isOpen) this.#stream.send(WatchRequest.toBytes(request as WatchRequest));
  }

  /**
   * A member reports no progress while a watch starts at a future revision, which `next` is until the next write. So a
   * continued watch starts one revision earlier, and the events of that revision are dropped.
   */
  #create(entry: Entry, overlaps = entry.isContinued && entry.next > 1): void {
    this.#creating.push(entry);
    entry.overlaps = overlaps;
    // Progress notifications advance the revision at which an idle watch would resume.
    const createRequest = {
      ...entry.spec.request,
      startRevision: overlaps ? entry.next - 1 : entry.next,
      progressNotify: true,
      watchId: 0,
    };
    this.#send({ createRequest });
  }

  onOpen(): void {
    for (const entry of this.#entries) this.#create(entry);
    for (; this.#progressRequests > 0; this.#progressRequests--) this.askProgress();
  }

  onBreak(): void {
    this.#forgetCheck();
    if (!this.#isPaused) this.#stream.resume();
    this.#byId = new Map();
    this.#creating = [];
    for (const entry of [...this.#entries]) {
      entry.id = undefined;
      entry.parts = [];
      entry.sink.onInterrupted?.();
      if (entry.isOver || entry.isLeaving) this.#entries.delete(entry);
      if (!entry.isLeaving) continue;
      const confirmation = writeControl(this.header, watchIdField(0n), { canceled: true });
      entry.sink.onCanceled(new WatchMessage(confirmation, 0, confirmation.length));
    }
  }

  onPausedInput(bytes: number): void {
    this.#owner.onPausedInput?.(bytes);
  }

  onEnd(outcome: Outcome): void {
    this.#owner.onEnd(outcome);
  }

  onMessage(bytes: Uint8Array, start: number, end: number): void {
    let message: WatchMessage;
    try {
      const rewritten = this.#rewrite?.(bytes.subarray(start, end));
      message =
        rewritten === undefined
          ? new WatchMessage(bytes, start, end)
          : new WatchMessage(rewritten, 0, rewritten.length);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.close();
      const text = `malformed response from a member: ${error.message}`;
      this.#owner.onEnd({ code: Status.INTERNAL, message: text, untouched: false });
      return;
    }
    if (this.#held !== undefined) this.#held.push(message);
    else if (this.#isChecked || !message.created || message.canceled) this.#dispatch(message);
    else if (this.#owner.seen.isContinuedBy(message)) this.#accept([message]);
    else this.#checkHistory(message);
  }

  /** Holds the stream back from its first confirmation on, until the cluster has said whether it went back. */
  #checkHistory(confirmation: WatchMessage): void {
    const held = [confirmation];
    this.#held = held;
    this.#stream.pause();
    const key = (this.#creating[0] ?? [...this.#entries][0])?.spec.request.key ?? EMPTY_BYTES;
    const seen = this.#owner.seen.copy();
    this.#stopChecking = probeHistory(this.#upstream, this.#metadata, key, (position) => {
      if (seen.isOtherCluster(confirmation) || seen.isRefutedBy(position)) {
        this.close();
        this.#owner.onEnd(HISTORY_CHANGED);
        return;
      }
      this.#held = undefined;
      this.#accept(held);
      if (!this.#isPaused) this.#stream.resume();
    });
  }

  #accept(messages: readonly WatchMessage[]): void {
    this.#isChecked = true;
    // A sink may close the source.
    for (const message of messages) if (this.#stream.isOpen) this.#dispatch(message);
  }

  #dispatch(message: WatchMessage): void {
    if (this.#isChecked) this.#owner.seen.note(message);
    if (message.revision > 0) this.header = message.header;
    if (message.created) this.#onCreated(message);
    else if (message.watchId === -1n) this.#onProgress(message);
    else this.#onWatchMessage(this.#byId.get(message.watchId), message);
  }

  /** The response covers the watches whose creation the member has confirmed before it. */
  #onProgress(message: WatchMessage): void {
    // It does not cover a watch that is being created again.
    if (this.#creating.some((entry) => entry?.isCreated)) return;
    const entries = this.#spreadsProgress ? [...this.#byId.values()] : [];
    this.#spreadsProgress = false;
    for (const entry of entries) if (!entry.isOver && !entry.isLeaving) this.#onWatchMessage(entry, message);
    this.#owner.onProgress(message);
  }

  #onCreated(message: WatchMessage): void {
    const entry = this.#creating.shift();
    if (entry === undefined) {
      if (!message.canceled) this.#send({ cancelRequest: { watchId: Number(message.watchId) } });
      return;
    }
    if (message.canceled) this.#entries.delete(entry);
    else {
      entry.id = message.watchId;
      this.#byId.set(message.watchId, entry);
      if (entry.next === 0) entry.next = message.revision + 1;
    }
    const isFirst = !entry.isCreated;
    entry.isCreated = true;
    entry.isContinued = true;
    if (isFirst) entry.sink.onCreated(message);
    else if (message.canceled) entry.sink.onCanceled(message);
    else entry.sink.onResumed?.(message.revision);
  }

  #onWatchMessage(entry: Entry | undefined, message: WatchMessage): void {
    if (entry === undefined) return;
    if (message.isCompacted && entry.overlaps && !entry.isLeaving) return this.#createExactly(entry);
    if (message.canceled) {
      // The member keeps a watch that failed because of compaction until it is cancelled.
      if (entry.isLeaving || !message.isCompacted) this.#forget(entry);
      entry.isOver = true;
      entry.sink.onCanceled(message);
      return;
    }
    entry.parts.push(message);
    if (message.hasMore) return;
    const parts = entry.overlaps
      ? entry.parts.filter(({ events, lastRevision }) => events.length === 0 || lastRevision >= entry.next)
      : entry.parts;
    entry.parts = [];
    if (parts.length === 0) return;
    if (message.events.length > 0) entry.overlaps = false;
    entry.next = Math.max(entry.next, (message.lastRevision || message.revision) + 1);
    entry.sink.onMessages(parts);
  }

  /** Perhaps only the extra revision is compacted. `next` is then no future revision. */
  #createExactly(entry: Entry): void {
    this.#send({ cancelRequest: { watchId: Number(entry.id) } });
    this.#byId.delete(entry.id!);
    entry.id = undefined;
    entry.parts = [];
    this.#create(entry, false);
  }
}
