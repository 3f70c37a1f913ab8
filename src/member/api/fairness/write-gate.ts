/**
 * Write admission control. It limits the cost of the writes between their proposal and their response, because each new
 * write waits for all of them. The limit is wide while the clients are alike, and narrow while a light client is active
 * at the same time as heavy ones.
 */
import type { Clock, Phase, Refusals } from '../../../base/platform/index.ts';
import { assert, discardPieces, heldBytesOfPieces, type Piece } from '../../../base/stdx/index.ts';
import type { ServerCall } from '../../../rpc/transport/index.ts';
import type { Waiter } from '../../server/index.ts';
import { FairQueue, type Waiting } from './fair-queue.ts';
import {
  LIGHT_LOAD_FACTOR,
  LIGHT_WRITE_LOAD_MAX,
  PROTECTED_LATENCY_SHARE,
  PROTECTED_WRITE_LOAD_MIN,
  SLOW_WRITE_LATENCY_MS_MAX,
  UNLOADED_LATENCY_FACTOR,
  WRITE_LATENCY_MS_MAX,
  WRITE_LOAD_MAX,
  WRITTEN_BYTES_PER_COST,
} from './limits.ts';
import type { ResponseBudget } from './response-budget.ts';
import type { Share, Shares } from './shares.ts';

/** What admission control knows of Raft. A standby has no term. */
export interface LeaderView {
  readonly hasLeader: boolean;
  readonly term?: number;
  readonly requestTimeoutMs?: number;
}

export interface WriteGateParts {
  readonly clock: Clock;
  readonly shares: Shares;
  readonly refusals: Refusals;
  readonly responses: ResponseBudget;
  /** The most bytes of requests that may wait, if that is above the minimum. Half as many may be in progress. */
  readonly requestBytesMax: () => number;
  /** The limit of the waiting writes, at most and now. */
  readonly waitingBytesMax: () => number;
  readonly waitingBytesNow: () => number;
  readonly member: LeaderView;
}

/** A write that has been admitted. */
class Passed implements Waiter {
  readonly #gate: WriteGate;
  readonly call: ServerCall;
  readonly share: Share;
  readonly cost: number;
  readonly term: number | undefined;

  constructor(gate: WriteGate, call: ServerCall, share: Share, cost: number, term: number | undefined) {
    this.#gate = gate;
    this.call = call;
    this.share = share;
    this.cost = cost;
    this.term = term;
  }

  get finished(): boolean {
    return this.call.finished;
  }

  enter(phase: Phase, detail?: unknown): void {
    this.call.enter?.(phase, detail);
  }

