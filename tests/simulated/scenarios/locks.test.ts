/** Calls of the lock and election services that are abandoned or delayed at the worst moment. */
import assert from 'node:assert/strict';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import * as wire from '../../../src/rpc/wire/index.ts';
import { tryLock } from '../../../src/simulation/sim/workload/impatient-client.ts';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';

const name = encodeUtf8('n');
const lock = (lease: bigint) => ({
  path: '/v3lockpb.Lock/Lock',
  body: wire.LockRequest.toBytes({ name, lease }),
});
const campaign = (lease: bigint) => ({ ...lock(lease), path: '/v3electionpb.Election/Campaign' });
const unlock = (key: string) => ({
  path: '/v3lockpb.Lock/Unlock',
  body: wire.UnlockRequest.toBytes({ key: encodeUtf8(key) }),
});

function send(machine: Machine, { path, body }: { path: string; body: Uint8Array }) {
  let cancel = () => {};
  const response = new Promise<Uint8Array | string>((resolve) => {
    const message = (bytes: Uint8Array) => {
      resolve(bytes);
      return true;
    };
    const call = machine.call(path, body, { message, end: (_code, text) => resolve(text), lost() {} });
    cancel = () => call.cancel();
  });
  return Object.assign(response, { cancel });
}

/** Lease 1 holds the lock. */
async function held(cluster: ScenarioCluster) {
  const machines = await cluster.launch(3);
  const leader = await cluster.leader();
  for (const id of [1n, 2n]) await leader.client.grant(id, 3600);
  const grant = (await send(leader, campaign(1n))) as Uint8Array;
  await cluster.sleep(500);
  return { leader, follower: machines.find((each) => each !== leader)!, grant };
}

/** Resolves as soon as the leader has an entry that it has not applied. */
function appended(cluster: ScenarioCluster): Promise<void> {
  return new Promise((resolve) => {
    cluster.onEvent = () =>
      cluster.machines.some(({ process }) => process?.node.unapplied().length) && resolve();
  });
}

/** Lease 2 waits, and gives up while the holder's release is being committed. */
async function giveUpAtRelease(cluster: ScenarioCluster, via: Machine, request = lock(2n)): Promise<void> {
  const waiter = send(via, request);
  await cluster.sleep(200);
  void send(via, unlock('n/1'));
  await appended(cluster);
  waiter.cancel();
  await cluster.sleep(200);
}

for (const via of ['leader', 'follower'] as const) {
  for (const request of [lock(2n), campaign(2n)]) {
    scenario(
      `${request.path} at the ${via} leaves no key if it is abandoned as it becomes first`,
      async (cluster) => {
        const members = await held(cluster);
        await giveUpAtRelease(cluster, members[via], request);
        assert.equal(await members.leader.client.count(), 0);
      },
    );
  }
}

scenario('a leader that applies later than its followers frees an abandoned lock', async (cluster) => {
  const { leader, follower } = await held(cluster);
  await send(leader, unlock('n/1'));
  leader.writeMsMax = 300;
  for (let attempt = 0; attempt < 5; attempt++) {
    const call = send(follower, lock(2n));
    await appended(cluster);
    call.cancel();
    await cluster.sleep(2000);
    assert.equal(await leader.client.count(), 0);
  }
});

scenario('beside a member of an older release, the first key stays', async (cluster) => {
  const { leader, follower } = await held(cluster);
  leader.process!.network.failover!.rewritesLocks = (id) => id !== follower.memberId;
  await giveUpAtRelease(cluster, leader);
  assert.equal(await leader.client.get('n/2'), '');
});

for (const moment of ['in the log', 'applied', 'forgotten in a restart']) {
  scenario(
    `a late request to delete a key spares a recipe whose transaction is ${moment}`,
    async (cluster) => {
      const { leader, follower } = await held(cluster);
      let late: [Uint8Array, number] | undefined;
      follower.process!.member.locks.release = (...request) => {
        late = request;
      };
      await giveUpAtRelease(cluster, follower);
      const recipe = send(leader, tryLock('n', 2n));
      await appended(cluster);
      if (moment !== 'in the log') await recipe;
      if (moment === 'forgotten in a restart') {
        await cluster.sleep(500);
        await cluster.stop(...cluster.machines);
        await cluster.start(...cluster.machines);
      }
      (await cluster.leader()).process!.member.locks.accept(...late!);
      await cluster.sleep(200);
      assert.equal(await leader.client.get('n/2'), '');
    },
  );
}

scenario('a waiter whose key was deleted is not granted the lock', async (cluster) => {
  const { leader } = await held(cluster);
  const waiter = send(leader, lock(2n));
  await cluster.sleep(200);
  for (const key of ['n/2', 'n/1']) await send(leader, unlock(key));
  assert.equal(await waiter, 'mutex: session is expired');
});

for (const method of ['Unlock', 'Resign']) {
  scenario(`a delayed ${method} does not release what its lease has taken since`, async (cluster) => {
    const { leader, follower, grant } = await held(cluster);
    const body = wire.ResignRequest.toBytes({ leader: wire.CampaignResponse.decode(grant).leader });
    const release = method === 'Unlock' ? unlock('n/1') : { path: '/v3electionpb.Election/Resign', body };
    const { network } = follower.process!;
    const pass = network.send.bind(network);
    const delayed: Parameters<typeof pass>[0][] = [];
    network.send = (message) => void (message.kind === 'propose' ? delayed.push(message) : pass(message));
    const first = send(follower, release);
    await cluster.sleep(100);
    first.cancel();
    await send(leader, release);
    await send(leader, campaign(1n));
    network.send = pass;
    pass(delayed[0]!);
    await cluster.sleep(200);
    assert.equal(await leader.client.get('n/1'), '');
  });
}
