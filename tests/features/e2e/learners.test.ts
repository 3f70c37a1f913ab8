/** Learners in a new cluster, where etcd's protocol alone would allow less than release 0.1 did. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  channelCredentials,
  eventually,
  freePort,
  httpGet,
  skipWithoutServer,
  TestAuthority,
} from '../../support/harness/index.ts';

const options = { skip: skipWithoutServer('quoin') };
const LENIENT = '--strict-reconfig-check=false';

test('the learner limit of the member that gets the request applies to all', options, async (t) => {
  const cluster = await ClusterProcess.prepare('quoin', { size: 2, flags: [LENIENT] });
  t.after(() => cluster.stop());
  for (const [i, member] of cluster.members.entries()) member.addFlags(`--max-learners=${3 - i}`);
  await cluster.start();
  const { clientUrl, endpoint } = cluster.members[0]!;
  await eventually(async () => (await httpGet(`${clientUrl}/version`)).body.includes('"etcdcluster":"3.6'));
  const [asked, other] = [connect(endpoint), connect(cluster.members[1]!.endpoint)];
  for (const client of [asked, other]) t.after(() => client.close());
  const add = async () =>
    asked.cluster.memberAdd({ peerUrls: [`http://127.0.0.1:${await freePort()}`], isLearner: true });
  for (let i = 0; i < 3; i++) await add();
  await assert.rejects(add(), /too many learner/);
  assert.equal((await other.cluster.memberList({ linearizable: true })).members.length, 5);
});

test('root, identified by its certificate, can promote through a follower', options, async (t) => {
  const authority = await TestAuthority.make('clients');
  const [server, root] = await Promise.all([authority.issue(), authority.issue({ commonName: 'root' })]);
  const access = { ca: authority.ca, ...root };
  const flags = [
    LENIENT,
    `--cert-file=${server.cert}`,
    `--key-file=${server.key}`,
    `--trusted-ca-file=${authority.ca}`,
    '--client-cert-auth',
  ];
  const cluster = await ClusterProcess.launch('quoin', { size: 2, flags, tls: { clients: access } });
  t.after(() => cluster.stop());
  const [follower] = await cluster.followers();
  const client = connect(follower!.endpoint, { credentials: channelCredentials(access) });
  t.after(() => client.close());
  await client.auth.userAdd({ name: 'root', options: { noPassword: true } });
  await client.auth.roleAdd({ name: 'root' });
  await client.auth.userGrantRole({ user: 'root', role: 'root' });
  await client.auth.enable({});
  const { member } = await client.cluster.memberAdd({
    peerUrls: [`http://127.0.0.1:${await freePort()}`],
    isLearner: true,
  });
  await assert.rejects(client.cluster.memberPromote({ id: member!.id }), /which is in sync with leader/);
});
