// The two halves of service discovery: a server announces itself, and a caller chooses among the servers.
import type { Client } from 'quoin/client';

type Log = (line: string) => void;

const greeters = (client: Client) => client.service<{ address: string }>('greeter');

/** Keeps `address` registered until the result is closed. If the process dies, it disappears after 5 seconds. */
export async function announce(client: Client, address: string, log: Log) {
  const registration = await greeters(client).register({ address }, { ttl: 5 });
  registration.on('lost', (error) => log(`not registered: ${error.message}`));
  registration.on('restored', () => log('registered again'));
  return registration;
}

/** Chooses the servers in turn. While the cluster is unreachable, it uses the last list that it has seen. */
export async function balancer(client: Client, log: Log) {
  const instances = await greeters(client).discover();
  instances.on('stale', () => log('the list of servers may be out of date'));
  instances.on('fresh', () => log('the list of servers is up to date'));
  let turn = 0;
  return {
    next() {
      const all = [...instances.values()];
      return all[turn++ % all.length]?.address;
    },
    close: () => instances.close(),
  };
}
