/** Restores from a generated timeline that is long enough to be merged, and whose clock steps. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { NodeWorkspace } from '../../../src/host/node/backup/workspace.ts';
import {
  archivedHistory,
  choose,
  Follower,
  keysOf,
  replayTo,
  sizeOf,
  summarizeAll,
  type Target,
  verifyTimeline,
} from '../../../src/member/backup/index.ts';
import { tempDir } from '../../support/harness/index.ts';
import { Generator } from './generator.ts';
import { ALL_KEYS, text } from './support.ts';

const START = Date.UTC(2026, 0, 1);
const YEAR_MS = 365 * 86_400_000;

/** Half a second after this write. */
const after = (write: number, errorMs = 0): Target => ({
  kind: 'time',
  time: START + 1000 * write + 500 + errorMs,
});

async function open(t: TestContext) {
  const workspace = new NodeWorkspace(tempDir('replay'));
  const generator = await Generator.open(workspace, START);
  t.after(() => generator.close());
  const { archive, store } = generator;
  const parts = { archive, workspace, warn: (message: string) => assert.fail(message) };
  const count = async (target: Target, warn: (message: string) => void = parts.warn): Promise<number> => {
    const summary = await choose(archive, await summarizeAll(archive), target, '', START + 2 * YEAR_MS, warn);
    const replica = await replayTo({ ...parts, warn }, summary, target);
    const [kv] = keysOf(replica.machine.store, ALL_KEYS);
    await replica.remove();
    return Number(text(kv!.value));
  };
  const names = (part: string): string[] =>
    [...store.objects.keys()].filter((name) => name.includes(part)).sort();
  return { generator, archive, store, parts, count, names };
}

test('merged segments save requests, and the small ones replace a damaged one', async (t) => {
  const { generator, archive, store, parts, count, names } = await open(t);
  await generator.run(1200);
  assert.equal(names('/log/').length, 1201);
  store.requests = 0;
  assert.equal(await count({ kind: 'latest' }), 1200);
  assert.ok(store.requests < 60, `${store.requests} requests`);
  for (const write of [1, 31, 32, 33, 700, 1024, 1199]) {
    assert.equal(await count(after(write)), write);
    assert.equal(await count({ kind: 'revision', revision: write + 1 }), write);
  }
  const stored = [...store.objects.values()].reduce((sum, { length }) => sum + length, 0);
  assert.ok(Math.abs((await sizeOf(archive, generator.timeline.id)) / stored - 1) < 0.02);
  const damage = async () => (await verifyTimeline(parts, (await summarizeAll(archive))[0]!)).damage;
  assert.deepEqual(await damage(), []);

  const [large, small] = [names('/merged/2/')[0]!, names('/merged/1/')[3]!];
  await store.put(large, store.objects.get(large)!.subarray(0, -3));
  await store.delete(small);
  assert.equal(await count({ kind: 'latest' }), 1200);
  assert.equal(await count(after(110)), 110);
  assert.deepEqual(
    (await damage()).map((message) => message.split(' ')[0]),
    [large],
  );
});

test('a merged segment replaces a lost small one, which verification still reports', async (t) => {
  const { generator, archive, store, parts, count, names } = await open(t);
  await generator.run(50);
  await store.delete(names('/log/')[10]!);
  assert.equal(await count({ kind: 'latest' }), 50);
  const { damage } = await verifyTimeline(parts, (await summarizeAll(archive))[0]!);
  assert.match(damage.join(), /log\/ is missing the entries 11 to 11$/);
});

for (const errorMs of [YEAR_MS, -YEAR_MS, 20_000, -20_000]) {
  test(`times at which the clock was right are exact, after it was off by ${errorMs} ms`, async (t) => {
    const { generator, archive, parts, count } = await open(t);
    await generator.run(50);
    generator.errorMs = errorMs;
    await generator.run(3);
    generator.errorMs = 0;
    await generator.run(100);
    for (const write of [1, 31, 32, 49, 54, 71, 72, 152]) assert.equal(await count(after(write)), write);
    await assert.rejects(count(after(52)), /clock of the uploading member was wrong/);
    if (Math.abs(errorMs) === YEAR_MS) await assert.rejects(count(after(51, errorMs)), /cannot be restored/);
    const [summary] = await summarizeAll(archive);
    const changes = await archivedHistory(parts, summary!, ALL_KEYS, START + 150_500);
    assert.deepEqual(
      changes.map(({ kv }) => text(kv.value)),
      ['151', '152', '153'],
    );
  });
}

