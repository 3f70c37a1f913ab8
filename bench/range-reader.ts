/** Reads ranges whole in a thread of its own, so that the responses do not hold up a measurement beside it. */
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import { encodeRange, type LoadConnection, parseEndpoint, RANGE_PATH } from '../src/clients/bench/index.js';
import { connectForLoad } from '../src/programs/cmd/bench-connect.js';
import { Status } from '../src/rpc/transport/index.js';

export interface RangeTask {
  readonly endpoint: string;
  readonly key: string;
  readonly rangeEnd: string;
  readonly limit: number;
  readonly countOnly: boolean;
  readonly connections: number;
  /** Ranges over all connections, each of which has one under way. */
  readonly reads: number;
}

export interface RangesRead {
  readonly seconds: number;
  /** Of the smallest answer. */
  readonly bytes: number;
}

const TIMEOUT_MS = 120_000;

export function readRanges(task: RangeTask): Promise<RangesRead> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL(import.meta.url), { workerData: task });
    worker.once('message', (result: RangesRead) => resolve(result));
    worker.once('error', reject);
  });
}

/** One range; resolves with the bytes of its response. */
export function readRange(connection: LoadConnection, request: Uint8Array): Promise<number> {
  return new Promise((resolve, reject) => {
    connection.unary(
      RANGE_PATH,
      request,
      undefined,
      (status, text, _message, start, end) => {
        if (status === Status.OK) resolve(end - start);
        else reject(new Error(`a range failed: ${status} ${text}`));
      },
      TIMEOUT_MS,
    );
  });
}

async function run(task: RangeTask): Promise<RangesRead> {
  const endpoint = parseEndpoint(task.endpoint)!;
  const connections = await Promise.all(
    Array.from({ length: task.connections }, () => connectForLoad(endpoint)),
  );
  const request = encodeRange({
    key: encodeUtf8(task.key),
    rangeEnd: encodeUtf8(task.rangeEnd),
    limit: task.limit,
    serializable: false,
    keysOnly: false,
    countOnly: task.countOnly,
  });
  const beganMs = performance.now();
  let left = task.reads;
  let bytes = Number.POSITIVE_INFINITY;
  await Promise.all(
    connections.map(async (connection) => {
      while (left-- > 0) bytes = Math.min(bytes, await readRange(connection, request));
    }),
  );
  const seconds = (performance.now() - beganMs) / 1000;
  for (const connection of connections) connection.close();
  return { seconds, bytes };
}

if (!isMainThread) parentPort!.postMessage(await run(workerData as RangeTask));