  reply(message: Uint8Array, start: number, end: number): void {
    if (this.#gate.leave(this, end - start)) this.call.reply(message, start, end);
  }

  replyPieces(pieces: readonly Piece[]): void {
    if (this.#gate.leave(this, heldBytesOfPieces(pieces))) this.call.replyPieces(pieces);
    else discardPieces(pieces);
  }

  finish(code: number, message: string): void {
    this.#gate.leave(this, 0);
    this.call.finish(code, message);
  }
}

export class WriteGate {
  readonly #parts: WriteGateParts;
  readonly #queue: FairQueue;
  /** The wide limit, which shrinks while writes are slow, and the narrow one. */
  #wide: number;
  #narrow = PROTECTED_WRITE_LOAD_MIN;
  /** The load counts the writes that have passed since the leader of this term is known. */
  #term: number | undefined;
  #load = 0;
  #passedCount = 0;
  /** The one write whose latency is being measured, and when it passed. */
  #timed: Passed | undefined;
  #timedAt = 0;
  /** True if that write had little load before it, and the latency of the last one that had. */
  #isTimedUnloaded = false;
  #unloadedMs = 0;
  #isScheduled = false;
  #waitsForLeader = false;

  constructor(parts: WriteGateParts) {
    const { clock, shares, refusals } = parts;
    this.#parts = parts;
    this.#term = parts.member.term;
    this.#wide = this.#loadMax;
    this.#queue = new FairQueue({
      clock,
      shares,
      refusals,
      reason: 'write-queue',
      bytesMax: parts.waitingBytesMax,
      bytesNow: parts.waitingBytesNow,
      onCheck: () => {
        this.#noteTerm();
        if (this.#waitsForLeader) this.#schedule();
      },
      lateReason: () => (parts.member.hasLeader ? 'write-queue' : 'no-leader'),
    });
  }

  get #loadMax(): number {
    return Math.min(WRITE_LOAD_MAX, this.#parts.requestBytesMax() / 2 / WRITTEN_BYTES_PER_COST);
  }

  get waitingCount(): number {
    return this.#queue.count;
  }

  /** The writes that wait here or for the cluster. */
  get count(): number {
    return this.#queue.count + this.#passedCount;
  }

  /** Counts a write, and returns whether it may {@link pass} now. Otherwise it must {@link wait}. */
  admits(share: Share, cost: number): boolean {
    this.#noteTerm();
    const isLight = this.#parts.shares.noteRequest(share);
    if (this.#queue.count === 0 && this.#hasRoom()) return true;
    if (this.#load >= this.#loadMax * LIGHT_LOAD_FACTOR) return false;
    return isLight && share.writeLoad + cost <= LIGHT_WRITE_LOAD_MAX && !this.#queue.has(share);
  }

  /** Returns the waiter for the proposal. */
  pass(call: ServerCall, share: Share, cost: number): Waiter {
    assert(Number.isInteger(cost), 'a cost is a whole number, so that the load returns to zero');
    const passed = new Passed(this, call, share, cost, this.#term);
    this.#load += cost;
    this.#passedCount++;
    share.writeLoad += cost;
    this.#parts.shares.charge(share, cost);
    if (this.#timed === undefined && this.#load >= PROTECTED_WRITE_LOAD_MIN) {
      this.#timed = passed;
      this.#timedAt = this.#parts.clock.now();
      this.#isTimedUnloaded = this.#load - cost < PROTECTED_WRITE_LOAD_MIN;
    }
    return passed;
  }

  /** Runs the write when it is its turn. It must then {@link pass}. */
  wait(share: Share, write: Waiting): void {
    this.#queue.add(share, write);
  }

  /** Ends a write. Returns false if its response had to be dropped for lack of memory. */
  leave(passed: Passed, responseBytes: number): boolean {
    const { call, share, cost } = passed;
    if (passed.term === this.#term) this.#load -= cost;
    this.#passedCount--;
    share.writeLoad -= cost;
    assert(this.#load >= 0 && share.writeLoad >= 0, 'a write leaves the gate once');
    if (passed === this.#timed) this.#noteLatency(this.#parts.clock.now() - this.#timedAt);
    this.#schedule();
    return this.#parts.responses.endWrite(call, responseBytes);
  }

  /** Proposals that were lost with the old leader only end when they time out, and must not block new writes until then. */
  #noteTerm(): void {
    const { member } = this.#parts;
    if (member.term === this.#term || !member.hasLeader) return;
    this.#term = member.term;
    this.#load = 0;
    this.#timed = undefined;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#queue.count === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    this.#parts.clock.defer(this.#serve);
  }

  #noteLatency(ms: number): void {
    this.#timed = undefined;
    if (this.#isTimedUnloaded) this.#unloadedMs = ms;
    const slowMs = Math.min(SLOW_WRITE_LATENCY_MS_MAX, this.#unloadedMs * UNLOADED_LATENCY_FACTOR);
    const wide = ms > Math.max(WRITE_LATENCY_MS_MAX, slowMs) ? this.#wide / 2 : this.#wide * 1.25;
    this.#wide = Math.min(this.#loadMax, Math.max(PROTECTED_WRITE_LOAD_MIN, wide));
    const narrow = Math.min(ms * 1000 * PROTECTED_LATENCY_SHARE, 2 * this.#narrow, this.#wide);
    this.#narrow = Math.max(PROTECTED_WRITE_LOAD_MIN, narrow);
  }

  readonly #hasRoom = (): boolean =>
    this.#load < (this.#parts.shares.isProtecting ? this.#narrow : this.#wide);

  readonly #serve = (): void => {
    this.#isScheduled = false;
    // The capacity that timeouts free is of no use without a leader, and the error of the queue makes clients try
    // another member.
    this.#waitsForLeader = !this.#parts.member.hasLeader;
    if (!this.#waitsForLeader) this.#queue.serve(this.#hasRoom);
  };
}
