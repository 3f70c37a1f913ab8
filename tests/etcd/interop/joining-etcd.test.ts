/** The first start of a member that was added to a running cluster of real etcd: what it finds out there before it begins. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peerQueries } from '../../../src/host/embed/peer-network.ts';
import { systemClock } from '../../../src/host/node/clock.ts';
import { firstStart } from '../../../src/member/lifecycle/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { sha1 } from '../../support/fixtures/server/member-fixture.ts';
import { freePort, MemberProcess, skipWithoutServer } from '../../support/harness/index.ts';

test('a joiner learns the member list, and that the members run etcd', {
  skip: skipWithoutServer('etcd'),
}, async (t) => {
  const etcd = await MemberProcess.launch('etcd');
  t.after(() => etcd.kill9());
  await using client = connect({ endpoints: [etcd.endpoint] });
  const peerUrl = `http://127.0.0.1:${await freePort()}`;
  const options = {
    name: 'new',
    initialCluster: new Map([
      [etcd.name, [etcd.peerUrl]],
      ['new', [peerUrl]],
    ]),
    initialClusterState: 'existing',
    initialClusterToken: '',
  } as const;
  const ports = {
    sha1,
    clock: systemClock,
    sink: { log: () => {} },
    http: peerQueries(undefined),
  };
  await assert.rejects(
    firstStart(options, ports),
    /^BootstrapError: error validating peerURLs .*: member count is unequal$/,
  );
  const { member, members, header } = await client.rpc.cluster.memberAdd({
    peerUrls: [peerUrl],
    isLearner: true,
  });
  const { metadata, founders, remotes, versions } = await firstStart(options, ports);
  assert.deepEqual(metadata, { clusterId: header!.clusterId, memberId: member!.id });
  assert.deepEqual(founders, []);
  assert.deepEqual(
    remotes.map(({ id }) => id),
    members.map(({ id }) => id).filter((id) => id !== member!.id),
  );
  assert.match(versions!.server, /^3\.[5-7]\.0$/);
  // etcd decides upon the version seconds after the first start.
  assert.equal(versions!.cluster ?? versions!.server, versions!.server);
});
