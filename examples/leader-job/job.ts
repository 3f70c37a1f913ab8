// A job that runs in one process at a time: the leader issues one numbered invoice each second.
import { setTimeout } from 'node:timers/promises';
import { type Client, EtcdError, json, type Leadership, type Namespace } from 'quoin/client';

const realSleep = (ms: number, options: { signal: AbortSignal }): Promise<void> =>
  setTimeout(ms, undefined, options);

interface JobOptions {
  readonly name: string;
  readonly signal: AbortSignal;
  readonly log: (line: string) => void;
  /** A test passes the `sleep` of a simulated clock. */
  readonly sleep?: typeof realSleep;
}

/** Campaigns and works until `signal` is aborted. */
export async function runJob(client: Client, { name, signal, log, sleep = realSleep }: JobOptions) {
  const billing = client.namespace('billing/');
  while (!signal.aborted) {
    let leadership: Leadership | undefined;
    try {
      leadership = await billing.election('leader').campaign(name, { ttl: 5, signal });
      log(`${name} leads`);
      while (leadership.isHeld) {
        // Preparing an invoice takes time. The process can lose its leadership meanwhile without noticing.
        await sleep(1000, { signal });
        log(`${name} issued invoice ${await issueInvoice(billing, name, leadership)}`);
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof EtcdError)) throw error;
      log(`${name} stopped: ${error.message}`);
    } finally {
      // If this fails, the client keeps trying in the background.
      await leadership?.resign().catch(() => {});
    }
    await sleep(1000, { signal }).catch(() => {});
  }
}

/** With the fence, the cluster itself rejects the writes of a former leader. */
function issueInvoice(billing: Namespace, by: string, leadership: Leadership) {
  return billing.prefix('', json()).transaction(
    async (keys) => {
      const number = Number((await keys.get('last'))?.value ?? 0) + 1;
      await keys.put('last', number);
      await keys.put(`invoices/${String(number).padStart(6, '0')}`, { by, term: leadership.fence });
      return number;
    },
    { fence: leadership },
  );
}
