/**
 * A stream to a member that reopens on another member when it breaks. Its owner then resends its requests.
 * Once established, it survives any outage, unless its callers require a leader (`hasleader`).
 */

import { Status } from '../../../../base/stdx/index.ts';
import type { ClientStream, Metadata } from '../../../../rpc/transport/index.ts';
import type { Link } from '../../../client/index.ts';
import { demandsLeader } from '../caller-metadata.ts';
import { WAIT_MS } from '../limits.ts';
import type { GiveUp, Outcome, Upstream } from '../upstream.ts';

export interface ResumingStreamOwner {
  /** Called each time the stream opens or reopens, before anything is sent on it. */
  onOpen(): void;
  onMessage(message: Uint8Array, start: number, end: number): void;
  /** Called when the stream is lost. It will be reopened. */
  onBreak(): void;
  /** Called when the stream fails permanently. Nothing is called afterwards. */
  onEnd(outcome: Outcome): void;
  /** Receives the size of the input that a pause has left undelivered. */
  onPausedInput?(bytes: number): void;
}

/** Streams that share this object prefer the member of the last one that was opened. */
export interface Affinity {
  link: Link | undefined;
}

export class ResumingStream {
  readonly #upstream: Upstream;
  readonly #path: string;
  readonly #metadata: Metadata;
  readonly #owner: ResumingStreamOwner;
  readonly #affinity: Affinity | undefined;
  #wire: ClientStream | undefined;
  #giveUp: GiveUp | undefined;
  #isPaused = false;
  #hasStood = false;
  #hasEnded = false;
  #failures = 0;
  #failingSince: number;

  constructor(
    upstream: Upstream,
    path: string,
    metadata: Metadata,
    owner: ResumingStreamOwner,
    affinity?: Affinity,
  ) {
    this.#affinity = affinity;
    this.#upstream = upstream;
    this.#path = path;
    this.#metadata = metadata;
    this.#owner = owner;
    this.#failingSince = upstream.clock.now();
    // Deferred, so that the owner has the object before any callback.
    upstream.clock.defer(() => this.#open());
  }

  get isOpen(): boolean {
    return this.#wire !== undefined;
  }

  /** To be called while it is open; the bytes are copied. */
  send(message: Uint8Array): void {
    this.#wire?.send(message, 0, message.length);
  }

  /** Holds the member back. */
  pause(): void {
    this.#isPaused = true;
    this.#wire?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#wire?.resume();
  }

  cancel(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#giveUp?.();
    this.#wire?.cancel();
    this.#wire = undefined;
    this.#owner.onPausedInput?.(0);
  }

  #open(): void {
    if (this.#hasEnded) return;
    this.#giveUp = this.#upstream.reach((picked) => {
      const link = this.#preferredTo(picked);
      const connection = link?.connection;
      if (link === undefined || connection === undefined) {
        this.#onFailure(this.#upstream.unreachable, undefined);
        return;
      }
      const wire = connection.stream(this.#path, this.#metadata);
      this.#wire = wire;
      wire.onMessage = (message, start, end) => {
        if (this.#wire !== wire) return;
        this.#hasStood = true;
        this.#failures = 0;
        this.#owner.onMessage(message, start, end);
      };
      wire.onStatus = (code, message) => {
        if (this.#wire !== wire) return;
        this.#wire = undefined;
        if (this.#failures === 0) this.#failingSince = this.#upstream.clock.now();
        this.#owner.onPausedInput?.(0);
        this.#owner.onBreak();
        this.#onFailure({ code, message, untouched: wire.untouched }, link);
      };
      wire.onPausedInput = (bytes) => {
        if (this.#wire === wire) this.#owner.onPausedInput?.(bytes);
      };
      if (this.#isPaused) wire.pause();
      this.#owner.onOpen();
    });
  }

  #preferredTo(picked: Link | undefined): Link | undefined {
    const affinity = this.#affinity;
    if (affinity === undefined) return picked;
    const { link } = affinity;
    const isFit = link?.isConnected === true && link.restsUntil <= this.#upstream.clock.now();
    // After one failure the member may still be the best choice, as when it has ended the stream on purpose.
    if (!isFit || this.#failures > 1) affinity.link = picked;
    return affinity.link;
  }

  #onFailure(outcome: Outcome, link: Link | undefined): void {
    if (this.#hasEnded) return;
    this.#failures++;
    if (!this.#isTemporary(outcome, link) || !this.#mayWait()) {
      this.#hasEnded = true;
      this.#owner.onEnd(outcome);
      return;
    }
    const timer = this.#upstream.clock.setTimer(this.#upstream.pauseMs(this.#failures), () => this.#open());
    this.#giveUp = () => timer.cancel();
  }

  /** A member that is stopping ends its streams with OK or CANCELLED. */
  #isTemporary(outcome: Outcome, link: Link | undefined): boolean {
    if (this.#upstream.isClosed) return false;
    if (outcome.code === Status.OK || outcome.code === Status.CANCELLED) return true;
    return this.#upstream.mayRetry(outcome, true, link);
  }

  #mayWait(): boolean {
    if (this.#hasStood && !demandsLeader(this.#metadata)) return true;
    return this.#upstream.clock.now() - this.#failingSince < WAIT_MS;
  }
}
