/** Requests that a follower forwards, and changes of the cluster. */
import assert from 'node:assert/strict';
import { eventually, freePort } from '../../../support/harness/index.ts';
import type { Kind, Workload } from '../kind.ts';
import type { Setup, Site } from '../site.ts';

const setup: Setup = { size: 3, tls: ['peers'], flags: () => ['--strict-reconfig-check=false'] };
const YEAR_SECONDS = 365 * 86_400;
/** One key in so many survives its round, until this many newer ones have. */
const [SURVIVOR_EVERY, SURVIVORS] = [100, 40];

function keys(site: Site): Workload {
  const { client } = site;
  const survivors: string[] = [];
  return {
    async event(n) {
      if (n % SURVIVOR_EVERY !== 0) return client.put(`short/${n}`, 'v');
      survivors.push(`survivor/${n}`);
      return client.put(`survivor/${n}`, 'v');
    },
    async settle() {
      await client.rpc.kv.deleteRange({ key: Buffer.from('short/'), rangeEnd: Buffer.from('short0') });
      await Promise.all(survivors.splice(0, survivors.length - SURVIVORS).map((key) => client.delete(key)));
      await site.compact();
    },
  };
}

async function renewals(site: Site): Promise<Workload> {
  const { rpc } = site.client;
  const { id } = await eventually(() => rpc.lease.grant({ ttl: YEAR_SECONDS }));
  let stream = rpc.keepAlive();
  site.defer(() => stream.cancel());
  return {
    async event() {
      stream.send({ id });
      const { value } = await stream.next().catch((error) => {
        stream = rpc.keepAlive();
        throw error;
      });
      assert.ok(value!.ttl > 0);
    },
  };
}

function expiries(site: Site): Workload {
  const { client } = site;
  return {
    async event(n) {
      const { id } = await client.rpc.lease.grant({ ttl: 1 });
      await client.rpc.kv.put({ key: Buffer.from(`leased/${n}`), lease: id });
    },
    async settle() {
      assert.equal(await client.prefix('leased/').count(), 0);
      await site.compact();
    },
  };
}

/** Two callers contend for each lock. */
function locks(site: Site): Workload {
  const { lease, lock } = site.client.rpc;
  return {
    async event(n) {
      const { id } = await lease.grant({ ttl: 20 });
      const { key } = await lock.lock({ name: Buffer.from(`lock/${n >> 1}`), lease: id });
      await lock.unlock({ key });
      await lease.revoke({ id });
    },
    settle: () => site.compact(),
  };
}

function leaderChanges(site: Site): Workload {
  const clients = site.cluster.members.map(({ endpoint }) => site.connect(endpoint));
  site.defer(() => Promise.all(clients.map((client) => client.close())));
  return {
    async event() {
      const statuses = await Promise.all(clients.map(({ rpc }) => rpc.maintenance.status()));
      const from = statuses.findIndex(({ header, leader }) => header!.memberId === leader);
      assert.ok(from >= 0, 'there is no leader');
      const targetId = statuses[(from + 1) % clients.length].header!.memberId;
      await clients[from].rpc.maintenance.moveLeader({ targetId });
    },
  };
}

/** Adds a learner that never starts, and removes it. */
function memberChanges({ client }: Site): Workload {
  const { cluster } = client.rpc;
  return {
    async event() {
      const leftOver = (await cluster.memberList()).members.find(({ isLearner }) => isLearner);
      const peerUrls = [`https://127.0.0.1:${await freePort()}`];
      const { id } = leftOver ?? (await cluster.memberAdd({ peerUrls, isLearner: true })).member!;
      await cluster.memberRemove({ id });
    },
  };
}

function peerRestarts({ cluster, client }: Site): Workload {
  const peer = cluster.members[2];
  return {
    subjects: cluster.members.slice(0, 2),
    async event(n) {
      await peer.stop(n % 2 === 0 ? 'SIGKILL' : 'SIGTERM');
      await client.put('key', 'v');
      await peer.start();
    },
  };
}

export const CLUSTER_KINDS: readonly Kind[] = [
  { name: 'keys', setup, events: 4000, parallel: 200, prepare: keys },
  {
    name: 'reads',
    setup,
    events: 2000,
    parallel: 50,
    prepare: ({ client }) => ({ event: (n) => client.get(n % 2 === 0 ? 'compacted' : `absent/${n}`) }),
  },
  { name: 'renewals', setup, events: 2000, parallel: 50, prepare: renewals },
  { name: 'expired-leases', setup, events: 500, parallel: 100, prepare: expiries },
  { name: 'locks', setup, events: 200, parallel: 40, prepare: locks },
  { name: 'compactions', setup, events: 25, prepare: (site) => ({ event: () => site.compact() }) },
  { name: 'leader-changes', setup, events: 24, prepare: leaderChanges },
  // A member keeps the ID of each removed member, as etcd does, and the metrics of up to 1,024 of them.
  {
    name: 'member-changes',
    setup,
    events: 12,
    leaves: { heap: 2500, buffers: 700, malloc: 700 },
    prepare: memberChanges,
  },
  { name: 'peer-restarts', setup, events: 4, prepare: peerRestarts },
];
