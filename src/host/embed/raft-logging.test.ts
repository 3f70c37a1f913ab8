import assert from 'node:assert/strict';
import { test } from 'node:test';
import { raftLog } from './raft-logging.ts';

test('a repeated acknowledgment of durable entries is logged only at the debug level', () => {
  const linesOf = (isVerbose: boolean): string[] => {
    const lines: string[] = [];
    const trace = raftLog({ log: (_level, text) => void lines.push(text) }, isVerbose);
    trace({ kind: 'ack-unknown', id: 1n, term: 2, index: 3 });
    return lines;
  };
  assert.deepEqual(linesOf(false), []);
  assert.deepEqual(linesOf(true), ['entry at index 3 missing from unstable log; ignoring']);
});
