/** A member's disk hangs while its old records are not in the page cache. */
import assert from 'node:assert/strict';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import * as wire from '../../../src/rpc/wire/index.ts';
import { GO_CLIENT } from '../../../src/simulation/sim/sim-call.ts';
import { PageCache } from '../../support/fixtures/mvcc/page-cache.ts';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';

const AWAY = wire.Reason.DISK_STALLED.message;
const key = encodeUtf8('old');

/** Returns the member in that role, with a cache that is empty and a disk that hangs until `resume`. */
async function hang(cluster: ScenarioCluster, role: 'leader' | 'follower') {
  const caches = new Map<object, PageCache>();
  cluster.wrappers.pageCache = (machine) => {
    const read = (complete: () => void): void => machine.devices.backend.operate(1, 'load', complete);
    caches.set(machine, new PageCache({ now: () => cluster.queue.now, read }));
    return caches.get(machine)!.wrap(machine.backend);
  };
  const machines = await cluster.launch(3);
  await machines[0]!.client.put('old', 'value');
  await cluster.agree(machines);
  await cluster.stop(...machines);
  await cluster.start(...machines);
  const leader = await cluster.leader();
  await leader.client.grant(1n, 3);
  await cluster.sleep(1000);
  const sick = role === 'leader' ? leader : machines.find((each) => each !== leader)!;
  const cache = caches.get(sick)!;
  cache.evict();
  cache.blockedReads = 0;
  const resume = sick.devices.backend.stall();
  const renewFor = async (ms: number): Promise<void> => {
    for (const end = cluster.queue.now + ms; cluster.queue.now < end; await cluster.sleep(500))
      assert.equal(await cluster.until(() => sick.client.renew(1n)), 3);
  };
  return { machines, sick, healthy: machines.find((each) => each !== sick)!, cache, resume, renewFor };
}

function send(machine: Machine, method: string, body: Uint8Array, fields: Record<string, string> = {}) {
  const seen = { state: 'open', messages: 0 };
  const end = (_code: number, text: string): void => {
    seen.state = text || 'ok';
  };
  const call = machine.call(`/etcdserverpb.${method}`, body, {
    message: () => ++seen.messages > 0,
    end,
    lost() {},
  });
  Object.assign(call, { fields });
  return seen;
}

for (const role of ['follower', 'leader'] as const) {
  scenario(`a ${role} sends away only the calls that need its hung disk`, async (cluster) => {
    const { sick, healthy, cache, resume, renewFor } = await hang(cluster, role);
    const createRequest = wire.WatchCreateRequest.create({ key, prevKv: true });
    const watch = wire.WatchRequest.toBytes(wire.WatchRequest.create({ createRequest }));
    const watches = [GO_CLIENT, {}].map((fields) => send(sick, 'Watch/Watch', watch, fields));
    const get = send(sick, 'KV/Range', wire.RangeRequest.toBytes(wire.RangeRequest.create({ key })));
    await cluster.sleep(1100);
    await healthy.client.put('old', 'other');
    await renewFor(10_000);
    await sick.client.put('new', 'v');
    assert.equal(await sick.client.get('new'), 'v');
    assert.deepEqual(
      [get.state, watches],
      [
        AWAY,
        [
          { state: AWAY, messages: 1 },
          { state: 'open', messages: 1 },
        ],
      ],
    );
    resume();
    await cluster.until(() => watches[1]!.messages === 2);
    assert.equal(cache.blockedReads, 0);
  });

  scenario(
    `a ${role} that cannot apply without its hung disk gives way, and keeps the leases`,
    async (cluster) => {
      const { machines, sick, healthy, cache, resume, renewFor } = await hang(cluster, role);
      const compare = [
        wire.Compare.create({ key, target: wire.CompareTarget.VALUE, value: encodeUtf8('value') }),
      ];
      const success = [
        wire.RequestOp.create({ requestPut: wire.PutRequest.create({ key: encodeUtf8('won') }) }),
      ];
      const txn = send(healthy, 'KV/Txn', wire.TxnRequest.toBytes({ compare, success, failure: [] }));
      await renewFor(12_000);
      assert.deepEqual([txn.state, sick.isLeader], ['ok', false]);
      await assert.rejects(sick.client.put('new', 'v'), new RegExp(AWAY));
      assert.equal(cache.blockedReads, 0);
      resume();
      await cluster.agree(machines);
    },
  );
}
