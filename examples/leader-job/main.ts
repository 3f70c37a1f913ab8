// node main.ts NAME
import { connect } from 'quoin/client';
import { runJob } from './job.ts';

const client = connect(process.env.ETCD_ENDPOINTS);
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => stop.abort());

try {
  await runJob(client, {
    name: process.argv[2] ?? `process ${process.pid}`,
    signal: stop.signal,
    log: console.log,
  });
} finally {
  await client.shutdown();
}
