/** What a start loads: a member that compiles its program, file by file, takes twice the processor time. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY_ROOT, removeDir, runCommand, tempDir } from '../../support/harness/index.ts';

/** Prints, for each script that came with compiled code, whether V8 took that code. */
const WITNESS = `
  const vm = require('node:vm');
  const taken = [];
  vm.Script = class extends vm.Script {
    constructor(text, options) {
      super(text, options);
      taken.push(this.cachedDataRejected === false);
    }
  };
  process.on('exit', () => console.error(JSON.stringify({ taken, files: Object.keys(require.cache) })));
`;

async function loadedBy(flag: string): Promise<{ taken: boolean[]; hasMember: boolean }> {
  const folder = tempDir('start');
  const witness = join(folder, 'witness.cjs');
  writeFileSync(witness, WITNESS);
  try {
    const program = join(REPOSITORY_ROOT, 'bin/quoin');
    const { code, stderr } = await runCommand(process.execPath, ['--require', witness, program, flag]);
    assert.equal(code, 0, stderr);
    const { taken, files } = JSON.parse(stderr.trim().split('\n').at(-1)!);
    return { taken, hasMember: files.some((file: string) => file.endsWith('member.cjs')) };
  } finally {
    removeDir(folder);
  }
}

test('--version loads no member', async () => {
  assert.deepEqual(await loadedBy('--version'), { taken: [], hasMember: false });
});

test("the member's code is taken as the build compiled it", async () => {
  assert.deepEqual(await loadedBy('--help'), { taken: [true], hasMember: true });
});
