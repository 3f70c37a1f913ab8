/** A read that takes several event-loop iterations, and claims memory as its response grows. */
import type { ServerCall } from '../../../transport/index.js';
import { Reason, type Refusal } from '../../../wire/index.js';
import type { LongRead } from '../../fairness/read-queue.js';
import type { Share } from '../../fairness/shares.js';
import { authRevisionOf, type ReadContext, refuse } from '../context.js';

export interface Reading {
  readonly call: ServerCall;
  readonly share: Share;
  readonly requestBytes: number;
}

export abstract class SlicedRead implements LongRead {
  readonly share: Share;
  protected readonly context: ReadContext;
  readonly call: ServerCall;
  readonly #requestBytes: number;
  readonly #authRevision: number;
  protected readonly restart: () => void;

  /** The caller's permissions must have been checked. `restart` begins the read anew, and must not refer to this object. */
  constructor(context: ReadContext, { call, share, requestBytes }: Reading, restart: () => void) {
    this.restart = restart;
    this.context = context;
    this.call = call;
    this.share = share;
    this.#requestBytes = requestBytes;
    this.#authRevision = authRevisionOf(context);
  }

  /** The memory that it holds. */
  protected abstract readonly heldBytes: number;

  /** Runs a slice. Returns false if that was the last. */
  protected abstract advance(): boolean;

  step(): boolean {
    const { call, context } = this;
    if (call.finished) return false;
    if (authRevisionOf(context) !== this.#authRevision) return this.onAuthChanged();
    if (!this.advance()) return false;
    if (context.traffic.room.claim(call, this.heldBytes, true)) return true;
    this.#waitForMemory();
    return false;
  }

  #waitForMemory(): void {
    const { call, share, heldBytes } = this;
    const { room, reads, rangeBytesMax } = this.context.traffic;
    const waiting = { call, requestBytes: this.#requestBytes, mayGrow: true };
    if (room.isLargest(call))
      return room.wait(share, { ...waiting, bytes: heldBytes, run: () => reads.add(this) });
    room.release(call);
    room.wait(share, { ...waiting, bytes: Math.min(2 * heldBytes, rangeBytesMax), run: this.restart });
  }

  /** Runs all remaining slices now, so that continuous compactions cannot keep the read from finishing. */
  finishAtOnce(): false {
    while (this.advance()) {
      if (!this.context.traffic.room.claim(this.call, this.heldBytes))
        return this.refuse(Reason.TOO_MANY_REQUESTS);
    }
    return false;
  }

  protected onAuthChanged(): false {
    return this.refuse(Reason.AUTH_OLD_REVISION);
  }

  protected refuse(refusal: Refusal): false {
    this.context.traffic.room.release(this.call);
    refuse(this.call, refusal);
    return false;
  }
}
