import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_CONF_STATE } from '../../raft/index.ts';
import { Cluster } from '../membership/index.ts';
import { isNeededByRaft } from './database-ahead.ts';

test('Raft receives a removal that the member list shows, and not one that was rejected', () => {
  const list = new Cluster();
  for (const id of [1n, 2n, 3n]) list.add({ id, name: '', peerUrls: [], clientUrls: [], isLearner: false });
  list.remove(3n);
  const conf = { ...EMPTY_CONF_STATE, voters: [1n, 2n, 3n] };
  const isNeeded = (nodeId: bigint): boolean => isNeededByRaft({ type: 'remove', nodeId }, list, conf);
  assert.deepEqual([isNeeded(3n), isNeeded(2n), isNeeded(4n)], [true, false, false]);
});
