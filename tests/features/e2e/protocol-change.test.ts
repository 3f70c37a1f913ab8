/** A running cluster goes over from Quoin's own peer protocol to etcd's, once every member is told so. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.js';
import {
  ClusterProcess,
  eventually,
  httpGet,
  type MemberProcess,
  skipWithoutServer,
} from '../../support/harness/index.js';

async function speaksEtcd({ peerUrl }: MemberProcess): Promise<boolean> {
  return (await httpGet(`${peerUrl}/raft/probing`, 3000)).status === 200;
}

async function restart(member: MemberProcess, ...flags: string[]): Promise<void> {
  await member.stop();
  member.addFlags(...flags);
  await member.start();
}

describe('from the own peer protocol to that of etcd', { skip: skipWithoutServer('quoin') }, () => {
  test('all members are switched one by one, while clients write', async (t) => {
    const cluster = await ClusterProcess.prepare('quoin');
    t.after(() => cluster.stop());
    const { members } = cluster;
    for (const member of members) member.addFlags('--peer-protocol=quoin');
    await cluster.start();
    await using client = connect({ endpoints: members.map(({ endpoint }) => endpoint) });
    let isOver = false;
    let written = 0;
    const key = Buffer.from('counter');
    const writing = (async (): Promise<void> => {
      for (let i = 1; !isOver; i++) {
        await client.rpc.kv.put({ key, value: Buffer.from(`${i}`) }, { timeoutMs: 5000 }).then(
          () => {
            written = i;
          },
          () => {},
        );
      }
    })();
    const [first, second, third] = members as [MemberProcess, MemberProcess, MemberProcess];
    await restart(first, '--peer-protocol=etcd');
    await restart(second, '--peer-protocol=etcd');
    assert.equal(await speaksEtcd(second), false, 'one is not told yet');
    await restart(third, '--peer-protocol=etcd');
    for (const member of members)
      await eventually(() => speaksEtcd(member), { details: () => cluster.describe() });
    // It comes back with a log of both kinds of words, or with a state.
    await first.kill9();
    await first.start();
    await cluster.agree();
    // From here on they know nothing else, whatever they are told.
    for (const member of members) await restart(member, '--peer-protocol=quoin');
    assert.equal(await speaksEtcd(second), true);
    isOver = true;
    await writing;
    const { kvs } = await client.rpc.kv.range({ key });
    assert.ok(written > 0);
    assert.ok(Number(Buffer.from(kvs[0]!.value).toString()) >= written, 'no acknowledged write is lost');
    const program = skipWithoutServer('etcd') === false ? 'etcd' : 'quoin';
    const newcomer = await cluster.add(second, { program });
    await newcomer.start();
    await cluster.agree();
  });
});
