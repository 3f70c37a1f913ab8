// node main.ts serve | call
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'quoin/client';
import { announce, balancer } from './discovery.ts';

const client = connect(process.env.ETCD_ENDPOINTS);
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => stop.abort());

async function serve() {
  const server = createServer((_request, response) => response.end(`hello from process ${process.pid}`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const registration = await announce(client, address, console.error);
  console.log(`serving at ${address}`);
  if (!stop.signal.aborted) await once(stop.signal, 'abort');
  // Callers must stop choosing this server before it stops serving.
  await registration.close().finally(() => server.close());
}

async function call() {
  const servers = await balancer(client, console.error);
  while (!stop.signal.aborted) {
    const address = servers.next();
    try {
      console.log(address ? await (await fetch(`http://${address}`)).text() : 'no server is registered');
    } catch (error) {
      console.error(`${address}: ${error}`);
    }
    await sleep(500);
  }
}

try {
  await (process.argv[2] === 'serve' ? serve() : call());
} finally {
  await client.shutdown();
}
