// node main.ts, or node main.ts add NAME
import { setTimeout } from 'node:timers/promises';
import { connect } from 'quoin/client';
import { addJob, runWorker } from './worker.ts';

const client = connect(process.env.ETCD_ENDPOINTS);
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => stop.abort());

async function handle(job: string, signal: AbortSignal) {
  console.log(`started ${job}`);
  await setTimeout(2000, undefined, { signal });
  console.log(`finished ${job}`);
}

try {
  if (process.argv[2] === 'add') await addJob(client, process.argv[3] ?? 'a job');
  else await runWorker(client, { handle, signal: stop.signal, log: console.log });
} finally {
  await client.shutdown();
}
