/** The programs of docs/guides/other-clients.md, with the real libraries. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import { REPOSITORY_ROOT, runCommand, skipUnless, tempDir } from '../../support/harness/index.ts';

const PYTHON = '/usr/bin/python3';
const page = readFileSync(join(REPOSITORY_ROOT, 'docs/guides/other-clients.md'), 'utf8');

async function check(
  language: string,
  file: string,
  [program, ...args]: string[],
  cwd: string,
): Promise<void> {
  await using server = await startServer({ memory: true });
  const example = new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'ms').exec(page)![1]!;
  writeFileSync(join(cwd, file), example.replace('2379', server.endpoints[0]!.split(':').at(-1)!));
  const { stdout, stderr } = await runCommand(program!, [...args, file], { cwd, timeoutMs: 600_000 });
  assert.equal(stdout, 'hello\n', stderr);
}

test('Go', { skip: process.env['QUOIN_GO'] !== '1' && 'set QUOIN_GO=1 to build the Go program' }, () => {
  const module = tempDir('go');
  for (const name of ['go.mod', 'go.sum'])
    copyFileSync(join(REPOSITORY_ROOT, 'bench/go-client', name), join(module, name));
  return check('go', 'main.go', ['go', 'run'], module);
});

const hasPackage = spawnSync(PYTHON, ['-c', 'import etcd3']).status === 0;

test('Python', { skip: skipUnless(hasPackage, 'no Python with the package etcd3') }, () =>
  check('python', 'example.py', [PYTHON], tempDir('python')),
);
