/**
 * Bounds the memory of all responses: those that clients have not read yet, and those that are being built. A response
 * that does not fit waits. While one does, clients that have stopped reading are disconnected.
 *
 * The size of a long response is unknown until it is finished, so it claims memory as it grows. Several of them could
 * fill the memory and wait for each other for ever. They therefore share only a quarter, and one at a time may use the
 * rest. The others start again when they outgrow the quarter.
 */
import type { Clock, Refusals } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import { type ServerCall, Status, type UnsentBytes } from '../../../rpc/transport/index.ts';
import { overloaded } from '../../server/index.ts';
import { FairQueue, type Waiting } from './fair-queue.ts';
import {
  BLOCKING_MS_MAX,
  COMMON_ROOM_SHARE,
  READ_WAIT_MS_MAX,
  ROOM_POLL_MS,
  SMALL_RESPONSE_BYTES,
  SMALL_UNSENT_BYTES,
  STARTED_BYTES_MAX,
} from './limits.ts';
import type { Share, Shares } from './shares.ts';

export interface ResponseBudgetParts {
  readonly clock: Clock;
  readonly shares: Shares;
  readonly refusals: Refusals;
  readonly unsent: UnsentBytes;
  readonly bytesMax: () => number;
  readonly requestBytesMax: () => number;
}

/** A call that waits until it can {@link ResponseBudget.claim} so many bytes. It has them when it runs. */
export interface Claimant extends Waiting {
  readonly bytes: number;
  readonly mayGrow?: boolean;
}

interface Claim {
  /** A whole number, so that the sums are exact. */
  readonly bytes: number;
  /** True if it counts against the common quarter. */
  readonly isCommon: boolean;
}

/** Responses that cannot wait may exceed the limit by this, such as that to a write which has grown since its estimate. */
export const BURST_FACTOR = 1.25;
const CLAIMS_KEPT_MIN = 64;

export class ResponseBudget {
  readonly #parts: ResponseBudgetParts;
  readonly #queue: FairQueue<Claimant>;
  /** A claim ends with its call at the latest. */
  readonly #claims = new Map<ServerCall, Claim>();
  #claimedBytes = 0;
  #commonBytes = 0;
  #sweepAt = CLAIMS_KEPT_MIN;
  /** The one call whose claim is not part of the common quarter although it grows. It waits outside the queue, and before it. */
  #largest: ServerCall | undefined;
  #largestWaits: { readonly claimant: Claimant; readonly since: number } | undefined;
  /** The first in the queue, while it does not fit. */
  #blocked: { readonly claimant: Claimant; readonly since: number } | undefined;
  #isScheduled = false;
  /** True if unsent bytes have stood in the way of a claim since the last poll began. */
  #isShort = false;

  constructor(parts: ResponseBudgetParts) {
    const { clock, shares, refusals, requestBytesMax: bytesMax } = parts;
    this.#parts = parts;
    this.#queue = new FairQueue({ clock, shares, refusals, reason: 'response-memory', bytesMax });
  }

  get bytesMax(): number {
    return this.#parts.bytesMax();
  }

  get waitingCount(): number {
    return this.#queue.count + (this.#largestWaits === undefined ? 0 : 1);
  }

  get usedBytes(): number {
    this.#sweep();
    return this.#parts.unsent.recount() + this.#claimedBytes;
  }

  isLargest(call: ServerCall): boolean {
    return call === this.#largest;
  }

