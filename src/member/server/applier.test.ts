import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { etcdEntries } from '../../../tests/support/fixtures/server/entry-format.ts';
import type { LogSink } from '../../base/platform/index.ts';
import { EntryKind, type RaftNode } from '../../raft/index.ts';
import { PutRequest, RequestKind } from '../../rpc/wire/index.ts';
import type { StateMachine } from '../../store/state-machine/index.ts';
import { Applier, type ApplierParts } from './applier.ts';
import { MemberCounters } from './member-counters.ts';
import type { Reconfiguration } from './membership/reconfiguration.ts';
import { Proposals } from './proposals.ts';

test('a batch that takes longer than expected is counted and logged, its entries by their share', () => {
  const clock = new ManualClock();
  const counters = new MemberCounters();
  const lines: unknown[] = [];
  const sink: LogSink = { log: (level, message, fields) => void lines.push([level, message, fields]) };
  let takesMs = 0;
  const machine = {
    apply: () => void clock.advance(takesMs),
    skips: () => false,
    authors: { note: () => {} },
    alarms: { list: () => [] },
    store: { slice: { begin: () => {}, isOver: false } },
  } as unknown as StateMachine;
  const format = etcdEntries();
  const parts = { node: {} as RaftNode, machine, clock, sink, counters, entries: format };
  const applier = new Applier(parts, new Proposals(0, etcdEntries()), {} as Reconfiguration, {
    warningApplyMs: 100,
  });
  const entries = [1, 2].map((index) => ({
    index,
    term: 1,
    kind: EntryKind.NORMAL,
    data: format.encodeRequest(RequestKind.PUT, index, undefined, new Uint8Array(0), 0, 0),
  }));
  takesMs = 50;
  applier.apply(entries);
  assert.deepEqual([counters.slowApplies, lines], [0, []], 'exactly as long is not longer');
  takesMs = 51;
  applier.apply(entries);
  assert.equal(counters.slowApplies, 1);
  const bytes = entries.reduce((sum, { data }) => sum + data.length, 0);
  const fields = {
    took: '102ms',
    'expected-duration': '100ms',
    prefix: '',
    entries: 2,
    bytes,
    'last-index': 2,
  };
  assert.deepEqual(lines, [['warn', 'apply request took too long', fields]]);
  const [puts] = [...counters.applies.all()];
  assert.deepEqual([puts!.kind, puts!.success, puts!.seconds.count], [RequestKind.PUT, true, 4]);
  assert.ok(Math.abs(puts!.seconds.sum - 0.202) < 1e-9);
  for (let i = 0; i < 30; i++) applier.apply(entries);
  assert.deepEqual([counters.slowApplies, lines.length], [31, 10], 'the lines are limited');
});

/** Applies `count` awaited entries of the given size and duration. Returns the responses per event-loop iteration. */
function responsesByIteration(count: number, bytes: number, takesMs: number): number[] {
  const clock = new ManualClock();
  const machine = {
    apply: () => void clock.advance(takesMs),
    skips: () => false,
    authors: { note: () => {} },
    alarms: { list: () => [] },
    store: { slice: { begin: () => {}, isOver: false } },
  } as unknown as StateMachine;
  const sink: LogSink = { log: () => {} };
  const counters = new MemberCounters();
  const parts = { node: {} as RaftNode, machine, clock, sink, counters, entries: etcdEntries() };
  const proposals = new Proposals(0, etcdEntries());
  const turns = [0];
  const waiter = { reply: () => void turns[turns.length - 1]!++, finish: () => assert.fail('refused') };
  const body = PutRequest.toBytes(PutRequest.create({ key: new Uint8Array(bytes) }));
  for (let i = 0; i < count; i++) proposals.add(RequestKind.PUT, body, 0, body.length, waiter);
  let isDue = false;
  const applier = new Applier(parts, proposals, {} as Reconfiguration, {}, () => {
    isDue = true;
  });
  applier.apply(proposals.takeBatch().map(({ kind, data }, i) => ({ index: i + 1, term: 1, kind, data })));
  for (clock.runDeferred(); isDue; clock.runDeferred()) {
    isDue = false;
    turns.push(0);
    applier.resume();
  }
  return turns;
}

