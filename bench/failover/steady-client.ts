/** A client that starts a put and a linearizable get every 20 ms, whether or not earlier ones have ended. It never retries. */

import { ByteWriter } from '../../src/base/stdx/index.ts';
import { callUnary, encodePut, type LoadConnection, PUT, RANGE } from '../../src/clients/bench/index.ts';
import { median } from '../samples.ts';

export interface Request {
  readonly kind: 'put' | 'get';
  /** Values of `performance.now()`. */
  readonly began: number;
  readonly ended: number;
  readonly hasFailed: boolean;
}

const INTERVAL_MS = 20;
/** Longer than the servers' own timeout of seven seconds. */
const TIMEOUT_MS = 10_000;
const KEY = Buffer.from('steady');

function encodeGet(): Uint8Array {
  const writer = new ByteWriter(16);
  RANGE.request.encode(writer, RANGE.request.create({ key: KEY }));
  return writer.view();
}

const CALLS = [
  { kind: 'put', method: PUT, message: encodePut(KEY, Buffer.alloc(64, 'v')) },
  { kind: 'get', method: RANGE, message: encodeGet() },
] as const;

export class SteadyClient {
  /** The highest Raft term in a response to a put. */
  term = 0;
  readonly #connection: LoadConnection;
  readonly #requests: Promise<Request>[] = [];
  readonly #timer = setInterval(() => {
    for (const each of CALLS) this.#requests.push(this.#send(each));
  }, INTERVAL_MS);

  constructor(connection: LoadConnection) {
    this.#connection = connection;
  }

  /** Starts no more requests, and returns all of them once they have ended. */
  async stop(): Promise<Request[]> {
    clearInterval(this.#timer);
    const requests = await Promise.all(this.#requests);
    this.#connection.close();
    return requests;
  }

  async #send({ kind, method, message }: (typeof CALLS)[number]): Promise<Request> {
    const began = performance.now();
    try {
      const response = await callUnary(this.#connection, method.path, message, undefined, TIMEOUT_MS);
      if (kind === 'put')
        this.term = Math.max(this.term, Number(PUT.answer.decode(response).header?.raftTerm));
      return { kind, began, ended: performance.now(), hasFailed: false };
    } catch {
      return { kind, began, ended: performance.now(), hasFailed: true };
    }
  }
}

export function countFailed(requests: readonly Request[]): number {
  return requests.filter((request) => request.hasFailed).length;
}

export function slowestMs(requests: readonly Request[]): number {
  return Math.max(...requests.map(({ began, ended }) => ended - began));
}

/** A failed put counts as endless. */
export function medianPutMs(requests: readonly Request[]): number {
  const puts = requests.filter(({ kind }) => kind === 'put');
  return median(puts.map((put) => (put.hasFailed ? Number.POSITIVE_INFINITY : put.ended - put.began)));
}

const WINDOW_MS = 1000;
const STEP_MS = 50;

/**
 * The time after `from` at which the median put falls below `limitMs` and stays there until `to`; infinite if it does not.
 * The median at a moment is that of the puts that began in the second around it.
 */
export function msUntilFast(requests: readonly Request[], from: number, to: number, limitMs: number): number {
  let fastFrom = Number.POSITIVE_INFINITY;
  for (let start = to - WINDOW_MS; start >= from; start -= STEP_MS) {
    const window = requests.filter(({ began }) => began >= start && began < start + WINDOW_MS);
    if (!(medianPutMs(window) < limitMs)) return fastFrom;
    fastFrom = start + WINDOW_MS / 2 - from;
  }
  return fastFrom === Number.POSITIVE_INFINITY ? fastFrom : 0;
}
