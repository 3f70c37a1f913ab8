/** Failover as the Lab shows it: what happens to a waiting write, and how the event list explains the election. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LabAction } from '../script/action.ts';
import { type LabOptions, labScript } from '../script/script.ts';
import type { TraceLine } from '../view/event-view.ts';
import { LabRun } from './lab-run.ts';

const FAULT_MS = 2000;
/** Long enough for a lost write to time out. */
const END_MS = 12_000;
const KILL: LabAction = { kind: 'crash', member: 1, losesUnsynced: false };

/** Member 1 leads, and a write of member 2 is on its way to it. With this seed, member 3 has a short timer. */
async function withWaitingWrite(options: Partial<LabOptions> = {}): Promise<LabRun> {
  const run = await LabRun.create({
    ...labScript(3, 3, options),
    actions: [{ atMs: 800, action: { kind: 'campaign', member: 1 } }],
  });
  await run.runUntil({ ms: FAULT_MS });
  await run.act({ kind: 'put', via: 2, key: 'x', value: '1' });
  await run.runUntil({ pauseWhen: ({ messages }) => messages.some(({ kind }) => kind === 'propose') });
  return run;
}

async function after(fault: LabAction, options: Partial<LabOptions> = {}): Promise<LabRun> {
  const run = await withWaitingWrite(options);
  await run.act(fault);
  await run.runUntil({ ms: END_MS });
  return run;
}

/** The lines of one kind after the fault, of members 2 and 3. */
function linesOf(run: LabRun, kind: TraceLine['kind']): (TraceLine & { readonly ms: number })[] {
  const found = [];
  for (let event = run.eventAt(FAULT_MS); event <= run.eventCount; event++) {
    const { lines, timeMs } = run.event(event);
    for (const line of lines) if (line.kind === kind && line.member > 1) found.push({ ...line, ms: timeMs });
  }
  return found;
}

const reasonsOf = (run: LabRun, kind: TraceLine['kind']) =>
  linesOf(run, kind).map(({ values }) => values['reason']);

function assertRepeatedOnce(run: LabRun): void {
  const { operations, members, violations } = run.view();
  assert.deepEqual([operations[0]!.status, operations[0]!.repeats], ['answered', 1]);
  assert.deepEqual(
    linesOf(run, 'proposal-repeated').map(({ member, values }) => [member, values['lostTerm']]),
    [[2, 2]],
  );
  assert.deepEqual([members[1]!.revision, members[2]!.revision], [2, 2], 'it is applied once');
  assert.deepEqual(violations, []);
}

test('after a kill the members elect at once, and the waiting write is proposed again', async () => {
  const run = await after(KILL);
  assertRepeatedOnce(run);
  const { respondedMs, steps } = run.view().operations[0]!;
  assert.ok(respondedMs! < FAULT_MS + 500, `answered at ${respondedMs}`);
  const times = steps.map(({ ms }) => ms!);
  assert.equal(steps[1]!.step, 'repeated');
  assert.deepEqual(
    times,
    times.toSorted((a, b) => a - b),
  );
  assert.deepEqual(reasonsOf(run, 'leader-lost'), ['leader-refuses', 'leader-refuses']);
  assert.equal(linesOf(run, 'election-started-early').length, 1);
  assert.deepEqual(linesOf(run, 'election-started'), []);
  assert.ok(!reasonsOf(run, 'role-changed').includes('campaign'), 'no timer is said to have run out');
});

const SILENT_FAULTS: Readonly<Record<string, LabAction>> = {
  'a power failure': { ...KILL, losesUnsynced: true },
  'a cut': { kind: 'partition', groups: [[1], [2, 3]] },
};

for (const [name, fault] of Object.entries(SILENT_FAULTS)) {
  test(`after ${name} the members wait for an election timeout, and their timers are extended`, async () => {
    const run = await after(fault);
    assertRepeatedOnce(run);
    assert.deepEqual(reasonsOf(run, 'leader-lost'), ['leader-silent', 'leader-silent']);
    const [early] = linesOf(run, 'election-started-early');
    assert.ok(early!.ms > FAULT_MS + 900);
    const postponed = linesOf(run, 'election-postponed');
    assert.ok(postponed.length > 0);
    for (const { member, ms } of postponed) {
      const { startedMs, firesMs } = run.viewAt(run.eventAt(ms)).members[member - 1]!.electionTimer!;
      assert.ok(
        Math.round(firesMs - startedMs) >= 1500 && firesMs > early!.ms,
        'the ring shows the longer time',
      );
    }
  });
}

test('a leader that is killed during a partition only appears silent', async () => {
  const run = await withWaitingWrite();
  await run.act(SILENT_FAULTS['a cut']!);
  await run.act(KILL);
  await run.runUntil({ ms: END_MS });
  assert.deepEqual(reasonsOf(run, 'leader-lost'), ['leader-silent', 'leader-silent']);
});

test('the first copy of a repeated write has no effect when it arrives late', async () => {
  const run = await withWaitingWrite();
  const first = run.view().messages.find(({ kind }) => kind === 'propose')!;
  await run.act({ kind: 'delay-message', message: first.id, ms: 3000 });
  await run.act({ kind: 'transfer-leader', to: 3 });
  await run.runUntil({ ms: END_MS });
  assert.equal(run.history().messages.find(({ id }) => id === first.id)!.fate, 'delivered');
  assertRepeatedOnce(run);
});

test('a write that comes after the connections have closed waits, and is proposed only once', async () => {
  const run = await withWaitingWrite();
  await run.act(KILL);
  await run.runUntil({ ms: FAULT_MS + 50 });
  await run.act({ kind: 'put', via: 3, key: 'y', value: '2' });
  await run.runUntil({ ms: FAULT_MS + 1000 });
  const { status, repeats } = run.view().operations[1]!;
  assert.deepEqual([status, repeats], ['answered', 0]);
});

test('without pre-vote a timer starts the election, and the write is still proposed again', async () => {
  const run = await after(KILL, { preVote: false });
  assertRepeatedOnce(run);
  assert.deepEqual(linesOf(run, 'election-started-early'), []);
});

test('an election that the visitor starts is not called early', async () => {
  const run = await after({ kind: 'campaign', member: 3 });
  assert.equal(linesOf(run, 'election-started').length, 1);
  assert.deepEqual(linesOf(run, 'election-started-early'), []);
});

test('a quiet follower that is told to campaign sends its requests at once', async () => {
  const run = await withWaitingWrite();
  await run.act({ kind: 'campaign', member: 3 });
  assert.ok(run.view().messages.some(({ kind, from }) => kind === 'pre-vote' && from === 3));
});

test('without failover a timer starts the election, and the write fails', async () => {
  const run = await after(KILL, { failover: false });
  assert.ok(linesOf(run, 'election-started').length > 0);
  assert.ok(run.history().messages.every(({ kind }) => kind !== 'leader-lost'));
  const { status, repeats } = run.view().operations[0]!;
  assert.deepEqual([status, repeats], ['refused', 0]);
});
