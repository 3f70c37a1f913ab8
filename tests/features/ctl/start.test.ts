/** The modules that a short command loads: scripts call `quoinctl get` in loops, and wait for each. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  MemberProcess,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

/** Of Node.js, what takes its time and serves other commands. */
const OTHERS = [
  'child_process',
  'crypto',
  'dns/promises',
  'fs/promises',
  'http2',
  'perf_hooks',
  'readline',
  'tls',
];

/** Says at the end what was loaded. */
const WITNESS = `
  const native = [];
  const { dlopen } = process;
  process.dlopen = (module, path, ...rest) => {
    native.push(path);
    return dlopen(module, path, ...rest);
  };
  process.on('exit', () => console.error(JSON.stringify({ native, own: process.moduleLoadList })));
`;

test('get loads no native module, and little of Node.js', { skip: skipWithoutServer('quoin') }, async () => {
  const member = await MemberProcess.launch('quoin');
  const folder = tempDir('start');
  const witness = join(folder, 'witness.cjs');
  writeFileSync(witness, WITNESS);
  try {
    const quoinctl = join(REPOSITORY_ROOT, 'bin/quoinctl');
    const words = ['--require', witness, quoinctl, `--endpoints=${member.endpoint}`, 'get', 'a'];
    const { code, stderr } = await runCommand(process.execPath, words);
    const { native, own } = JSON.parse(stderr) as { native: string[]; own: string[] };
    assert.deepEqual([code, native], [0, []]);
    assert.deepEqual(
      OTHERS.filter((name) => own.includes(`NativeModule ${name}`)),
      [],
    );
  } finally {
    await member.stop();
    removeDir(folder);
  }
});

test('the build has compiled it for this Node.js', async () => {
  const built = join(REPOSITORY_ROOT, 'dist/package');
  const script = `console.log(require('${built}/compiled-file.cjs').loadCompiled('${built}/shared/tool-start.cjs'))`;
  const { stdout } = await runCommand(process.execPath, ['-e', script]);
  assert.equal(stdout, 'true\n');
});