test('a time that the clock showed twice is refused, and the others get a warning', async (t) => {
  const { generator, count } = await open(t);
  await generator.run(50);
  generator.errorMs = -10_000;
  await generator.run(50);
  for (const target of [after(30), after(70, -10_000)])
    await assert.rejects(count(target), /the clock was stepped by 10s at \S+ \(after revision 51\)/);
  assert.equal(await count(after(70, -10_000), () => {}), 70);
  await assert.rejects(
    count(after(45)),
    /showed it more than once.*\n.*revision 1 to 51\n.*revision 51 to 101/,
  );
});

test('the standby of an idle cluster lists little, and still sees the next write at once', async (t) => {
  const { generator, archive, store, parts } = await open(t);
  await generator.run(5);
  const clock = { now: () => generator.time, wallTime: () => generator.time };
  const rest = { clock, log: { log: () => {} }, timelineId: '', onReplaced: async () => {} };
  const follower = new Follower({ archive, workspace: parts.workspace, ...rest }, undefined);
  t.after(() => follower.current!.replica.remove());
  const poll = async (seconds: number): Promise<void> => {
    for (let i = 0; i < seconds; i++, generator.idle(1)) await follower.poll();
  };
  await poll(15);
  const list = t.mock.method(store, 'list');
  await poll(60);
  assert.ok(list.mock.callCount() <= 10, `${list.mock.callCount()} listings`);
  await generator.run(1, false);
  await poll(1);
  assert.equal(follower.current!.replica.point.revision, 7);
  await poll(15);
  list.mock.mockImplementation(() => assert.fail('down'));
  await assert.rejects(poll(12), /down/);
  await assert.rejects(poll(1), /down/);
});

test('a cold segment is skipped if another has its entries, and is otherwise an error but no damage', async (t) => {
  const { generator, archive, store, parts, count, names } = await open(t);
  await generator.run(100);
  const verify = async () => verifyTimeline(parts, (await summarizeAll(archive))[0]!);
  for (const name of [...names('/merged/'), ...names('timelines/')]) store.cold.add(name);
  assert.equal(await count({ kind: 'latest' }), 100);
  assert.deepEqual((await verify()).cold, { needed: undefined });
  store.cold.add(names('/log/').at(-1)!);
  await assert.rejects(count({ kind: 'latest' }), /is in cold storage/);
  const history = archivedHistory(parts, (await summarizeAll(archive))[0]!, ALL_KEYS, 0);
  await assert.rejects(history, /is in cold storage/);
  const { damage, cold } = await verify();
  assert.deepEqual(damage, []);
  assert.match(cold?.needed ?? '', /is in cold storage/);
});

test('a verification releases each state before the next base, and returns to it if that is damaged', async (t) => {
  const { generator, archive, store, parts, names } = await open(t);
  for (let i = 0; i < 3; i++) {
    await generator.run(5);
    await generator.takeBase();
  }
  await generator.run(5);
  store.objects.delete(names('/parts/')[2]!);
  let collections = 0;
  parts.workspace.collectGarbage = () => void collections++;
  const { spans, damage, bases, entries } = await verifyTimeline(parts, (await summarizeAll(archive))[0]!);
  assert.match(damage.join(), /^\S+ is missing$/);
  const revisions = spans.flatMap(({ first, last }) => [first.revision, last.revision]);
  assert.deepEqual([revisions, bases, entries, collections], [[1, 21], 3, 20, 4]);
  assert.equal(readdirSync(parts.workspace.path).length, 1, 'only the state of the generator remains');
});
