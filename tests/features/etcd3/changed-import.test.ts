/** A program for npm's `etcd3` runs, and is understood by TypeScript, after a change of nothing but its import. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import { REPOSITORY_ROOT, runCommand, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';

const SOURCE = join(import.meta.dirname, 'program.ts');
/** A package can import itself by its name, so the changed programs are in the checkout. */
const DIST = join(REPOSITORY_ROOT, 'dist');

/** The file's text with another import. */
function changed(path: string, to: string): string {
  const parts = readFileSync(path, 'utf8').split(`from 'etcd3'`);
  assert.equal(parts.length, 2, 'there is one import to change');
  return parts.join(`from '${to}'`);
}

async function printed(program: string, ...words: string[]): Promise<string> {
  const server = await startServer({ memory: true });
  try {
    const { code, stdout, stderr } = await runCommand(
      process.execPath,
      [program, server.endpoints[0]!, ...words],
      {
        timeoutMs: WAIT_TIMEOUT_MS,
      },
    );
    assert.equal(code, 0, stderr);
    return stdout;
  } finally {
    await server.close();
  }
}

test('it prints the same', async () => {
  const program = join(DIST, `program-${process.pid}.ts`);
  writeFileSync(program, changed(SOURCE, 'quoin/etcd3'));
  try {
    const expected = await printed(SOURCE, 'exit');
    assert.match(expected, /foo is bar\n[\s\S]*called KV range\nmocked\n$/);
    assert.equal(await printed(program), expected);
  } finally {
    rmSync(program);
  }
});

test('its types fit', async () => {
  const program = join(DIST, `program-${process.pid}.mts`);
  writeFileSync(program, changed(SOURCE, '../src/programs/exports/etcd3.ts'));
  try {
    const tsc = join(REPOSITORY_ROOT, 'node_modules/typescript/bin/tsc');
    const flags = [
      '--ignoreConfig',
      '--noEmit',
      '--strict',
      '--allowImportingTsExtensions',
      '--skipLibCheck',
      '--target',
      'esnext',
      '--module',
      'nodenext',
    ];
    const { code, stdout } = await runCommand(process.execPath, [tsc, ...flags, '--types', 'node', program], {
      timeoutMs: WAIT_TIMEOUT_MS,
    });
    assert.equal(code, 0, stdout);
  } finally {
    rmSync(program);
  }
});
