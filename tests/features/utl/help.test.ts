/** The help of every command of the offline tool. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseToolFlags } from '../../../src/base/flags/pflag.ts';
import { CATALOG } from '../../../src/programs/utl/catalog.ts';
import { findCommand } from '../../../src/programs/utl/find-command.ts';
import { GLOBAL_FLAGS } from '../../../src/programs/utl/global-flags.ts';
import { usageOf } from '../../../src/programs/utl/help.ts';

test("every command's help has an example that can be typed", async () => {
  for (const listed of CATALOG) {
    const command = await listed.load();
    const { example, flags, required = [] } = command;
    assert.ok(usageOf(listed, command, 'etcdutl').includes(`Example:\n  etcdutl ${example}\n`));
    const found = findCommand(CATALOG, example.split(' '));
    assert.equal(found.command?.load, listed.load, example);
    const { given } = parseToolFlags([...GLOBAL_FLAGS, ...flags], found.rest);
    for (const name of required) assert.ok(given.has(name), `${example}: --${name}`);
  }
});

test('every flag may precede its command, even with a value that names another', async () => {
  for (const listed of CATALOG) {
    for (const { name, kind } of (await listed.load()).flags) {
      const words = kind === 'bool' ? [`--${name}`] : [`--${name}`, 'snapshot'];
      const { group, rest } = findCommand(CATALOG, [...words, ...listed.path]);
      assert.deepEqual([group, rest], [listed.path, words]);
    }
  }
});
