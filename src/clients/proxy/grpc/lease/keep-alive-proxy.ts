/** LeaseKeepAlive through the proxy: callers' streams, answered from one pool for all with equal metadata. */
import { MalformedError, Status } from '../../../../base/stdx/index.ts';
import type { Metadata, StreamCall } from '../../../../rpc/transport/index.ts';
import { LeaseKeepAliveRequest } from '../../../../rpc/wire/index.ts';
import { RENEWALS_WAITING_MAX } from '../limits.ts';
import type { Outcome, Upstream } from '../upstream.ts';
import { RenewalPool, type RenewalSink } from './renewal-pool.ts';

interface Pool {
  readonly renewals: RenewalPool;
  streams: number;
}

export class KeepAliveProxy {
  readonly #upstream: Upstream;
  readonly #pools = new Map<Metadata, Pool>();

  constructor(upstream: Upstream) {
    this.#upstream = upstream;
  }

  /** `metadata` is the same object for equal metadata. */
  open(call: StreamCall, metadata: Metadata): void {
    let pool = this.#pools.get(metadata);
    if (pool === undefined) {
      pool = { renewals: new RenewalPool(this.#upstream, metadata), streams: 0 };
      this.#pools.set(metadata, pool);
    }
    const { renewals } = pool;
    pool.streams++;
    new KeepAliveStream(call, renewals, () => {
      if (--pool.streams > 0) return;
      renewals.close();
      this.#pools.delete(metadata);
    });
  }
}

class KeepAliveStream implements RenewalSink {
  readonly #call: StreamCall;
  readonly #renewals: RenewalPool;
  readonly #onClose: () => void;
  /** Renewals that were asked for and not answered. */
  #open = 0;
  #isHalfClosed = false;
  /** True while the caller is not reading its responses. */
  #isBlocked = false;
  #hasEnded = false;

  constructor(call: StreamCall, renewals: RenewalPool, onClose: () => void) {
    this.#call = call;
    this.#renewals = renewals;
    this.#onClose = onClose;
    call.onMessage = (message, start, end) => this.#onMessage(message, start, end);
    call.onHalfClose = () => {
      this.#isHalfClosed = true;
      this.#finishIfDone();
    };
    call.onDrain = () => {
      this.#isBlocked = false;
      this.#readOn();
    };
    call.onCancel = () => this.#close();
  }

  #onMessage(message: Uint8Array, start: number, end: number): void {
    if (this.#hasEnded) return;
    try {
      const { id } = LeaseKeepAliveRequest.decode(message, start, end);
      if (++this.#open >= RENEWALS_WAITING_MAX) this.#call.pause();
      this.#renewals.renew(id, this);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      const text = `grpc: failed to unmarshal the received message: ${error.message}`;
      this.onEnd({ code: Status.INTERNAL, message: text, untouched: false });
    }
  }

  onRenewed(message: Uint8Array, start: number, end: number): void {
    if (this.#hasEnded) return;
    this.#open--;
    if (!this.#call.send(message, start, end)) {
      this.#isBlocked = true;
      this.#call.pause();
    } else this.#readOn();
    this.#finishIfDone();
  }

  #readOn(): void {
    if (!this.#isBlocked && this.#open < RENEWALS_WAITING_MAX / 2) this.#call.resume();
  }

  #finishIfDone(): void {
    if (this.#isHalfClosed && this.#open === 0)
      this.onEnd({ code: Status.OK, message: '', untouched: false });
  }

  onEnd({ code, message }: Outcome): void {
    if (this.#hasEnded) return;
    this.#close();
    this.#call.finish(code, message);
  }

  #close(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#onClose();
  }
}
