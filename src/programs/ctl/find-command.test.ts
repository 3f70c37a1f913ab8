import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CATALOG } from './catalog.ts';
import { findCommand } from './find-command.ts';

test('the flag of "endpoint" may precede its subcommand', () => {
  const { group, rest } = findCommand('quoinctl', CATALOG, ['endpoint', '--cluster', 'health']);
  assert.deepEqual([group, rest], [['endpoint', 'health'], ['--cluster']]);
});
