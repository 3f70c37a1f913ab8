import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UndoPlan } from '../undo/index.ts';
import { UNDO_BYTES_MAX } from './limits.ts';
import { PlannedUndos } from './planned-undos.ts';

test("previews stay within their memory, and a user's own make room first", () => {
  const change = { key: new Uint8Array(1), past: { value: { length: 0.4 * UNDO_BYTES_MAX } } };
  const plan = { changes: [change], skipped: [], changedSince: [] } as unknown as UndoPlan;
  const undos = new PlannedUndos();
  const [ann, bob, cy] = [{}, {}, {}];
  const added: [string, object][] = [];
  const add = (owner: object): boolean[] => {
    added.push([undos.add(plan, owner), owner]);
    return added.map(([id, each]) => undos.find(id, each) !== undefined);
  };
  add(ann);
  assert.deepEqual(add(bob), [true, true]);
  assert.deepEqual(add(bob), [true, false, true]);
  assert.equal(undos.find(added[0]![0], bob), undefined);
  assert.deepEqual(add(cy), [false, false, true, true]);
});
