/** A member of etcd's and one of Quoin's in a cluster: what one takes the other takes, and what one refuses the other refuses. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  type MemberProcess,
  RawClient,
  skipWithoutServer,
} from '../../support/harness/index.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const ROOT = { name: 'root', password: 'secret' };
const NAME_BYTES = [1024, 1025, 1900, 1901, 5000, 32_768];

describe('etcd and Quoin in one cluster', { skip }, () => {
  let cluster: ClusterProcess;
  let etcd: MemberProcess;
  let quoin: MemberProcess;
  const clients = new Map<MemberProcess, Client>();

  before(async () => {
    cluster = await ClusterProcess.launch('etcd', { size: 1 });
    etcd = cluster.members[0]!;
    quoin = await cluster.add(etcd, { program: 'quoin' });
    await quoin.start();
    for (const member of [etcd, quoin]) clients.set(member, connect({ endpoints: [member.endpoint] }));
  });
  after(async () => {
    for (const client of clients.values()) client.close();
    await cluster.stop();
  });

  test('users and roles with long names are the same at both, also after a start', async () => {
    for (const [i, length] of NAME_BYTES.entries()) {
      const { auth } = clients.get(i % 2 === 0 ? etcd : quoin)!.rpc;
      const name = `${i}`.padEnd(length, 'n');
      await auth.userAdd({ name, options: { noPassword: true } });
      await auth.roleAdd({ name });
      await auth.userGrantRole({ user: name, role: name });
    }
    const tooLong = 'n'.repeat(32_769);
    await assert.rejects(clients.get(quoin)!.rpc.auth.roleAdd({ name: tooLong }), /request is too large/);
    const both = async (): Promise<string[][]> => {
      const all = [etcd, quoin].map(async (member) => {
        const { auth } = clients.get(member)!.rpc;
        const [{ users }, { roles }] = await Promise.all([auth.userList({}), auth.roleList({})]);
        return [...users, ...roles].map((name) => `${name[0]} ${name.length}`);
      });
      return Promise.all(all);
    };
    const [one, other] = await both();
    assert.equal(one!.length, 2 * NAME_BYTES.length);
    assert.deepEqual(other, one);
    await quoin.stop();
    await quoin.start();
    assert.deepEqual(await both(), [one, one]);
  });

  test('a promotion that comes by the peers’ port needs the token of root', async () => {
    const { rpc } = clients.get(etcd)!;
    await rpc.auth.userAdd(ROOT);
    await rpc.auth.roleAdd({ name: 'root' });
    await rpc.auth.userGrantRole({ user: 'root', role: 'root' });
    const learner = await cluster.add(etcd, { program: 'quoin', isLearner: true });
    await learner.start();
    const id = (await cluster.status(learner))!.memberId;
    const promote = async (via: MemberProcess, headers: Record<string, string>): Promise<string> => {
      const response = await fetch(`${via.peerUrl}/members/promote/${id}`, { method: 'POST', headers });
      return `${response.status} ${await response.text()}`;
    };
    for (const leader of [etcd, quoin]) {
      await cluster.lead(leader);
      await rpc.auth.authEnable({});
      const { token } = await rpc.auth.authenticate(ROOT);
      assert.match(await promote(leader, {}), /^500/, leader.program);
      assert.match(await promote(leader, { Authorization: 'wrong.1' }), /^500/, leader.program);
      if (leader === quoin) {
        assert.match(await promote(leader, { Authorization: token }), /^200/);
        assert.match(await promote(leader, { Authorization: token }), /^412/);
      }
      const raw = new RawClient(etcd.endpoint);
      const response = await raw.unary('/etcdserverpb.Auth/AuthDisable', new Uint8Array(0), { token });
      raw.close();
      assert.equal(response.code, 0, response.message);
    }
  });
});
