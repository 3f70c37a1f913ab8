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
  readonly onRenewed: Renewed;
}

export class Renewals {
  readonly #engine: Engine;
  readonly #open = new Map<bigint, PendingRequest>();
  /** The leases that use the stream, each with the function that is told when it breaks. */
  readonly #users = new Map<bigint, OnBreak | undefined>();
  #stream: StreamCall | undefined;
  #failures = 0;
  #reopening: Timer | undefined;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Asks for a renewal, again and again if need be, until there is a response or {@link forget}. */
  renew(id: bigint, onRenewed: Renewed, onBreak?: OnBreak): void {
    this.#users.set(id, onBreak);
    const askedAt = this.#open.get(id)?.askedAt ?? leaseTime(this.#engine.ports.clock);
    this.#open.set(id, { askedAt, onRenewed });
    if (this.#reopening === undefined) this.#send(id);
  }

  /** The member does not answer: ask another one. */
  goElsewhere(): void {
    if (this.#stream === undefined || this.#reopening !== undefined) return;
    this.#stream.blame();
    this.#onEnd();
  }

  /** The lease needs no more renewals. The stream is closed with the last lease. */
  forget(id: bigint): void {
    this.#open.delete(id);
    this.#users.delete(id);
    if (this.#users.size > 0) return;
    this.#stream?.cancel();
    this.#reopening?.cancel();
    this.#stream = undefined;
    this.#reopening = undefined;
  }

  #send(id: bigint): void {
    this.#stream ??= this.#engine.stream(KEEP_ALIVE, {
      onMessage: (message, start, end) => {
        this.#failures = 0;
        const response = LeaseKeepAliveResponse.decode(message, start, end);
        const query = this.#open.get(response.id);
        this.#open.delete(response.id);
        query?.onRenewed(response.ttl, query.askedAt, response);
      },
      onEnd: (error) => {
        this.#onEnd();
        if (!this.#engine.isClosed) for (const onBreak of [...this.#users.values()]) onBreak?.(error);
      },
    });
    this.#stream.send(LeaseKeepAliveRequest.toBytes({ id }));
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
