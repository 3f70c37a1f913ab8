/** What doctor and the console conclude when no majority responds, and what the console calls a cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterNameOf, Identity } from '../../../../src/admin/console/identity.ts';
import { pictureOf } from '../../../../src/admin/console/picture.ts';
import { withoutLogin } from '../../../../src/admin/doctor/checks/majority.ts';
import type { EndpointFacts, MemberFacts } from '../../../../src/admin/doctor/facts.ts';
import { Metrics } from '../../../../src/admin/doctor/index.ts';
import { endpointWith, factsOf, memberWith, metricsWith, silentMember, statusWith } from './healthy.ts';

const survivor = memberWith(1, { status: statusWith(1n, { leader: 0n }) });

function missing(
  state: EndpointFacts['state'],
  problem: string,
  failure?: EndpointFacts['failure'],
): (id: number) => MemberFacts {
  return (id) => ({
    ...silentMember(id),
    endpoints: [endpointWith(`http://10.0.0.${id}:2379`, { state, problem, failure })],
  });
}
const down = missing('closed', 'connect ECONNREFUSED', 'refused');
const dropped = missing('closed', 'no connection in 1000 ms');
const denied = missing('denied', 'etcdserver: user name is empty');
const untrusted = missing('refused', 'unable to verify the first certificate', 'untrusted');

/** A member on another host that advertises the default client URL. */
function local(id: number): MemberFacts {
  const url = 'http://localhost:2379';
  const endpoints = [endpointWith(url, { state: 'closed', failure: 'refused' })];
  return { ...silentMember(id), clientUrls: [url], endpoints };
}
const onThisHost = (id: number): MemberFacts => ({ ...local(id), peerUrls: [`http://127.0.0.1:238${id}`] });

for (const [name, members, self, state, isForceNamed] of [
  ['two members are down', [survivor, down(2), down(3)], undefined, 'stopped', true],
  ['one is down, and one out of reach', [survivor, down(2), dropped(3)], undefined, 'stopped', false],
  ['two are out of reach', [survivor, dropped(2), dropped(3)], undefined, 'cut-off', false],
  ['two on other hosts advertise loopback', [survivor, local(2), local(3)], undefined, 'cut-off', false],
  ['peers that advertise loopback are down', [survivor, local(2), local(3)], 1n, 'stopped', false],
  ['two on this host are down', [survivor, onThisHost(2), onThisHost(3)], undefined, 'stopped', true],
  ['the one in reach has a leader', [memberWith(1), down(2), down(3)], undefined, 'cut-off', false],
  ['a member finds the ports of its peers closed', [survivor, down(2), down(3)], 1n, 'stopped', false],
  ['a member cannot reach its peers', [survivor, dropped(2), dropped(3)], 1n, 'cut-off', false],
  ['every port is closed', [1, 2, 3].map(down), undefined, 'unreachable', false],
  ['none is in reach', [1, 2, 3].map(dropped), undefined, 'cut-off', false],
  ['the login is rejected', [denied(1), denied(2), down(3)], undefined, 'refused', false],
  ['the certificates are not trusted', [1, 2, 3].map(untrusted), undefined, 'refused', false],
  ["the peers' certificates are not trusted", [survivor, untrusted(2), untrusted(3)], 1n, 'refused', false],
] as const) {
  test(`${name}: ${state}`, () => {
    const picture = pictureOf({ facts: factsOf(members), electionMs: 1000, ...(self && { self }) });
    const advice = picture.findings.map(({ remedy }) => remedy).join();
    assert.deepEqual([picture.state, advice.includes('--force-new-cluster')], [state, isForceNamed]);
  });
}

test('without a login, closed endpoints are no evidence for --force-new-cluster', () => {
  const peers = [2, 3].map((id) => `etcd_network_active_peers{Local="1",Remote="${id}"} 0\n`).join('');
  const first = endpointWith('http://10.0.0.1:2379', { state: 'leaderless', metrics: new Metrics(peers) });
  const findingWith = (...others: MemberFacts[]) =>
    withoutLogin([first, ...others.flatMap(({ endpoints }) => endpoints)])!;
  const { remedy, variant } = findingWith(down(4), down(5));
  assert.doesNotMatch(remedy, /--force-new-cluster/);
  assert.equal(variant, 'unconfirmed');
  // The list still has two members that were replaced.
  assert.equal(findingWith(dropped(2), dropped(3), down(4), down(5)).variant, 'cut-off');
});

test('a disk that was slow in the past needs no attention', () => {
  const stateWith = (seconds: number) => {
    const metrics = metricsWith({
      'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.008"}': 9000,
      quoin_disk_wal_fsync_recent_seconds: seconds,
    });
    const { state, findings } = pictureOf({ facts: factsOf([memberWith(1, { metrics })]), electionMs: 1000 });
    return [state, findings.length];
  };
  assert.deepEqual([...stateWith(0.001), ...stateWith(0.5)], ['healthy', 0, 'attention', 1]);
});

test("a cluster is named after the common part of its members' names or hosts", () => {
  const nameOf = (...pairs: string[]) =>
    clusterNameOf(
      pairs.map((pair) => ({ name: pair.split('@')[0]!, peerUrls: [`https://${pair.split('@')[1]}:2380`] })),
    );
  assert.equal(nameOf('prod-etcd-10@10.0.0.1', 'prod-etcd-11@10.0.0.2', '@10.0.0.3'), 'prod-etcd');
  assert.equal(nameOf('etcd-0@etcd-0.etcd.staging.svc', 'etcd-1@etcd-1.etcd.staging.svc'), 'etcd.staging');
  assert.equal(nameOf('m1@10.0.0.1', 'm2@10.0.0.2'), undefined);
  assert.equal(nameOf('default@localhost'), undefined);
});

test("a link to another member's console leads to that member's host", () => {
  const linkTo = (url: string) => {
    const other = memberWith(2, { metrics: new Metrics(`quoin_console_info{url="${url}"} 1\n`) });
    const observation = { facts: factsOf([memberWith(1), other]), electionMs: 1000, self: 1n };
    const identity = new Identity();
    identity.note(observation);
    return identity.consoleUrlOf(other, observation);
  };
  assert.equal(linkTo('https://0.0.0.0:2382'), 'https://10.0.0.2:2382');
  assert.equal(linkTo('http://127.0.0.1:2382'), undefined);
});
