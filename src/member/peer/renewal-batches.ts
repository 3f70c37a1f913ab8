/**
 * Joins the lease renewals of all clients into batches.
 *
 * A batch never waits for the response to an earlier one, which may hang. Instead, the pause between batches grows with
 * the number in flight, so a distant or frozen leader gets larger batches and not ever more of them.
 */
import type { Clock, Timer } from '../../base/platform/index.ts';
import { type LeaseForwarder, NOT_RENEWED } from '../server/index.ts';
import { BATCH_PAUSE_MS, BATCH_PAUSE_MS_MAX, RENEWALS_PER_BATCH_MAX } from './limits.ts';

type Renew = LeaseForwarder['renew'];

interface Renewal {
  readonly ids: readonly bigint[];
  readonly done: Parameters<Renew>[2];
}

/** The renewals for one leader. */
interface Lane {
  readonly leader: bigint;
  waiting: Renewal[];
  inFlight: number;
  sentAt: number;
  pause: Timer | undefined;
}

export class RenewalBatches {
  readonly #clock: Clock;
  readonly #send: Renew;
  readonly #lanes = new Map<bigint, Lane>();

  /** `send` sends one batch, and reports its result asynchronously. */
  constructor(clock: Clock, send: Renew) {
    this.#clock = clock;
    this.#send = send;
  }

  add(leader: bigint, ids: readonly bigint[], done: Renewal['done']): void {
    const lane = this.#lanes.get(leader) ?? { leader, waiting: [], inFlight: 0, sentAt: 0, pause: undefined };
    this.#lanes.set(leader, lane);
    if (lane.waiting.push({ ids, done }) === 1) this.#clock.defer(() => this.#sendIfDue(lane));
  }

  /** Drops the waiting renewals without a result. */
  stop(): void {
    for (const lane of this.#lanes.values()) {
      lane.pause?.cancel();
      lane.waiting = [];
    }
  }

  #sendIfDue(lane: Lane): void {
    lane.pause?.cancel();
    if (lane.waiting.length === 0) {
      if (lane.inFlight === 0) this.#lanes.delete(lane.leader);
      return;
    }
    const pauseMs = Math.min(lane.inFlight * BATCH_PAUSE_MS, BATCH_PAUSE_MS_MAX);
    const leftMs = lane.sentAt + pauseMs - this.#clock.now();
    if (leftMs > 0) lane.pause = this.#clock.setTimer(Math.ceil(leftMs), () => this.#sendWaiting(lane));
    else this.#sendWaiting(lane);
  }

  #sendWaiting(lane: Lane): void {
    lane.sentAt = this.#clock.now();
    let batch: Renewal[] = [];
    let count = 0;
    for (const renewal of lane.waiting.splice(0)) {
      if (count > 0 && count + renewal.ids.length > RENEWALS_PER_BATCH_MAX) {
        this.#sendBatch(lane, batch);
        batch = [];
        count = 0;
      }
      batch.push(renewal);
      count += renewal.ids.length;
    }
    this.#sendBatch(lane, batch);
  }

  #sendBatch(lane: Lane, batch: readonly Renewal[]): void {
    const all = batch.flatMap((renewal) => renewal.ids);
    // Only a single renewal can be too long. Its caller repeats the rest.
    const ids = all.slice(0, RENEWALS_PER_BATCH_MAX);
    lane.inFlight++;
    this.#send(lane.leader, ids, (ttls) => {
      lane.inFlight--;
      const isWhole = ttls?.length === ids.length;
      let at = 0;
      for (const renewal of batch)
        renewal.done(isWhole ? renewal.ids.map(() => ttls[at++] ?? NOT_RENEWED) : undefined);
      this.#sendIfDue(lane);
    });
  }
}
