/**
 * Budgets the reads in each event-loop iteration, so that a put, a heartbeat or a watch never waits more than a few
 * milliseconds for them. Reads are served as they arrive until the budget is spent, and further ones wait for the next
 * iteration. A long read continues with one slice per iteration.
 */
import type { Clock, Refusals } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { ServerCall } from '../../../rpc/transport/index.ts';
import { FairQueue } from './fair-queue.ts';
import {
  CHEAP_READ_COST,
  CHEAP_READ_WEIGHT,
  COUNTED_TURN_COST_MIN,
  LIGHT_TURN_COST_MAX,
  PROTECTED_TURN_COST_MAX,
  SLICES_IN_A_ROW,
  TURN_COST_MAX,
  URGENT_TURN_COST_MAX,
} from './limits.ts';
import type { ResponseBudget } from './response-budget.ts';
import { leadOf, type Share, type Shares } from './shares.ts';

/** The rest of a long read. */
export interface LongRead {
  readonly call: ServerCall;
  readonly share: Share;
  /** Runs a slice. Returns false when the read is finished or will reschedule itself. */
  step(): boolean;
}

/** How long a long read has waited for other requests between its slices. It is the detail of the phase `slices`. */
export interface SliceWaits {
  ms: number;
  /** Undefined during a slice, and after the last. */
  since: number | undefined;
}

interface QueuedRead {
  readonly read: LongRead;
  readonly waits: SliceWaits;
  /** The queue's count of work when the read began to wait. */
  workSeen: number;
}

export interface ReadQueueParts {
  readonly clock: Clock;
  readonly shares: Shares;
  readonly refusals: Refusals;
  readonly responses: Pick<ResponseBudget, 'waitingCount' | 'isLargest'>;
  readonly requestBytesMax: () => number;
}

export class ReadQueue {
  readonly #clock: Clock;
  readonly #shares: Shares;
  readonly #responses: ReadQueueParts['responses'];
  /** The cost spent in this iteration. */
  #cost = 0;
  #isScheduled = false;
  /** Reads of single keys have a queue of their own, so that a client's ranges do not delay them. */
  readonly #keys: FairQueue;
  readonly #ranges: FairQueue;
  readonly #long: QueuedRead[] = [];
  /** The long read that has the slices now, and how many it has had. */
  #running: QueuedRead | undefined;
  #slices = 0;
  #steps = 0;

  constructor({ clock, shares, refusals, responses, requestBytesMax }: ReadQueueParts) {
    this.#responses = responses;
    this.#clock = clock;
    this.#shares = shares;
    const options = {
      clock,
      shares,
      refusals,
      reason: 'read-queue' as const,
      bytesMax: () => requestBytesMax() / 2,
    };
    this.#keys = new FairQueue(options);
    this.#ranges = new FairQueue(options);
  }

  get waitingCount(): number {
    return this.#keys.count + this.#ranges.count;
  }

  /** Counts a read, and returns whether it may run now. Otherwise it must be postponed. */
  admits(share: Share, isOneKey: boolean): boolean {
    const isLight = this.#shares.noteRequest(share);
    const queue = isOneKey ? this.#keys : this.#ranges;
    if (queue.count === 0 && this.#cost < this.#costMax) return true;
    return isLight && this.#cost < LIGHT_TURN_COST_MAX && !queue.has(share);
  }

  /** Charges work to the client and to this iteration's budget. */
  spend(share: Share, cost: number): void {
    this.#steps++;
    this.#shares.charge(share, cost);
    this.#cost += cost < CHEAP_READ_COST && !this.#shares.isProtecting ? cost * CHEAP_READ_WEIGHT : cost;
    if (this.#cost >= COUNTED_TURN_COST_MIN) this.#schedule();
  }

  /** Calls `run` in a later event-loop iteration. */
  postpone(call: ServerCall, share: Share, requestBytes: number, isOneKey: boolean, run: () => void): void {
    (isOneKey ? this.#keys : this.#ranges).add(share, { call, requestBytes, run });
    this.#schedule();
  }

  /** Calls `run` for the next part of a response stream, in a later event-loop iteration. */
  continueLater(call: ServerCall, share: Share, run: () => void): void {
    this.#clock.defer(() => {
      if (this.#cost < this.#costMax && this.#ranges.count === 0) return run();
      this.#ranges.add(share, { call, requestBytes: undefined, run });
      this.#schedule();
    });
  }

  add(read: LongRead): void {
    const waits = { ms: 0, since: this.#clock.now() };
    read.call.enter?.('slices', waits);
    this.#long.push({ read, waits, workSeen: this.#work });
    this.#schedule();
  }

  /** Grows with each request, read and slice. */
  get #work(): number {
    return this.#steps + this.#shares.requestCount;
  }

  get #costMax(): number {
    return this.#shares.isProtecting ? PROTECTED_TURN_COST_MAX : TURN_COST_MAX;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#turn);
  }

  readonly #turn = (): void => {
    this.#isScheduled = false;
    this.#cost = 0;
    this.#keys.serve(() => this.#cost < this.#costMax);
    const keysCost = this.#cost;
    this.#ranges.serve(() => this.#cost - keysCost < this.#costMax);
    // A long read frees its memory only when it is finished, so it hurries while others wait for that.
    for (let cost = this.#slice(); this.#responses.waitingCount > 0 && cost < URGENT_TURN_COST_MAX;)
      cost += this.#slice();
    if (this.waitingCount > 0 || this.#running !== undefined || this.#long.length > 0) this.#schedule();
  };

  /** Long reads run one at a time, so that few hold memory. A very long one occasionally lets others pass. Returns the cost. */
  #slice(): number {
    const queued = this.#running ?? this.#takeNext();
    if (queued === undefined) return Number.POSITIVE_INFINITY;
    const { read, waits } = queued;
    const began = this.#clock.now();
    assert(waits.since !== undefined, 'a long read that has ended gets no further slice');
    if (this.#work !== queued.workSeen) waits.ms += began - waits.since;
    this.#steps++;
    waits.since = undefined;
    const goesOn = read.step();
    const ended = this.#clock.now();
    if (goesOn) waits.since = ended;
    queued.workSeen = this.#work;
    const cost = 1 + (ended - began) * 1000;
    this.#shares.charge(read.share, cost);
    this.#running = goesOn && ++this.#slices < SLICES_IN_A_ROW ? queued : undefined;
    if (goesOn && this.#running === undefined) this.#long.push(queued);
    return cost;
  }

  /** Takes the read that others wait for, or else the oldest one of the client that has used least. */
  #takeNext(): QueuedRead | undefined {
    const long = this.#long;
    let best =
      this.#responses.waitingCount > 0
        ? long.findIndex(({ read }) => this.#responses.isLargest(read.call))
        : -1;
    if (best < 0)
      best = long.reduce(
        (least, { read }, at) => (leadOf(read.share, long[least]!.read.share) < 0 ? at : least),
        0,
      );
    this.#slices = 0;
    return long.splice(best, 1)[0];
  }
}
