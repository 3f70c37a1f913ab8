/** A thread that asks for `/health` on a new connection every few milliseconds, and keeps the longest time that it took. */
import { get } from 'node:http';
import { setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';

export interface ProbeOptions {
  readonly port: number;
  readonly priority: number;
  /** The longest time in milliseconds, the failures, and when the current probe began. */
  readonly results: Float64Array;
}

const PAUSE_MS = 50;
const { port, priority, results } = workerData as ProbeOptions;

// On Linux this applies to the thread alone, which must not wait for the flood's.
setPriority(priority);
parentPort!.postMessage('ready');
for (; ; await sleep(PAUSE_MS)) {
  const startedAt = Date.now();
  results[2] = startedAt;
  const isHealthy = await new Promise((resolve) => {
    get({ host: '127.0.0.1', port, path: '/health', agent: false }, (response) => {
      resolve(response.resume().statusCode === 200);
    }).on('error', () => resolve(false));
  });
  results[2] = Number.POSITIVE_INFINITY;
  results[0] = Math.max(results[0]!, Date.now() - startedAt);
  if (!isHealthy) results[1]!++;
}
