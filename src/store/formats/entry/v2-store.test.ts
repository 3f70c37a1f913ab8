import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from '../../membership/index.ts';
import { v2StoreOf } from './v2-store.ts';

test('the store is JSON with a full-length event queue, because a shorter one crashes etcd', () => {
  const { Root, WatcherHub } = JSON.parse(v2StoreOf(new Cluster(), '3.5.0'));
  const { Events, Capacity } = WatcherHub.EventHistory.Queue;
  assert.deepEqual([Events.length, Capacity], [1000, 1000]);
  assert.equal(Root.Children['0'].Children.version.Value, '3.5.0');
});
