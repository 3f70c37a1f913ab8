import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { StateMachineFixture } from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { ClusterVersion, DowngradeTarget, RequestKind } from '../../../rpc/wire/index.ts';
import type { Member } from '../member.ts';
import { VersionMonitor } from './version-monitor.ts';

/** Creates a leader with two peers whose versions the test sets. Its proposals are applied immediately. */
function leader(versions: Record<string, string | undefined>) {
  const fixture = new StateMachineFixture(undefined, 'etcd');
  for (const id of [1n, 2n, 3n]) {
    fixture.cluster.add({
      id,
      name: `m${id}`,
      peerUrls: [`http://m${id}:1`],
      clientUrls: [],
      isLearner: false,
    });
  }
  const clock = new ManualClock();
  const member = {
    isLeader: true,
    machine: fixture.machine,
    options: { memberId: 1n },
    propose: (kind: RequestKind, body: Uint8Array) => void fixture.applyBytes(kind, body),
  } as unknown as Member;
  const asked: bigint[] = [];
  const queries = {
    versions: (
      peer: bigint,
      done: (response: { server: string; cluster: undefined } | undefined) => void,
    ) => {
      asked.push(peer);
      const server = versions[String(peer)];
      done(server === undefined ? undefined : { server, cluster: undefined });
    },
  };
  const monitor = new VersionMonitor(
    member,
    queries,
    { clock, sink: { log: () => {} } },
    () => versions['1']!,
  );
  monitor.start();
  const look = (): string => {
    clock.advance(4000);
    return fixture.machine.version.text;
  };
  return { fixture, look, asked };
}

test('the cluster version rises to the lowest member version, once all have reported theirs', () => {
  const versions: Record<string, string | undefined> = { 1: '3.6.0', 2: '3.5.30', 3: undefined };
  const { look } = leader(versions);
  assert.equal(look(), '');
  versions['3'] = '3.6.14';
  assert.equal(look(), '3.5.0');
  versions['2'] = '3.6.14';
  assert.equal(look(), '3.6.0');
  versions['2'] = '3.5.30';
  assert.equal(look(), '3.6.0', 'it does not fall by itself');
});

test('a downgrade lowers the cluster version first, and ends when all members run it', () => {
  const versions: Record<string, string | undefined> = { 1: '3.6.0', 2: '3.6.14', 3: '3.6.14' };
  const { fixture, look } = leader(versions);
  fixture.applyBytes(RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes({ version: '3.6.0' }));
  const target = { enabled: true, version: '3.5.0' };
  fixture.applyBytes(RequestKind.DOWNGRADE_TARGET, DowngradeTarget.toBytes(target));
  assert.equal(look(), '3.5.0');
  look();
  assert.equal(fixture.machine.downgrade.target.enabled, true);
  Object.assign(versions, { 1: '3.5.0', 2: '3.5.30', 3: '3.5.30' });
  look();
  assert.equal(fixture.machine.downgrade.target.enabled, false);
});

test('a downgrade below 3.5 leaves the version as it is, so that it can be cancelled', () => {
  const { fixture, look } = leader({ 1: '3.5.0', 2: '3.5.0', 3: '3.5.30' });
  assert.equal(look(), '3.5.0');
  const target = { enabled: true, version: '3.4.0' };
  fixture.applyBytes(RequestKind.DOWNGRADE_TARGET, DowngradeTarget.toBytes(target));
  assert.equal(look(), '3.5.0');
  assert.equal(fixture.machine.downgrade.target.enabled, true);
});

test('a leader that has the cluster version itself does not ask the others', () => {
  const { look, asked } = leader({ 1: '3.6.0', 2: '3.7.0', 3: '3.6.0' });
  assert.equal(look(), '3.6.0');
  look();
  assert.deepEqual(asked, [2n, 3n]);
});
