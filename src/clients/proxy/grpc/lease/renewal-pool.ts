/**
 * Renews leases for all callers with equal metadata, over one stream to a member. Each lease has at most one
 * renewal in flight. Callers that ask meanwhile share the next one, which starts after their request, so its
 * TTL is valid for them.
 */
import { MalformedError } from '../../../../base/stdx/index.ts';
import type { Metadata } from '../../../../rpc/transport/index.ts';
import { LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '../../../../rpc/wire/index.ts';
import { ResumingStream, type ResumingStreamOwner } from '../calls/resuming-stream.ts';
import type { Outcome, Upstream } from '../upstream.ts';

const PATH = '/etcdserverpb.Lease/LeaseKeepAlive';

export interface RenewalSink {
  onRenewed(message: Uint8Array, start: number, end: number): void;
  onEnd(outcome: Outcome): void;
}

interface PendingRequest {
  /** The callers of the renewal in flight, and those that share the next one. */
  asked: RenewalSink[];
  waiting: RenewalSink[];
}

export class RenewalPool implements ResumingStreamOwner {
  readonly #upstream: Upstream;
  readonly #metadata: Metadata;
  readonly #requests = new Map<bigint, PendingRequest>();
  #stream: ResumingStream | undefined;

  constructor(upstream: Upstream, metadata: Metadata) {
    this.#upstream = upstream;
    this.#metadata = metadata;
  }

  renew(id: bigint, sink: RenewalSink): void {
    const query = this.#requests.get(id);
    if (query !== undefined) {
      query.waiting.push(sink);
      return;
    }
    this.#requests.set(id, { asked: [sink], waiting: [] });
    if (this.#stream === undefined)
      this.#stream = new ResumingStream(this.#upstream, PATH, this.#metadata, this);
    else this.#ask(id);
  }

  #ask(id: bigint): void {
    if (this.#stream?.isOpen === true) this.#stream.send(LeaseKeepAliveRequest.toBytes({ id }));
  }

  onOpen(): void {
    for (const id of this.#requests.keys()) this.#ask(id);
  }

  /** Pending renewals are resent when the stream reopens. */
  onBreak(): void {}

  onMessage(message: Uint8Array, start: number, end: number): void {
    let id: bigint;
    try {
      ({ id } = LeaseKeepAliveResponse.decode(message, start, end));
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      return;
    }
    const query = this.#requests.get(id);
    if (query === undefined) return;
    const { asked, waiting } = query;
    if (waiting.length === 0) this.#requests.delete(id);
    else {
      this.#requests.set(id, { asked: waiting, waiting: [] });
      this.#ask(id);
    }
    for (const sink of asked) sink.onRenewed(message, start, end);
  }

  /**
   * One lease that a caller may not renew ends the stream for all, so each lease is then retried separately.
   */
  onEnd(outcome: Outcome): void {
    this.#stream = undefined;
    const queries = [...this.#requests];
    this.#requests.clear();
    for (const [id, { asked, waiting }] of queries) {
      const sinks = [...asked, ...waiting];
      if (queries.length === 1) for (const sink of sinks) sink.onEnd(outcome);
      else this.#renewAlone(id, sinks);
    }
  }

  #renewAlone(id: bigint, sinks: readonly RenewalSink[]): void {
    const pool = new RenewalPool(this.#upstream, this.#metadata);
    for (const sink of sinks) {
      pool.renew(id, {
        onRenewed: (...response) => {
          sink.onRenewed(...response);
          if (pool.#requests.size === 0) pool.close();
        },
        onEnd: (outcome) => sink.onEnd(outcome),
      });
    }
  }

  /** Abandons the renewals in flight. */
  close(): void {
    this.#stream?.cancel();
    this.#stream = undefined;
  }
}
