/**
 * Puts that make a store grow, half of it keys that live and half their older revisions: each second one writes a new key, the
 * others overwrite one of those that are there. A closed loop; values are random bytes, so that nobody can make them smaller.
 * To get there sooner they go in transactions of several, and one by one to be measured.
 */
import { randomFillSync } from 'node:crypto';
import { ByteWriter, encodeUtf8 } from '../src/base/stdx/index.ts';
import {
  callUnary,
  encodePut,
  Histogram,
  type LoadConnection,
  PUT_PATH,
  TXN,
} from '../src/clients/bench/index.ts';

const CLIENTS = 64;
/** Values are cut from so many random bytes, at any offset: more than any window in which repetition would be found. */
const RANDOM_BYTES = 32 * 2 ** 20;
const PUTS_PER_TRANSACTION = 16;
/** New keys do not come in their order: they are spread over so many folders. */
const FOLDERS = 1000;

export interface PutFigures {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

export class GrowingPuts {
  readonly #connections: readonly LoadConnection[];
  readonly #valueBytes: number;
  readonly #random: Uint8Array;
  #puts = 0;

  constructor(connections: readonly LoadConnection[], valueBytes: number) {
    this.#connections = connections;
    this.#valueBytes = valueBytes;
    this.#random = randomFillSync(new Uint8Array(RANDOM_BYTES + valueBytes));
  }

  /** Puts that were sent, by all runs. */
  get count(): number {
    return this.#puts;
  }

  /** Goes on until `isOver`, which is asked before each request. */
  fill(isOver: () => boolean): Promise<PutFigures> {
    return this.#run(isOver, PUTS_PER_TRANSACTION, (connection) =>
      callUnary(connection, TXN.path, this.#nextTransaction()),
    );
  }

  /** {@link fill} by single puts. */
  run(isOver: () => boolean): Promise<PutFigures> {
    return this.#run(isOver, 1, (connection) => callUnary(connection, PUT_PATH, this.#nextPut(new Set())));
  }

  async #run(
    isOver: () => boolean,
    putsPerCall: number,
    call: (connection: LoadConnection) => Promise<unknown>,
  ): Promise<PutFigures> {
    const latencies = new Histogram();
    const beganMs = performance.now();
    const client = async (connection: LoadConnection): Promise<void> => {
      while (!isOver()) {
        const sentMs = performance.now();
        await call(connection);
        latencies.record(performance.now() - sentMs);
      }
    };
    const connections = Array.from(
      { length: CLIENTS },
      (_, i) => this.#connections[i % this.#connections.length]!,
    );
    await Promise.all(connections.map(client));
    return {
      perSecond: (latencies.count * putsPerCall * 1000) / (performance.now() - beganMs),
      p50Ms: latencies.percentileMs(50),
      p99Ms: latencies.percentileMs(99),
      maxMs: latencies.slowestMs,
    };
  }

  #nextTransaction(): Uint8Array {
    const written = new Set<number>();
    const out = new ByteWriter(PUTS_PER_TRANSACTION * (this.#valueBytes + 100));
    for (let i = 0; i < PUTS_PER_TRANSACTION; i++) {
      const op = new ByteWriter(this.#valueBytes + 100);
      op.bytesFieldAlways(2, this.#nextPut(written));
      out.bytesFieldAlways(2, op.view());
    }
    return out.finish();
  }

  /** Of none of the keys in `written`, to which it adds its own: no transaction may write one twice. */
  #nextPut(written: Set<number>): Uint8Array {
    const n = this.#puts++;
    const keys = (n >> 1) + 1;
    let key = n % 2 === 0 ? keys - 1 : Math.floor(Math.random() * keys);
    while (written.has(key)) key = (key + 1) % (keys + PUTS_PER_TRANSACTION);
    written.add(key);
    const from = Math.floor(Math.random() * RANDOM_BYTES);
    return encodePut(
      encodeUtf8(`/registry/growth/${key % FOLDERS}/${key}`),
      this.#random.subarray(from, from + this.#valueBytes),
    );
  }
}
