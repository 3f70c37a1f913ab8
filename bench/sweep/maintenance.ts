/** A member's status, and what reads or rewrites its whole store. */
import { equal, ok } from 'node:assert/strict';
import { CLUSTER_METHODS, MAINTENANCE_METHODS, SNAPSHOT } from '../../src/clients/client/index.ts';
import { sleep } from '../../tests/support/harness/index.ts';
import { type Client, inParallel } from './client.ts';
import { newNumber, padded, VALUE_BYTES, valueAt } from './data.ts';
import { ALONE, type Group, READERS, type Row, row, type Traits, type Work } from './row.ts';
import { Server } from './server.ts';
import { MANY } from './store.ts';
import { offlineDefragmentation } from './tools.ts';

const { alarm, defragment, hash, hashKv, status } = MAINTENANCE_METHODS;
const { memberAdd, memberList, memberRemove } = CLUSTER_METHODS;
const { count, prefix } = MANY;
const SLOW: Traits = { isSlow: true };

const expectAllKeys = (client: Client): Promise<void> => client.expectKeys(prefix, count);

function hashing(name: string, call: (client: Client) => Promise<{ hash: number }>): Row {
  return row(`status/${name}/${count}`, ALONE, ({ client }) => ({
    // The last hash must not be valid any more.
    before: () => client.put('mark'),
    step: async () => ok((await call(client)).hash > 0, 'no hash'),
  }));
}

export const statusRows = [
  row(
    'status/status/1',
    READERS,
    ({ client }) =>
      async () =>
        ok((await client.call(status, {})).dbSize > 0),
  ),
  row(
    'status/member-list/1',
    READERS,
    ({ client }) =>
      async () =>
        equal((await client.call(memberList, {})).members.length, 1),
  ),
  row(
    'status/alarm-list/1',
    READERS,
    ({ client }) =>
      async () =>
        equal((await client.call(alarm, {})).alarms.length, 0),
  ),
  hashing('hashkv', (client) => client.call(hashKv, {})),
  hashing('hash', (client) => client.call(hash, {})),
  row(`store/snapshot/${count}`, ALONE, ({ client }) => async () => {
    const size = (await client.collect(SNAPSHOT, {})).reduce((sum, { blob }) => sum + blob.length, 0);
    ok(size > count * VALUE_BYTES, 'the snapshot is too small');
  }),
];

function restart(name: string, signal: NodeJS.Signals): Row {
  return row(`store/${name}/${count}`, SLOW, (server) => ({
    before: () => server.client.put('mark').then(() => server.stop(signal)),
    step: () => server.start(expectAllKeys),
  }));
}

/** They come last, because they change the file and leave a member whose code is not optimized yet. */
export const restartRows = [
  row(`store/defragment/${count}`, SLOW, ({ client }) => ({
    step: () => client.call(defragment, {}),
    after: () => expectAllKeys(client),
  })),
  offlineDefragmentation,
  restart('restart', 'SIGTERM'),
  restart('restart-after-kill', 'SIGKILL'),
];

function joining(leader: Server): Work {
  const { client } = leader;
  let [learner, id] = [leader, 0n];
  return {
    async before() {
      learner = await Server.prepare(leader.program, { name: `m${newNumber()}` });
      const { peerUrl, initialCluster } = learner.process;
      const both = `${leader.process.initialCluster},${initialCluster}`;
      learner.process.addFlags(`--initial-cluster=${both}`, '--initial-cluster-state=existing');
      id = (await client.call(memberAdd, { peerUrls: [peerUrl], isLearner: true })).member!.id;
    },
    async step() {
      let isOver = false;
      // After its snapshot, etcd may wait for another entry before it serves.
      const write = async (): Promise<void> => {
        for (; !isOver; await sleep(50)) await client.put('mark');
      };
      await Promise.all([write(), learner.start(expectAllKeys).finally(() => (isOver = true))]);
    },
    after: () => learner.discard().then(() => client.call(memberRemove, { id })),
    cpuMs: () => leader.cpuMs() + learner.cpuMs(),
  };
}

/** The leader keeps so little of its log that a new member needs a snapshot. */
export const joinGroup: Group = {
  options: {
    flags: ['--snapshot-count=100', '--snapshot-catchup-entries=10', '--strict-reconfig-check=false'],
  },
  async fill({ client }) {
    await client.fill(count, (i) => [`${prefix}pod-${padded(i)}`, valueAt(i)]);
    await inParallel(6000, 32, () => client.put('mark'));
  },
  rows: [row(`store/join/${count}`, SLOW, joining)],
};
