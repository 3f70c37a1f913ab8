/** Services that each keep one lease alive on a stream of their own. One loop drives all, to keep the load generator cheap. */
import { call, Histogram, type LoadConnection, type LoadStream } from '../../src/clients/bench/index.ts';
import { LEASE_METHODS } from '../../src/clients/client/index.ts';
import { LeaseKeepAliveRequest } from '../../src/rpc/wire/index.ts';

const STEP_MS = 10;
/** etcd's Go client reopens a stream after this long. */
const REOPEN_MS = 500;
const GRANTS_AT_ONCE = 400;

interface Service {
  readonly connection: LoadConnection;
  readonly request: Uint8Array;
  stream: LoadStream | undefined;
  /** When the renewals without a response were due. */
  readonly dueAt: number[];
}

export class Services {
  /** From when a renewal is due until its response, also if its stream ends in between. */
  latency = new Histogram();
  endedStreams = 0;
  readonly #count: number;
  readonly #ttlSeconds: number;
  readonly #services: (Service | undefined)[];
  readonly #began = performance.now();
  readonly #timer = setInterval(() => this.#step(), STEP_MS);
  #turns = 0;
  #isStopped = false;

  constructor(count: number, ttlSeconds: number) {
    this.#count = count;
    this.#ttlSeconds = ttlSeconds;
    this.#services = Array.from({ length: count }, () => undefined);
  }

  /** Grants the leases. Each is renewed on one of `connections` from then on. */
  async start(granter: LoadConnection, connections: readonly LoadConnection[]): Promise<void> {
    let next = 0;
    const grant = async (): Promise<void> => {
      for (let i = next++; i < this.#count; i = next++) {
        const { id } = await call(granter, LEASE_METHODS.grant, { ttl: this.#ttlSeconds });
        const connection = connections[i % connections.length]!;
        this.#services[i] = {
          connection,
          request: LeaseKeepAliveRequest.toBytes({ id }),
          stream: undefined,
          dueAt: [],
        };
      }
    };
    await Promise.all(Array.from({ length: GRANTS_AT_ONCE }, grant));
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
  }

  /** Renews each lease three times in a TTL, as etcd's clients do, and spreads the leases evenly. */
  #step(): void {
    const now = performance.now();
    const turns = ((now - this.#began) * 3 * this.#count) / (this.#ttlSeconds * 1000);
    for (; this.#turns < turns; this.#turns++) {
      const service = this.#services[this.#turns % this.#count];
      if (service === undefined) continue;
      service.dueAt.push(now);
      if (service.stream === undefined) this.#open(service);
      else service.stream.send(service.request, 0, service.request.length);
    }
  }

  #open(service: Service): void {
    if (this.#isStopped || service.stream !== undefined) return;
    const { connection, request, dueAt } = service;
    const stream = connection.stream('/etcdserverpb.Lease/LeaseKeepAlive');
    service.stream = stream;
    stream.onMessage = () => this.latency.record(performance.now() - dueAt.shift()!);
    stream.onStatus = () => {
      if (this.#isStopped) return;
      this.endedStreams++;
      service.stream = undefined;
      setTimeout(() => this.#open(service), REOPEN_MS);
    };
    // A new stream repeats one renewal for all that were lost.
    dueAt.splice(1);
    if (dueAt.length > 0) stream.send(request, 0, request.length);
  }
}
