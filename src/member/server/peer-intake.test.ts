import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EntryKind, type Message } from '../../raft/index.js';
import { PeerIntake, type PeerIntakeParts } from './peer-intake.js';

/** Returns the steps that the intake takes synchronously for a forwarded proposal. */
function stepsOfProposal(role: 'leader' | 'follower'): string[] {
  const steps: string[] = [];
  const parts = {
    node: { role, step: () => (steps.push('step') ? 'ok' : undefined) },
    reconfiguration: { judgeForwarded: (message: Message) => message },
    isStopped: () => false,
    guard: (work: () => void) => work(),
    schedule: () => steps.push('schedule'),
    machine: {},
    process: () => steps.push('process'),
  };
  const entries = [{ kind: EntryKind.NORMAL, data: new Uint8Array([1]) }];
  const message = { kind: 'propose', from: 2n, to: 1n, term: 0, entries } as Message;
  new PeerIntake({ electionMs: 1000 }, parts as unknown as PeerIntakeParts).receive(message);
  return steps;
}

test('a follower forwards a proposal before an entry can change the protocol, and a leader batches them', () => {
  assert.deepEqual(stepsOfProposal('follower'), ['step', 'process', 'schedule']);
  assert.deepEqual(stepsOfProposal('leader'), ['step', 'schedule']);
});
