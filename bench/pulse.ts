/**
 * The pulse of a server, taken in a thread of its own: a get of one key every two milliseconds, serializable, so that nothing
 * but the server's event loop can hold it up.
 */
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { encodeUtf8 } from '../src/base/stdx/index.ts';
import { encodeRange, parseEndpoint, RANGE_PATH } from '../src/clients/bench/index.ts';
import { connectForLoad } from '../src/programs/cmd/bench-connect.ts';

const PERIOD_MS = 2;

export class Pulse {
  readonly #worker: Worker;
  /** Rejects when a get has failed. */
  readonly #failure: Promise<never>;

  private constructor(worker: Worker) {
    this.#worker = worker;
    this.#failure = new Promise((_, reject) => worker.once('error', reject));
    // The next measurement reports it. Its caller can then stop the servers and show their logs.
    this.#failure.catch(() => {});
  }

  /** Begins to take it. */
  static async of(endpoint: string): Promise<Pulse> {
    const worker = new Worker(new URL(import.meta.url), { workerData: endpoint });
    const pulse = new Pulse(worker);
    await pulse.takeLongestMs();
    return pulse;
  }

  /** The longest wait since the last call; one that is not over yet is waited for. */
  takeLongestMs(): Promise<number> {
    const taken = new Promise<number>((resolve) => this.#worker.once('message', resolve));
    this.#worker.postMessage('take');
    return Promise.race([taken, this.#failure]);
  }

  async stop(): Promise<void> {
    await this.#worker.terminate();
  }
}

async function beat(endpoint: string): Promise<void> {
  const connection = await connectForLoad(parseEndpoint(endpoint)!);
  const request = encodeRange({
    key: encodeUtf8('pulse'),
    rangeEnd: new Uint8Array(0),
    limit: 0,
    serializable: true,
    keysOnly: false,
    countOnly: false,
  });
  let longestMs = 0;
  let isAsked = false;
  const next = (): void => {
    const sentMs = performance.now();
    connection.unary(RANGE_PATH, request, undefined, (status, text) => {
      if (status !== 0) throw new Error(`a get failed: ${status} ${text}`);
      longestMs = Math.max(longestMs, performance.now() - sentMs);
      if (isAsked) {
        isAsked = false;
        parentPort!.postMessage(longestMs);
        longestMs = 0;
      }
      setTimeout(next, PERIOD_MS);
    });
  };
  parentPort!.on('message', () => {
    isAsked = true;
  });
  next();
}

if (!isMainThread) await beat(workerData as string);