  /** True if a finished response may be sent now. This ends the call's claim. */
  maySend(call: ServerCall, bytes: number): boolean {
    // No claim is larger than the limit, so a larger response would wait for ever.
    if (this.#claims.size > 0 && this.release(call) >= Math.min(bytes, this.bytesMax)) return true;
    const isAwaited = this.waitingCount > 0;
    if (!isAwaited && this.#parts.unsent.bound + this.#claimedBytes + bytes <= this.bytesMax) return true;
    return isSmall(call, bytes) || (!isAwaited && this.#fits(bytes));
  }

  /**
   * Raises the call's claim to `bytes`, unless it must {@link wait} for that. With `mayGrow` it may wait for more while it
   * has the claim.
   */
  claim(call: ServerCall, bytes: number, mayGrow = false): boolean {
    const before = this.#claims.get(call)?.bytes ?? 0;
    if (bytes <= before) return true;
    const mustYield = before === 0 ? this.waitingCount > 0 : this.#largestWaits !== undefined;
    return !mustYield && this.#take(call, bytes, mayGrow);
  }

  /** True if a claim of `bytes` would have to wait, or would take the last quarter, which others need to begin. */
  isShortFor(call: ServerCall, bytes: number): boolean {
    const more = bytes - (this.#claims.get(call)?.bytes ?? 0);
    if (bytes > this.bytesMax * (1 - COMMON_ROOM_SHARE)) return true;
    if (more <= 0) return false;
    if (this.waitingCount > 0 || !this.#fits(more, 1 - COMMON_ROOM_SHARE)) return true;
    return this.#largest !== undefined && this.#largest !== call && !this.#fitsCommon(more);
  }

  /** Lowers the claim of a response that has moved to a file. */
  lower(call: ServerCall, bytes: number): void {
    const claim = this.#claims.get(call);
    if (claim === undefined || bytes >= claim.bytes) return;
    this.#remove(call);
    const isNoLongerLargest = call === this.#largest && this.#fitsCommon(bytes);
    if (isNoLongerLargest) this.#largest = undefined;
    this.#set(call, { bytes: Math.ceil(bytes), isCommon: claim.isCommon || isNoLongerLargest });
  }

  /** Ends the call's claim, and returns its size. */
  release(call: ServerCall): number {
    if (this.#largest === call) this.#largest = undefined;
    return this.#remove(call);
  }

  #remove(call: ServerCall): number {
    const claim = this.#claims.get(call);
    if (claim === undefined) return 0;
    this.#claims.delete(call);
    this.#claimedBytes -= claim.bytes;
    if (claim.isCommon) this.#commonBytes -= claim.bytes;
    assert(
      this.#commonBytes >= 0 && this.#commonBytes <= this.#claimedBytes,
      'the common bytes are part of the claims',
    );
    assert(this.#claims.size > 0 || this.#claimedBytes === 0, 'without claims no bytes are claimed');
    return claim.bytes;
  }

  wait(share: Share, claimant: Claimant): void {
    if (claimant.call !== this.#largest) this.#queue.add(share, claimant);
    else this.#largestWaits = { claimant, since: this.#parts.clock.now() };
    this.#schedule(false);
  }

  /** True if a response that cannot wait may be sent. */
  hasRoomFor(bytes: number): boolean {
    return this.#fits(bytes, BURST_FACTOR);
  }

  /** Ends the claim of a write that was applied. If its response cannot be held, ends the call and returns false. */
  endWrite(call: ServerCall, bytes: number): boolean {
    if (this.#claims.size > 0 && this.release(call) >= bytes) return true;
    if (bytes <= SMALL_RESPONSE_BYTES || this.hasRoomFor(bytes)) return true;
    const error = 'etcdserver: the request was applied, but there is no memory for its response';
    this.#parts.refusals.note('response-memory', 'dropped a response', { error });
    call.finish(Status.UNKNOWN, error);
    return false;
  }

  #take(call: ServerCall, wanted: number, mayGrow = false): boolean {
    // The memory may have shrunk since a waiting call asked for its share.
    const bytes = Math.min(wanted, this.bytesMax);
    const more = bytes - (this.#claims.get(call)?.bytes ?? 0);
    if (this.#claims.size >= this.#sweepAt) this.#sweep();
    if (!this.#fits(more)) return false;
    if (mayGrow && call !== this.#largest && !this.#fitsCommon(more)) {
      this.#isShort ||= (this.#largest?.bufferedBytes ?? 0) > 0;
      if (this.#largest !== undefined) return false;
      this.#largest = call;
    }
    this.#remove(call);
    this.#set(call, { bytes: Math.ceil(bytes), isCommon: mayGrow && call !== this.#largest });
    return true;
  }

  #set(call: ServerCall, claim: Claim): void {
    assert(!claim.isCommon || call !== this.#largest, 'the largest response is outside the common quarter');
    this.#claims.set(call, claim);
    this.#claimedBytes += claim.bytes;
    if (claim.isCommon) this.#commonBytes += claim.bytes;
  }

  #fits(bytes: number, factor = 1): boolean {
    const bytesMax = this.bytesMax * factor - bytes;
    if (this.#parts.unsent.bound + this.#claimedBytes <= bytesMax || this.usedBytes <= bytesMax) return true;
    this.#isShort = true;
    return false;
  }

  #fitsCommon(bytes: number): boolean {
    const bytesMax = this.bytesMax * COMMON_ROOM_SHARE - bytes;
    if (this.#commonBytes > bytesMax) this.#sweep();
    return this.#commonBytes <= bytesMax;
  }

  #sweep(): void {
    for (const call of this.#claims.keys()) if (call.finished) this.release(call);
    this.#sweepAt = Math.max(CLAIMS_KEPT_MIN, 2 * this.#claims.size);
  }

  #schedule(isUrgent: boolean): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    if (isUrgent) this.#parts.clock.defer(this.#poll);
    else this.#parts.clock.setTimer(ROOM_POLL_MS, this.#poll);
  }

  readonly #poll = (): void => {
    const { clock, unsent } = this.#parts;
    this.#isShort = false;
    const startedBytes = this.#resumeLargest() ? this.#serve() : 0;
    if (this.#isShort) unsent.evictStalled(clock.now());
    this.#isScheduled = false;
    if (this.waitingCount > 0) this.#schedule(startedBytes > 0);
  };

  /** Returns the bytes of the responses that it has started. */
  #serve(): number {
    const now = this.#parts.clock.now();
    let startedBytes = 0;
    let blocked: Claimant | undefined;
    const mayRun = (claimant: Claimant): boolean => {
      if (startedBytes >= STARTED_BYTES_MAX) return false;
      const isTaken = this.#take(claimant.call, claimant.bytes, claimant.mayGrow);
      if (isTaken) startedBytes += claimant.bytes;
      else blocked ??= claimant;
      return isTaken;
    };
    this.#queue.serve(mayRun, this.#blocked !== undefined && now - this.#blocked.since > BLOCKING_MS_MAX);
    if (blocked !== this.#blocked?.claimant) this.#blocked = blocked && { claimant: blocked, since: now };
    return startedBytes;
  }

  /** Returns false if the largest response must wait on. */
  #resumeLargest(): boolean {
    if (this.#largestWaits === undefined) return true;
    const { claimant, since } = this.#largestWaits;
    const { call, bytes, requestBytes } = claimant;
    if (!call.finished && requestBytes !== undefined && this.#parts.clock.now() - since > READ_WAIT_MS_MAX) {
      const { code, message } = overloaded(this.#parts.refusals, 'response-memory');
      call.finish(code, message);
    }
    if (!call.finished && !this.#take(call, bytes)) return false;
    this.#largestWaits = undefined;
    if (!call.finished) claimant.run();
    return this.#largestWaits === undefined;
  }
}

function isSmall(call: ServerCall, bytes: number): boolean {
  return bytes <= SMALL_RESPONSE_BYTES && (call.source?.unsentBytes ?? 0) <= SMALL_UNSENT_BYTES;
}
