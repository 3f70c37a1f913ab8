/**
 * A watch as its caller sees it. It starts on the caller's own stream, so that a member decides the creation
 * response. Once it is up to date, it may share a watch with callers that watch the same.
 */
import { Status } from '../../../../base/stdx/index.ts';
import { cancelReasonOf, NEEDS_LOGIN, type SeenHistory } from '../../../client/index.ts';
import type { Outcome } from '../upstream.ts';
import { type WatchMessage, watchIdField, writeControl } from './watch-message.ts';
import type { SourceWatch, WatchSink } from './watch-source.ts';
import type { WatchSpec } from './watch-spec.ts';

/** The stream that the watch was asked for on. */
export interface WatchOwner {
  readonly seen: SeenHistory;
  /**
   * Assigns a new watch its id. Returns undefined if it was rejected, in which case the caller has the error.
   */
  admit(watch: ClientWatch, message: WatchMessage): bigint | undefined;
  /** The caller has been sent the response to its request for this watch. */
  onAnswered(watch: ClientWatch): void;
  /** The watch is up to date, and could be shared. */
  offer(watch: ClientWatch): void;
  /** Takes that offer back. */
  withdraw(watch: ClientWatch): void;
  /** The member need not watch this for the stream any more. */
  release(own: SourceWatch): void;
  /** Ends the watch. One that failed because of compaction keeps its id until it is cancelled. */
  end(watch: ClientWatch, keepsId: boolean): void;
  send(message: Uint8Array): void;
  /** Sends the events of the message from a revision on. */
  sendEvents(message: WatchMessage, idField: Uint8Array, from: number): void;
  /** Makes a caller that needs it open its stream again, and returns true if it has. */
  restart(): boolean;
  /** Called when the stream fails permanently. */
  onEnd(outcome: Outcome): void;
}

/** A watch at a member that serves several callers. */
export interface SharedPlace {
  /** The header of the last message. */
  readonly header: Uint8Array;
  leave(watch: ClientWatch): void;
}

export class ClientWatch implements WatchSink {
  readonly spec: WatchSpec;
  /** As the caller has asked; 0 for any. */
  readonly requestedId: bigint;
  readonly #stream: WatchOwner;
  readonly #wantsProgress: boolean;
  #id: bigint | undefined;
  /** The header of the last message, if that was a progress notification that the caller has not asked for. */
  #unsentProgress: Uint8Array | undefined;
  #idField: Uint8Array = new Uint8Array(0);
  /** On the stream's own source, or on a shared one; on neither while its caller reads too slowly. */
  own: SourceWatch | undefined;
  shared: SharedPlace | undefined;
  /** The first revision that the caller has not been given. */
  next = 0;
  /** It was cancelled, or the member has ended it. */
  isOver = false;

  constructor(stream: WatchOwner, spec: WatchSpec, requestedId: bigint, wantsProgress: boolean) {
    this.#stream = stream;
    this.spec = spec;
    this.requestedId = requestedId;
    this.#wantsProgress = wantsProgress;
  }

  get id(): bigint | undefined {
    return this.#id;
  }

  onCreated(message: WatchMessage): void {
    this.next = this.own?.next ?? this.next;
    if (this.#id !== undefined) {
      // The watch is resuming after a pause.
      if (message.canceled) this.onCanceled(message);
      else this.#offer(message.revision);
      return;
    }
    const id = this.#stream.admit(this, message);
    if (id !== undefined) {
      this.#id = id;
      this.#idField = watchIdField(id);
      this.#stream.send(message.withId(this.#idField));
    }
    this.#stream.onAnswered(this);
    if (!this.isOver) this.#offer(message.revision);
  }

  /** It must not join a shared watch before its own source knows that the history is still the same. */
  onInterrupted(): void {
    this.#stream.withdraw(this);
  }

  onResumed(revision: number): void {
    this.#offer(revision);
  }

  /** A watch can be shared if it has no past events pending and does not start at a future revision. */
  #offer(revision: number): void {
    if (this.next === revision + 1) this.#stream.offer(this);
  }

  onMessages(messages: readonly WatchMessage[]): void {
    for (const message of messages) this.#pass(message);
    this.next = this.own?.next ?? this.next;
    if (!this.isOver) this.#stream.offer(this);
  }

  /**
   * Delivers messages from a shared watch that continues at `next`, skipping those that the caller already
   * has.
   */
  take(messages: readonly WatchMessage[], next: number): void {
    for (const message of messages) {
      this.#stream.seen.note(message);
      const last = message.events.length > 0 ? message.lastRevision : message.revision + 1;
      if (last >= this.next) this.#pass(message);
    }
    this.next = Math.max(this.next, next);
  }

  #pass(message: WatchMessage): void {
    this.#unsentProgress =
      message.events.length === 0 && !this.#wantsProgress ? message.progressHeader : undefined;
    if (message.events.length > 0) this.#stream.sendEvents(message, this.#idField, this.next);
    else if (this.#wantsProgress) this.#stream.send(message.withId(this.#idField));
  }

  onCanceled(message: WatchMessage): void {
    const refusal = message.created ? cancelReasonOf(message.reason) : 'OTHER';
    if (NEEDS_LOGIN.has(refusal)) {
      // With its new token the caller opens another stream.
      this.fail({ code: Status.UNAVAILABLE, message: message.reason, untouched: false });
      return;
    }
    if (refusal === 'PERMISSION_DENIED' && this.#stream.restart()) return;
    this.isOver = true;
    // If the member rejects an existing watch, the caller sees a cancellation.
    const { reason } = message;
    const response = message.created
      ? writeControl(message.header, this.#idField, { canceled: true, reason })
      : message.withId(this.#idField);
    this.#stream.send(response);
    this.#stream.end(this, message.isCompacted);
  }

  /** Tells the caller where it can resume, because its last event may have been compacted. */
  sendProgress(): void {
    if (!this.isOver && this.#unsentProgress !== undefined)
      this.#stream.send(writeControl(this.#unsentProgress, this.#idField, {}));
  }

  /** Everything from `next` on comes from the shared watch. */
  join(shared: SharedPlace): void {
    if (this.own !== undefined) this.#stream.release(this.own);
    this.own = undefined;
    this.shared = shared;
  }

  /** No member watches this any more. */
  fail(outcome: Outcome): void {
    this.#stream.onEnd(outcome);
  }

  /** Confirms the caller's cancellation when no member will. */
  confirmEnd(header: Uint8Array): void {
    this.isOver = true;
    this.#stream.send(writeControl(header, this.#idField, { canceled: true }));
    this.#stream.end(this, false);
  }
}
