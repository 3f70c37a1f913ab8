/** A client that asks for little: it puts and reads one small key at a time, watches that key, and renews a short lease. */

import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import {
  call,
  callUnary,
  Histogram,
  type LoadConnection,
  type LoadStream,
  PUT,
  RANGE,
} from '../../../src/clients/bench/index.ts';
import {
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
} from '../../../src/rpc/wire/index.ts';
import { eventually, sleep } from '../../support/harness/index.ts';

const KEY = encodeUtf8('polite');
const PAUSE_MS = 10;
const LEASE_SECONDS = 5;
const RENEWAL_MS = 1000;
/** The default of etcdctl. */
const TIMEOUT_MS = 5000;

export class PoliteClient {
  /** Everything that went wrong. */
  readonly problems: string[] = [];
  /** The latencies of all puts, including those that failed. */
  readonly puts = new Histogram();
  readonly #connection: LoadConnection;
  #watchedRevision = 0;
  #isOver = false;

  constructor(connection: LoadConnection) {
    this.#connection = connection;
  }

  /** Sends requests until `isOver`. */
  async run(isOver: () => boolean): Promise<void> {
    const streams = [await this.#watch(), await this.#keepLease()];
    let revision = 0;
    while (!isOver() && this.#connection.usable) {
      revision = await this.#putAndRead().catch((error: Error) => {
        this.problems.push(error.message);
        return revision;
      });
      await sleep(PAUSE_MS);
    }
    if (!(await eventually(() => this.#watchedRevision >= revision, TIMEOUT_MS).catch(() => false)))
      this.problems.push('the watch did not deliver the last put');
    this.#isOver = true;
    for (const stream of streams) stream.cancel();
  }

  async #putAndRead(): Promise<number> {
    const value = encodeUtf8(String(this.puts.count));
    const began = performance.now();
    const { header } = await call(this.#connection, PUT, { key: KEY, value }).finally(() =>
      this.puts.record(performance.now() - began),
    );
    const putAt = performance.now();
    const { kvs } = await call(this.#connection, RANGE, { key: KEY });
    if (Math.max(putAt - began, performance.now() - putAt) > TIMEOUT_MS)
      throw new Error('a request timed out');
    if (kvs[0]?.modRevision !== header!.revision) throw new Error('a read did not return the last put');
    return header!.revision;
  }

  #open(path: string): LoadStream {
    const stream = this.#connection.stream(path);
    stream.onStatus = (status, text) => {
      if (!this.#isOver) this.problems.push(`${path} ended with ${status} ${text}`);
    };
    return stream;
  }

  #watch(): Promise<LoadStream> {
    const stream = this.#open('/etcdserverpb.Watch/Watch');
    const request = WatchRequest.toBytes(
      WatchRequest.create({ createRequest: WatchCreateRequest.create({ key: KEY }) }),
    );
    stream.send(request, 0, request.length);
    return new Promise((resolve) => {
      stream.onMessage = (...bytes) => {
        const { canceled, events } = WatchResponse.decode(...bytes);
        if (canceled) this.problems.push('the watch was cancelled');
        this.#watchedRevision = events.at(-1)?.kv?.modRevision ?? this.#watchedRevision;
        resolve(stream);
      };
    });
  }

  async #keepLease(): Promise<LoadStream> {
    const grant = LeaseGrantRequest.toBytes({ id: 0n, ttl: LEASE_SECONDS });
    const { id } = LeaseGrantResponse.decode(
      await callUnary(this.#connection, '/etcdserverpb.Lease/LeaseGrant', grant),
    );
    const stream = this.#open('/etcdserverpb.Lease/LeaseKeepAlive');
    const request = LeaseKeepAliveRequest.toBytes({ id });
    const renew = (): void => {
      if (!this.#isOver) stream.send(request, 0, request.length);
    };
    stream.onMessage = (...bytes) => {
      if (LeaseKeepAliveResponse.decode(...bytes).ttl <= 0) this.problems.push('the lease was lost');
      else setTimeout(renew, RENEWAL_MS).unref();
    };
    renew();
    return stream;
  }
}
