import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { heartbeat } from '../../../tests/support/fixtures/peer/recorders.ts';
import { EntryKind, type Message } from '../../raft/index.ts';
import { Cluster } from '../../store/membership/index.ts';
import { PeerIntake, type PeerIntakeParts } from './peer-intake.ts';

const ENTRIES = [{ kind: EntryKind.NORMAL, data: new Uint8Array([1]) }];

/** Returns what the intake does with a message. */
function stepsOf(message: object, more: object): string[] {
  const steps: string[] = [];
  const parts = {
    node: { step: () => steps.push('step') },
    forwarded: { add: () => steps.push('queue') },
    ...{ stalls: {}, contact: { noteMessage() {} }, turningAway: { noteLeaderCommit() {} } },
    isStopped: () => false,
    failOnThrow: (work: () => void) => work(),
    schedule: () => steps.push('schedule'),
    ...{ clock: { now: () => 0 }, machine: { cluster: new Cluster() }, defragmenter: {}, network: {} },
    ...more,
  };
  const whole = { from: 2n, to: 1n, term: 3, entries: ENTRIES, ...message } as unknown as Message;
  new PeerIntake(parts as unknown as PeerIntakeParts).receive(whole);
  return steps;
}

test('a restored leader takes a proposal from an unlisted ID, as a member without data sends it', () => {
  const peers = { admits: () => true, isUnlisted: () => true };
  assert.deepEqual(stepsOf({ kind: 'propose' }, { incarnation: { peers } }), ['queue', 'schedule']);
  assert.deepEqual(
    stepsOf({ kind: 'propose' }, { incarnation: { peers: { ...peers, admits: () => false } } }),
    [],
  );
});

test('a follower ignores entries while a defragmentation is outpaced, or a stalled disk has used its budget', () => {
  for (const cause of [{ defragmenter: { holdsWrites: true } }, { stalls: { isBudgetUsed: true } }]) {
    assert.deepEqual(stepsOf({ kind: 'append' }, cause), ['schedule']);
    assert.deepEqual(stepsOf({ kind: 'append', entries: [] }, cause), ['step', 'schedule']);
  }
});

/** Member 1 in term 3. It has only the parts that the checks of a peer's process and of its own log read. */
function intakeOf(node: object, admitsInstance = (_peer: bigint, _instance: string) => true): PeerIntake {
  const parts = {
    node: { term: 3, ...node },
    machine: {},
    defragmenter: {},
    network: {},
    incarnation: { peers: { admitsInstance, admits: () => true, isUnlisted: () => false } },
    isStopped: () => false,
    failOnThrow: (work: () => void) => work(),
  };
  return new PeerIntake(parts as unknown as PeerIntakeParts);
}

const heartbeatOf = (term: number) => ({ ...heartbeat(2n, 1n, 0), term }) as Message;

test('a follower stops if a member and its clone lead the same term', () => {
  const intake = intakeOf({});
  assert.ok(intake.admitsInstance(heartbeatOf(3), 'original'));
  assert.ok(intake.admitsInstance(heartbeatOf(4), 'restarted'));
  assert.throws(() => intake.admitsInstance(heartbeatOf(4), 'clone'), /two processes lead term 4/);
});

test("a follower takes no read index from its leader's clone", () => {
  const intake = intakeOf({});
  const response = {
    kind: 'read-index-response',
    from: 2n,
    to: 1n,
    context: 1n,
    index: 1,
    reject: false,
  } as const;
  intake.admitsInstance(heartbeatOf(3), 'original');
  assert.deepEqual(
    ['original', 'clone'].map((instance) => intake.admitsInstance(response, instance)),
    [true, false],
  );
});

test('a restored member hears the process that it has vetted, and no other with that ID', () => {
  const intake = intakeOf({}, (peer, instance) => peer === 2n && instance === 'restored');
  assert.equal(intake.admitsInstance(heartbeatOf(9), 'old host'), false);
  assert.equal(intake.admitsInstance(heartbeatOf(3), 'restored'), true);
});

test('a restored member believes no report of its removal while it vets its peers', () => {
  for (const isVetting of [true, false]) {
    const noteRemoved = mock.fn();
    const machine = { cluster: { isRemoved: () => false } };
    const parts = {
      node: {},
      machine,
      events: {},
      roster: { noteRemoved },
      incarnation: { peers: { isVetting } },
    };
    new PeerIntake(parts as unknown as PeerIntakeParts).removed();
    assert.equal(noteRemoved.mock.callCount(), isVetting ? 0 : 1);
  }
});

test('only a leader reports that its log ends before an entry', () => {
  const digestOf = (role: string) =>
    intakeOf({ role, lastIndex: 5, entryAt: () => undefined }).answers.digestOfEntry!(6);
  assert.equal(digestOf('leader')?.term, 0);
  assert.equal(digestOf('follower'), undefined);
});
