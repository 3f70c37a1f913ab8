import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LabRun, labScript } from '../../../src/simulation/lab/index.ts';
import { describeGroup, groupsOf } from './groups.ts';
import { standingOf } from './standing.ts';

const IDS = [1, 2, 3, 4, 5];

/** All links between two groups, cut both ways. */
const between = (a: readonly number[], b: readonly number[]) =>
  a.flatMap((from) =>
    b.flatMap((to) => [
      { from, to },
      { from: to, to: from },
    ]),
  );

test('a partition has groups; a single cut, a bridge and a one-way link have none', () => {
  assert.deepEqual(groupsOf([], IDS), [IDS]);
  assert.deepEqual(groupsOf(between([1, 4], [2, 3, 5]), IDS), [
    [1, 4],
    [2, 3, 5],
  ]);
  assert.deepEqual(groupsOf(between([2], [1, 3, 4, 5]), IDS), [[1, 3, 4, 5], [2]]);
  assert.deepEqual(groupsOf(between([1], [2]), IDS), [IDS]);
  assert.deepEqual(groupsOf(between([1, 2], [4, 5]), IDS), [IDS], 'member 3 hears both halves');
  assert.deepEqual(groupsOf([{ from: 1, to: 2 }], IDS), [IDS]);
});

test('groups are placed side by side, each in its own area', () => {
  const { points, rooms } = standingOf(
    [
      [1, 4],
      [2, 3, 5],
    ],
    { width: 640, height: 480 },
  );
  const edge = rooms[0]!.x + rooms[0]!.halfWidth;
  assert.ok([1, 4].every((id) => points.get(id)!.x < edge));
  assert.ok([2, 3, 5].every((id) => points.get(id)!.x > edge));
});

test('a group can commit with a majority of all voters that run', async () => {
  const run = await LabRun.create(labScript(7, 5));
  await run.runUntil({ ms: 3000 });
  const can = (ids: readonly number[]) => {
    const { running, voters, canCommit } = describeGroup(ids, run.view().members);
    return [running, voters, canCommit];
  };
  assert.deepEqual(can([1, 2]), [2, 5, false]);
  assert.deepEqual(can([3, 4, 5]), [3, 5, true]);
  await run.act({ kind: 'crash', member: 4, losesUnsynced: false });
  assert.deepEqual(can([3, 4, 5]), [2, 5, false]);
});