test('a batch with many responses or slow entries is applied over several iterations', () => {
  assert.deepEqual(responsesByIteration(300, 10, 0), [128, 128, 44]);
  assert.deepEqual(responsesByIteration(5, 4096, 0), [5]);
  assert.deepEqual(responsesByIteration(5, 4096, 1), [2, 2, 1]);
});

test('a response whose temporary file is lost fails its request, and the applier continues', () => {
  const clock = new ManualClock();
  const pieces = [{ file: { read: () => false }, start: 0, length: 8 }];
  const machine = {
    appliedIndex: 0,
    isBusy: false,
    apply: () => void Object.assign(machine, { isBusy: true }),
    resume: () =>
      Object.assign(machine, { isBusy: false, appliedIndex: 1 }) && { refusal: undefined, pieces },
    skips: () => false,
    authors: { note: () => {} },
    alarms: { list: () => [] },
    store: { slice: { begin: () => {}, isOver: false } },
  } as unknown as StateMachine;
  const parts = { node: {} as RaftNode, machine, clock, sink: { log: () => {} }, entries: etcdEntries() };
  const proposals = new Proposals(0, etcdEntries());
  const errors: unknown[] = [];
  const waiter = {
    reply: () => assert.fail('replied'),
    finish: (...error: unknown[]) => void errors.push(error),
  };
  const body = PutRequest.toBytes(PutRequest.create({ key: Uint8Array.of(1) }));
  proposals.add(RequestKind.PUT, body, 0, body.length, waiter);
  const applier = new Applier(
    { ...parts, counters: new MemberCounters() },
    proposals,
    {} as Reconfiguration,
    {},
  );
  applier.apply(proposals.takeBatch().map(({ kind, data }) => ({ index: 1, term: 1, kind, data })));
  clock.runDeferred();
  assert.equal(applier.resume().length, 1);
  const text = 'etcdserver: the request was applied, but the temporary file of a response is gone';
  assert.deepEqual(errors, [[13, text]]);
});

/** An applier whose log is durable up to index 1. Entries of the given kinds are committed from that index on. */
function applyAhead(kinds: readonly EntryKind[], mayRunAhead: boolean) {
  const node = { stableIndex: 1 };
  const clock = new ManualClock();
  const machine = {
    applyEmpty: () => {},
    alarms: { list: () => [] },
    store: { slice: { begin: () => {}, isOver: false } },
  };
  const parts = {
    ...{ node, machine, clock, sink: { log() {} }, counters: new MemberCounters(), entries: etcdEntries() },
    mayRunAhead: () => mayRunAhead,
  } as unknown as ApplierParts;
  const applier = new Applier(parts, new Proposals(0, etcdEntries()), {} as Reconfiguration);
  const entries = kinds.map((kind, at) => ({ index: at + 1, term: 1, kind, data: new Uint8Array(0) }));
  return { node, applier, appliedCount: applier.apply(entries).length };
}

test('requests are applied before the log has them, but not a change of the membership or anything after it', () => {
  const { NORMAL, CONF_CHANGE } = EntryKind;
  const { applier, appliedCount } = applyAhead([NORMAL, NORMAL, CONF_CHANGE, NORMAL], true);
  assert.equal(appliedCount, 2);
  assert.deepEqual([applier.resume(), applier.waitsForLog], [[], true]);
});

test('a member that may not run ahead applies each entry once its log has it', () => {
  const { node, applier, appliedCount } = applyAhead(Array(3).fill(EntryKind.NORMAL), false);
  assert.equal(appliedCount, 1);
  assert.deepEqual([applier.resume(), applier.waitsForLog], [[], true]);
  node.stableIndex = 3;
  assert.deepEqual([applier.resume().length, applier.waitsForLog], [2, false]);
});
