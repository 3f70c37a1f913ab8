import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readLogLine } from './log-line.ts';

test('a log line is shortened, and shows role changes and readiness', () => {
  const role = readLogLine(
    '{"level":"info","ts":"2026-01-02T03:04:05.678000Z","logger":"raft","caller":"embed/raft-logging.js:25","msg":"1f became leader at term 2","urls":["a","b"]}',
  );
  assert.equal(role.text, '03:04:05.678 1f became leader at term 2 urls=a,b');
  assert.deepEqual([role.role, role.serves, role.level], ['leader', false, 'info']);
  const ready = readLogLine(
    '{"level":"warn","ts":"2026-01-02T03:04:05.678000Z","msg":"ready to serve client requests"}',
  );
  assert.deepEqual([ready.text, ready.serves], ['03:04:05.678 warn ready to serve client requests', true]);
});

test('output that is not a log line is passed through', () => {
  for (const line of ['Error: oh', '', '7', 'null', '{"level":']) assert.equal(readLogLine(line).text, line);
});
