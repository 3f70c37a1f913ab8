import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseConfigFile } from './config-file.ts';
import { readServerConfig } from './server-config.ts';

function priorityOf(argv: string[], environment: Record<string, string> = {}): number {
  const command = readServerConfig(['--name=b', ...argv], environment);
  assert.ok(command.kind === 'run');
  return command.config.leaderPriority;
}

test('the priority is 1 unless a flag, a variable or a list names another', () => {
  assert.equal(priorityOf([]), 1);
  assert.equal(priorityOf(['--leader-priority=0']), 0);
  assert.equal(priorityOf([], { ETCD_LEADER_PRIORITY: '1000' }), 1000);
  assert.equal(priorityOf(['--leader-priority=a=2, b=0']), 0);
  assert.equal(priorityOf(['--leader-priority=a=2,c=0']), 1);
});

test('a file may give a number or a list', () => {
  const read = (text: string) =>
    parseConfigFile(`leader-priority: ${text}`, 'f').values.get('leader-priority');
  assert.deepEqual(['0', 'a=2,b=0'].map(read), ['0', 'a=2,b=0']);
});

test('a mistake is refused, also in the entry of another member', () => {
  for (const text of ['-1', '1.5', '1001', 'high', 'a=x,b=1', 'a=1,2', '=1', 'b=', 'b=1,b=2'])
    assert.throws(() => priorityOf([`--leader-priority=${text}`]), /for --leader-priority/, text);
});
