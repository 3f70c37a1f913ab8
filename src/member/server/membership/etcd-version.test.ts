import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateMachineFixture } from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { ClusterVersion, DowngradeTarget, RequestKind } from '../../../rpc/wire/index.ts';
import { etcdVersionOf } from './etcd-version.ts';

test('a member passes for the version of its cluster, unless it may rise or is to fall', () => {
  const fixture = new StateMachineFixture();
  const { machine } = fixture;
  assert.equal(etcdVersionOf(machine, undefined, undefined), '3.5.0');
  assert.equal(etcdVersionOf(machine, undefined, '3.6.0'), '3.6.0', 'as the others say when it comes');
  fixture.applyBytes(RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes({ version: '3.6.0' }));
  assert.equal(etcdVersionOf(machine, undefined, '3.5.0'), '3.6.0', 'the log knows better');
  assert.equal(etcdVersionOf(machine, '3.7', undefined), '3.7.0');
  assert.equal(etcdVersionOf(machine, '3.5', undefined), '3.6.0', 'never below the cluster');
  const target = { enabled: true, version: '3.5.0' };
  fixture.applyBytes(RequestKind.DOWNGRADE_TARGET, DowngradeTarget.toBytes(target));
  assert.equal(etcdVersionOf(machine, '3.7', undefined), '3.6.0', 'the leader lowers the version first');
  fixture.applyBytes(RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes({ version: '3.5.0' }));
  assert.equal(etcdVersionOf(machine, '3.7', undefined), '3.5.0');
});
