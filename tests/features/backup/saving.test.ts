/** A snapshot has every acknowledged write, or the call fails and names the rescue. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ClusterProcess, type MemberProcess, tempDir } from '../../support/harness/index.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';
import { bytes, clientOf, enableAuth, FAST_ELECTIONS, fails, succeeds } from './support.ts';

const RESCUE = /snapshot save --consistency=s.*quoinutl export/;
const newFile = (): string => join(tempDir('snapshot'), 'saved.db');

async function launch(t: TestContext) {
  const cluster = await ClusterProcess.launch('quoin', { size: 3, flags: FAST_ELECTIONS });
  const leader = await cluster.leader();
  const client = clientOf([leader]);
  t.after(() => {
    client.close();
    return cluster.stop();
  });
  const [follower, other] = cluster.members.filter((member) => member !== leader) as [
    MemberProcess,
    MemberProcess,
  ];
  const put = (value: string) => client.rpc.kv.put({ key: bytes('key'), value: bytes(value) });
  return { cluster, leader, follower, other, rpc: client.rpc, put };
}

async function savedBy({ endpoint }: { readonly endpoint: string }, ...flags: string[]): Promise<string> {
  const file = newFile();
  await succeeds('quoinctl', [`--endpoints=${endpoint}`, 'snapshot', 'save', file, ...flags]);
  return readFileSync(file, 'latin1');
}

test('a member that has missed a write saves it after an election', async (t) => {
  const { leader, follower, put } = await launch(t);
  follower.pause();
  await put('ACKNOWLEDGED');
  leader.pause();
  const saving = savedBy(follower);
  follower.resume();
  assert.match(await saving, /ACKNOWLEDGED/);
  await leader.kill9();
});

test('a learner saves the last write', async (t) => {
  const { cluster, leader, put } = await launch(t);
  const learner = await cluster.add(leader, { isLearner: true });
  await learner.start();
  await put('ACKNOWLEDGED');
  assert.match(await savedBy(learner), /ACKNOWLEDGED/);
});

test('without a majority a save fails on every path, and a serializable one succeeds', async (t) => {
  const { leader, follower, other, put } = await launch(t);
  await put('ACKNOWLEDGED');
  const proxy = await ProxyProcess.launch('grpc-proxy', [`--endpoints=${leader.endpoint}`]);
  t.after(() => proxy.stop());
  await Promise.all([follower.kill9(), other.kill9()]);
  const viaGateway = (headers: Record<string, string>) =>
    fetch(`${leader.clientUrl}/v3/maintenance/snapshot`, { method: 'POST', body: '{}', headers });
  const refused = async ({ endpoint }: { readonly endpoint: string }): Promise<void> => {
    const file = newFile();
    writeFileSync(file, 'the last good file');
    await fails(RESCUE, 'quoinctl', [`--endpoints=${endpoint}`, 'snapshot', 'save', file]);
    assert.equal(readFileSync(file, 'utf8'), 'the last good file');
  };
  await Promise.all([refused(leader), refused(proxy)]);
  const response = await viaGateway({ 'Grpc-Metadata-hasleader': 'true' });
  assert.equal(response.status, 400);
  assert.match(await response.text(), RESCUE);

  for (const each of [leader, proxy]) assert.match(await savedBy(each, '--consistency=s'), /ACKNOWLEDGED/);
  assert.match(
    await (await viaGateway({ 'Grpc-Metadata-quoin-consistency': 'serializable' })).text(),
    /"blob"/,
  );
});

test('without a majority a save with a password fails, and names the rescue', async (t) => {
  const { leader, follower, other, rpc } = await launch(t);
  await enableAuth(rpc, 'secret');
  await Promise.all([follower.kill9(), other.kill9()]);
  const words = [`--endpoints=${leader.endpoint}`, '--user=root:secret', 'snapshot', 'save'];
  await Promise.all(
    [[], ['--consistency=s']].map((flags) =>
      fails(/quoinutl export/, 'quoinctl', [...words, newFile(), ...flags]),
    ),
  );
});

test('a save from a member that has restarted without a majority fails, and names the rescue', async (t) => {
  const { leader, follower, other } = await launch(t);
  const proxy = await ProxyProcess.launch('grpc-proxy', [`--endpoints=${leader.endpoint}`]);
  t.after(() => proxy.stop());
  await Promise.all([leader, follower, other].map((member) => member.kill9()));
  leader.spawn();
  await Promise.all(
    [leader, proxy].map(({ endpoint }) =>
      fails(/quoinutl export/, 'quoinctl', [`--endpoints=${endpoint}`, 'snapshot', 'save', newFile()]),
    ),
  );
});

test('a save with a password from a learner does not blame the majority', async (t) => {
  const { cluster, leader, rpc } = await launch(t);
  const learner = await cluster.add(leader, { isLearner: true });
  await learner.start();
  await enableAuth(rpc, 'secret');
  const words = [`--endpoints=${learner.endpoint}`, '--user=root:secret', 'snapshot', 'save', newFile()];
  const { stderr } = await fails(/use a voting member/, 'quoinctl', words);
  assert.doesNotMatch(stderr, /majority/);
});
