/** A client of one member. It starts a put, a read or a lease renewal at a steady rate, and never retries. */

import { encodeUtf8 } from '../../../../src/base/stdx/index.ts';
import {
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  PutRequest,
  RangeRequest,
} from '../../../../src/rpc/wire/index.ts';
import type { SimHost } from '../../../../src/simulation/sim/index.ts';
import type { FailoverCluster } from './cluster.ts';

const INTERVAL_MS = 30;
const LARGE_VALUE_BYTES = 2000;
const LEASE_SECONDS = 5;

export interface Request {
  readonly kind: 'put' | 'range' | 'renewal';
  readonly began: number;
  /** Infinity while it is open. */
  ms: number;
  error: string | undefined;
}

export class Load {
  readonly requests: Request[] = [];
  readonly #cluster: FailoverCluster;
  readonly #host: SimHost;
  readonly #lease: bigint;
  readonly #valueBytes: number;
  #isOver = false;

  constructor(cluster: FailoverCluster, host: SimHost, hasLargeValues = false) {
    this.#valueBytes = hasLargeValues ? LARGE_VALUE_BYTES : 0;
    this.#cluster = cluster;
    this.#host = host;
    this.#lease = BigInt(host.address + 1);
  }

  async start(): Promise<void> {
    const grant = LeaseGrantRequest.toBytes({ id: this.#lease, ttl: LEASE_SECONDS });
    await new Promise<unknown>((end) =>
      this.#host.call('/etcdserverpb.Lease/LeaseGrant', grant, { message: () => true, end, lost: () => {} }),
    );
    this.#next();
  }

  stop(): void {
    this.#isOver = true;
  }

  #next(): void {
    if (this.#isOver) return;
    const { queue, prng } = this.#cluster;
    const key = encodeUtf8(this.#host.name);
    const value = encodeUtf8(`value number ${this.requests.length}`.padEnd(this.#valueBytes));
    const kind = prng.pick(['put', 'put', 'put', 'range', 'renewal'] as const);
    if (kind === 'put') this.#send(kind, 'KV/Put', PutRequest.toBytes(PutRequest.create({ key, value })));
    else if (kind === 'range')
      this.#send(kind, 'KV/Range', RangeRequest.toBytes(RangeRequest.create({ key })));
    else this.#send(kind, 'Lease/LeaseKeepAlive', LeaseKeepAliveRequest.toBytes({ id: this.#lease }));
    queue.after(2 * INTERVAL_MS * prng.float(), 'load', () => this.#next());
  }

  #send(kind: Request['kind'], method: string, body: Uint8Array): void {
    const { queue } = this.#cluster;
    const request: Request = { kind, began: queue.now, ms: Number.POSITIVE_INFINITY, error: undefined };
    const settle = (error: string | undefined): void => {
      request.ms = queue.now - request.began;
      request.error = error;
    };
    this.requests.push(request);
    const call = this.#host.call(`/etcdserverpb.${method}`, body, {
      message: (bytes) => {
        if (kind !== 'renewal') return true;
        settle(LeaseKeepAliveResponse.decode(bytes).ttl > 0 ? undefined : 'the lease was lost');
        queue.after(0, 'load', () => call.cancel());
        return true;
      },
      end: (code, message) => settle(code === 0 ? undefined : message),
      lost: () => settle('the member is gone'),
    });
  }
}
