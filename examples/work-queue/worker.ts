// A worker that keeps a job in its queue until the job is done. A job can run twice, but it is never lost.
import { setTimeout } from 'node:timers/promises';
import { type Client, EtcdError } from 'quoin/client';

const realSleep = (ms: number, options: { signal: AbortSignal }): Promise<void> =>
  setTimeout(ms, undefined, options);

type Handler = (job: string, signal: AbortSignal) => Promise<void>;

interface WorkerOptions {
  readonly handle: Handler;
  readonly signal: AbortSignal;
  readonly log: (line: string) => void;
  /** A test passes the `sleep` of a simulated clock. */
  readonly sleep?: typeof realSleep;
}

/** Must exceed the number of workers, or some of them find only claimed jobs. */
const CANDIDATES = 100;

export const addJob = (client: Client, job: string) => client.queue('jobs').enqueue(job);

/** Calls `handle(job, signal)` for one job after another, until `signal` is aborted. */
export async function runWorker(client: Client, { handle, signal, log, sleep = realSleep }: WorkerOptions) {
  while (!signal.aborted) {
    try {
      if (await runOldestJob(client, handle, signal)) continue;
    } catch (error) {
      if (signal.aborted) return;
      // A handler that gives up because its claim was lost rejects with an AbortError.
      if (!(error instanceof EtcdError || (error instanceof Error && error.name === 'AbortError')))
        throw error;
      log(`interrupted: ${error.message}`);
    }
    await sleep(500 + 500 * Math.random(), { signal }).catch(() => {});
  }
}

/** Resolves with false if no job is free. */
async function runOldestJob(client: Client, handle: Handler, signal: AbortSignal) {
  const jobs = client.prefix('jobs/');
  // A claim is a lock, whose key is claims/JOB/ID. It expires five seconds after its worker has died.
  const claimed = new Set((await client.prefix('claims/').keys()).map((key) => key.split('/')[0]));
  const oldest = await jobs.keys({ from: '0', to: ':', sortBy: 'modRevision', limit: CANDIDATES });
  // A queue names its items by digits. Other keys below the prefix are not jobs.
  for (const id of oldest.filter((key) => /^\d+$/.test(key))) {
    const claim = claimed.has(id) ? undefined : await client.tryLock(`claims/${id}`, { ttl: 5 });
    if (claim === undefined) continue;
    try {
      const job = await jobs.get(id);
      // Another worker has finished it since the list was read.
      if (job === undefined) continue;
      await handle(job.value, AbortSignal.any([signal, claim.signal]));
      // With the fence, a worker that has lost its claim cannot remove the job.
      await jobs.delete(id, { fence: claim });
      return true;
    } finally {
      // If this fails, the client keeps trying in the background.
      await claim.release().catch(() => {});
    }
  }
  return false;
}
