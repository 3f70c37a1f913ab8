import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CATALOG } from './catalog.js';
import { findCommand } from './find-command.js';

test('the flag of "endpoint" may precede its subcommand', () => {
  const { group, rest } = findCommand('quoinctl', CATALOG, ['endpoint', '--cluster', 'health']);
  assert.deepEqual([group, rest], [['endpoint', 'health'], ['--cluster']]);
});
