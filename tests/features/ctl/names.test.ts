/** The tool by its two names, and the help of every command. */
import assert from 'node:assert/strict';
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { parseToolFlags } from '../../../src/base/flags/pflag.ts';
import { CATALOG } from '../../../src/programs/ctl/catalog.ts';
import { findCommand } from '../../../src/programs/ctl/find-command.ts';
import { GLOBAL_FLAGS } from '../../../src/programs/ctl/global-flags.ts';
import { runCtl } from '../../../src/programs/ctl/run-ctl.ts';
import { Terminal } from '../../../src/programs/ctl/terminal.ts';
import { REPOSITORY_ROOT, runCommand, skipWithoutServer, tempDir } from '../../support/harness/index.ts';
import { QUOINCTL } from './runners.ts';
import { wordsOf } from './script.ts';

async function helpOf(name: string, ...argv: string[]): Promise<string> {
  const [output, errors] = [new PassThrough(), new PassThrough()];
  const shown = text(output);
  await runCtl(argv, new Terminal({ input: Readable.from([]), output, errors }, {}), `/usr/bin/${name}`);
  output.end();
  return shown;
}

test("every command's help has an example that can be typed, by either name", async () => {
  for (const { path, load } of CATALOG) {
    const { example, flags = [] } = await load();
    for (const name of ['quoinctl', 'etcdctl']) {
      const help = await helpOf(name, ...path, '--help');
      assert.ok(help.includes(`Example:\n  ${name} ${example.replaceAll('quoinctl', name)}\n`), help);
      const other = name === 'quoinctl' ? 'etcdctl' : 'quoinctl';
      assert.doesNotMatch(help.replace(/check-\w+|\/etcdctl-/g, ''), new RegExp(`\\b${other}\\b`));
    }
    const [line = ''] = example.split(' > ');
    const found = findCommand('quoinctl', CATALOG, wordsOf(line));
    assert.deepEqual(found.command?.path, path, example);
    parseToolFlags([...GLOBAL_FLAGS, ...flags], found.rest);
  }
});

test('every command has the file of its name', () => {
  const files = readdirSync(join(REPOSITORY_ROOT, 'src/programs/ctl/commands'));
  assert.deepEqual(files.sort(), CATALOG.map(({ path }) => `${path.join('-')}.ts`).sort());
});

test('a link named etcdctl is that program', { skip: skipWithoutServer('quoin') }, async () => {
  const link = join(tempDir('link'), 'etcdctl');
  symlinkSync(QUOINCTL, link);
  const run = (...args: string[]): ReturnType<typeof runCommand> =>
    runCommand(link, args, { timeoutMs: 60_000 });
  assert.match((await run('version')).stdout, /^etcdctl version: 3\.\d+\.\d+\nAPI version: 3\.\d+\n$/);
  const unknown = await run('frob');
  assert.equal(unknown.code, 1);
  assert.match(unknown.stderr, /unknown command "frob" for "etcdctl"\nRun 'etcdctl --help' for usage/);
  assert.equal((await run('get', '--x')).stderr, 'Error: unknown flag: --x\n\nError: unknown flag: --x\n');
  assert.match((await run('--help')).stdout, /Usage:\n {2}etcdctl <command>/);
});
