/** Typed calls on one connection. They have no deadline, because a server would spend time on it. */
import { equal } from 'node:assert/strict';
import { Readable } from 'node:stream';
import {
  callUnary,
  type LoadConnection,
  type Metadata,
  PUT,
  RANGE,
  TXN,
} from '../../src/clients/bench/index.ts';
import { type Draft, LEASE_METHODS, type Method } from '../../src/clients/client/index.ts';
import { Status } from '../../src/rpc/transport/index.ts';
import type { PutRequest, PutResponse } from '../../src/rpc/wire/index.ts';
import { bytes, listOf, newNumber, scattered, under } from './data.ts';

export const LEASE_SECONDS = 3600;

export async function inParallel(
  count: number,
  clients: number,
  work: (i: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const client = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(listOf(clients, client));
}

export interface Stream<Q, A> {
  send(request: Draft<Q>): void;
  /** Reads responses until the sum of what `weigh` returns for them is `total`, and fails if it is more. */
  read(total: number, weigh: (response: A) => number): Promise<void>;
  close(): void;
}

export class Client {
  readonly #connection: LoadConnection;
  readonly #metadata: Metadata | undefined;

  constructor(connection: LoadConnection, metadata?: Metadata) {
    this.#connection = connection;
    this.#metadata = metadata;
  }

  /** Shares the connection. */
  withToken(token: string): Client {
    return new Client(this.#connection, [['token', token]]);
  }

  async call<Q, A>(method: Method<Q, A>, request: Draft<Q>): Promise<A> {
    return method.answer.decode(await this.#send(method, request));
  }

  /** Resolves with the check, so that a large response is decoded outside the measured time. */
  async checked<Q, A>(
    method: Method<Q, A>,
    request: Draft<Q>,
    check: (response: A) => void,
  ): Promise<() => void> {
    const response = await this.#send(method, request);
    return () => check(method.answer.decode(response));
  }

  #send<Q, A>({ path, request: type }: Method<Q, A>, request: Draft<Q>): Promise<Uint8Array> {
    return callUnary(this.#connection, path, type.toBytes(request as Q), this.#metadata, Infinity);
  }

  /** All responses of a call in which only the server streams. */
  collect<Q, A>(method: Method<Q, A>, request: Draft<Q>): Promise<A[]> {
    const { call, send, responses } = this.#open(method);
    send(request);
    call.halfClose();
    return responses.toArray();
  }

  stream<Q, A>(method: Method<Q, A>): Stream<Q, A> {
    const { call, send, responses } = this.#open(method);
    const queue: AsyncIterator<A> = responses[Symbol.asyncIterator]();
    return {
      send,
      close: () => call.cancel(),
      async read(total, weigh) {
        let sum = 0;
        while (sum < total) {
          const { done, value } = await queue.next();
          if (done) break;
          sum += weigh(value);
        }
        equal(sum, total);
      },
    };
  }

  #open<Q, A>(method: Method<Q, A>) {
    const call = this.#connection.stream(method.path, this.#metadata);
    // A reader still gets the error. Without a reader, it would end the process.
    const responses = new Readable({ objectMode: true, read() {} }).on('error', () => {});
    call.onMessage = (message, start, end) => responses.push(method.answer.decode(message, start, end));
    call.onStatus = (status, text) =>
      status === Status.OK ? responses.push(null) : responses.destroy(new Error(`${method.path}: ${text}`));
    const send = (request: Draft<Q>): void => {
      const message = method.request.toBytes(request as Q);
      call.send(message, 0, message.length);
    };
    return { call, send, responses };
  }

  put(key: string, value = bytes('x'), more: Draft<PutRequest> = {}): Promise<PutResponse> {
    return this.call(PUT, { key: bytes(key), value, ...more });
  }

  /** Fails unless the key exists. */
  async get(key: string): Promise<Uint8Array> {
    const { kvs } = await this.call(RANGE, { key: bytes(key) });
    equal(kvs.length, 1);
    return kvs[0].value;
  }

  /** It is serializable, so that it does not wait for an election. */
  async expectKeys(prefix: string, count: number): Promise<void> {
    equal((await this.call(RANGE, { ...under(prefix), countOnly: true, serializable: true })).count, count);
  }

  async grant(): Promise<bigint> {
    const id = BigInt(newNumber());
    equal((await this.call(LEASE_METHODS.grant, { id, ttl: LEASE_SECONDS })).id, id);
    return id;
  }

  /** Writes by transactions, and not in the order of the keys. */
  fill(
    count: number,
    entryAt: (i: number) => readonly [key: string, value: Uint8Array],
    { batch = 128, clients = 4, lease = 0n } = {},
  ): Promise<void> {
    return inParallel(Math.ceil(count / batch), clients, (txn) => {
      const first = txn * batch;
      const success = listOf(Math.min(batch, count - first), (i) => {
        const [key, value] = entryAt(scattered(first + i, count));
        return { requestPut: { key: bytes(key), value, lease } };
      });
      return this.call(TXN, { success });
    });
  }

  async revision(): Promise<number> {
    return (await this.call(RANGE, { key: bytes('x') })).header!.revision;
  }

  close(): void {
    this.#connection.close();
  }
}
