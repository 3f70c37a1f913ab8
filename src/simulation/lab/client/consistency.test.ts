import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Consistency, type ReadResult } from './consistency.ts';

test('a response is stale if it is older than a write that was acknowledged before the request', () => {
  const consistency = new Consistency();
  const early = consistency.floorOf('x');
  consistency.changed('x', 2, 'v', early);
  const late = consistency.floorOf('x');
  const old = { modRevision: 0, revision: 1 };
  assert.equal(consistency.staleness('x', old, early), undefined, 'the question came before the change');
  assert.match(consistency.staleness('x', old, late)!, /at revision 1; revision 2/);
  assert.equal(consistency.staleness('x', { modRevision: 2, revision: 2 }, late), undefined);
});

test('a recent enough state must contain every acknowledged write', () => {
  const consistency = new Consistency();
  consistency.changed('x', 2, 'v', consistency.floorOf('x'));
  const floor = consistency.floorOf('x');
  assert.match(consistency.staleness('x', { modRevision: 0, revision: 3 }, floor)!, /found its revision 0/);
  consistency.noteDeletion('x');
  const absent = { modRevision: 0, revision: 3 };
  assert.equal(consistency.staleness('x', absent, floor), undefined, 'a deletion may have been carried out');
  consistency.changed('x', 3, undefined, floor);
  assert.equal(consistency.staleness('x', absent, consistency.floorOf('x')), undefined);
});

test('a write is ordered after all writes that were acknowledged before it', () => {
  const consistency = new Consistency();
  const early = consistency.floorOf('y');
  consistency.changed('x', 5, 'v', early);
  assert.throws(() => consistency.changed('y', 5, 'v', consistency.floorOf('y')), /after revision 5/);
  consistency.changed('y', 4, 'v', early);
  consistency.seen(9);
  assert.equal(consistency.floorOf('x').revision, 9);
});

test('only a value that differs from the acknowledged one is old', () => {
  const consistency = new Consistency();
  const change = (key: string, revision: number, value?: string) =>
    consistency.changed(key, revision, value, consistency.floorOf(key));
  const isOld = (read: ReadResult) => consistency.hasOldValue('x', read, consistency.floorOf('x'));
  const first = { revision: 2, modRevision: 2, value: 'a' };
  change('x', 2, 'a');
  change('y', 3, 'b');
  assert.equal(isOld(first), false, 'another key has changed');
  change('x', 4, 'a');
  assert.equal(isOld(first), false, 'the same value was written again');
  change('x', 5, 'b');
  assert.equal(isOld(first), true);
  assert.equal(isOld({ revision: 1, modRevision: 0 }), true);
  assert.equal(
    isOld({ revision: 6, modRevision: 6, value: 'c' }),
    false,
    'a later write is not yet answered',
  );
  change('x', 7);
  assert.equal(isOld(first), true, 'the key was deleted');
});
