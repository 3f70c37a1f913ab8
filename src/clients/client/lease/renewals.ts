/** Renewals of all leases of a client over one stream, opened again wherever there is a leader when it breaks. */

import type { Timer } from '../../../base/platform/index.ts';
import { LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '../../../rpc/wire/index.ts';
import type { Engine } from '../engine/engine.ts';
import type { StreamCall } from '../engine/stream-call.ts';
import { backOffMs, pauseUnlessClosed } from '../engine/timers.ts';
import type { EtcdError } from '../errors.ts';
import { KEEP_ALIVE } from '../rpc/methods.ts';
import { leaseTime } from './lease-time.ts';

/** The lease is good for `ttl` seconds from `askedAt` on; 0: there is none. */
export type Renewed = (ttl: number, askedAt: number, response: LeaseKeepAliveResponse) => void;

export type OnBreak = (error: EtcdError | undefined) => void;

interface PendingRequest {
  readonly askedAt: number;
  onRenewed: Renewed;
}

interface RenewalStream {
  readonly call: StreamCall;
  /** The requests that it has not answered, oldest first. Some may have been answered on another stream. */
  readonly sent: Map<bigint, PendingRequest[]>;
}

/** One lease gives up fewer streams than this before its time is over. */
const SLOW_STREAMS_MAX = 6;

export class Renewals {
  readonly #engine: Engine;
  readonly #open = new Map<bigint, PendingRequest>();
  /** The leases that use the stream, each with the function that is told when it breaks. */
  readonly #users = new Map<bigint, OnBreak | undefined>();
  #stream: RenewalStream | undefined;
  /** The streams that were given up. Their members may only be far away, so their responses still count. */
  readonly #slow = new Set<RenewalStream>();
  #failures = 0;
  #reopening: Timer | undefined;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Asks for a renewal, again and again if need be, until there is a response or {@link forget}. */
  renew(id: bigint, onRenewed: Renewed, onBreak?: OnBreak): void {
    this.#users.set(id, onBreak);
    const query = this.#open.get(id) ?? { askedAt: leaseTime(this.#engine.ports.clock), onRenewed };
    query.onRenewed = onRenewed;
    this.#open.set(id, query);
    if (this.#reopening === undefined) this.#send(id);
  }

  /** The member does not answer: ask another one. */
  goElsewhere(): void {
    if (this.#stream === undefined || this.#reopening !== undefined) return;
    this.#stream.call.blame();
    // The oldest requests are the first that a slow link answers.
    if (this.#slow.size < SLOW_STREAMS_MAX) this.#slow.add(this.#stream);
    else this.#stream.call.cancel();
    this.#onEnd();
  }

  /** The lease needs no more renewals. The stream is closed with the last lease. */
  forget(id: bigint): void {
    this.#open.delete(id);
    this.#users.delete(id);
    this.#closeSlowIfDone();
    if (this.#users.size > 0) return;
    this.#stream?.call.cancel();
    this.#reopening?.cancel();
    this.#stream = undefined;
    this.#reopening = undefined;
  }

  #send(id: bigint): void {
    this.#stream ??= this.#openStream();
    const { call, sent } = this.#stream;
    sent.set(id, [...(sent.get(id) ?? []), this.#open.get(id)!]);
    call.send(LeaseKeepAliveRequest.toBytes({ id }));
  }

  #openStream(): RenewalStream {
    const sent = new Map<bigint, PendingRequest[]>();
    const call = this.#engine.stream(KEEP_ALIVE, {
      onMessage: (message, start, end) => {
        this.#failures = 0;
        const response = LeaseKeepAliveResponse.decode(message, start, end);
        const query = sent.get(response.id)?.shift();
        if (sent.get(response.id)?.length === 0) sent.delete(response.id);
        // A late response must not count for a later request, which would overstate the time that is left.
        if (query === undefined || query !== this.#open.get(response.id)) return;
        this.#open.delete(response.id);
        this.#closeSlowIfDone();
        query.onRenewed(response.ttl, query.askedAt, response);
      },
      onEnd: (error) => {
        if (this.#slow.delete(stream)) return;
        this.#onEnd();
        if (!this.#engine.isClosed) for (const onBreak of [...this.#users.values()]) onBreak?.(error);
      },
    });
    const stream = { call, sent };
    return stream;
  }

  #closeSlowIfDone(): void {
    for (const stream of this.#slow) {
      if (this.#isAwaited(stream)) continue;
      stream.call.cancel();
      this.#slow.delete(stream);
    }
  }

  /** It forgets the leases that no longer wait for this stream, so that each is looked at only once. */
  #isAwaited({ sent }: RenewalStream): boolean {
    for (const [id, queries] of sent) {
      if (queries.includes(this.#open.get(id)!)) return true;
      sent.delete(id);
    }
    return false;
  }

  #onEnd(): void {
    this.#stream = undefined;
    if (this.#engine.isClosed || this.#reopening !== undefined) return;
    const pauseMs = backOffMs(this.#engine.ports, this.#failures++);
    this.#reopening = pauseUnlessClosed(this.#engine, pauseMs, () => {
      this.#reopening = undefined;
      // Questions that are repeated now are answered for now: counting from the first one errs on the safe side.
      for (const id of this.#open.keys()) this.#send(id);
    });
  }
}
