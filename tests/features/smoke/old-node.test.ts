import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY_ROOT, runCommand } from '../../support/harness/index.ts';

function pretending(version: string, ...words: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${version}'})`;
  return runCommand(process.execPath, ['--import', pretend, ...words], { cwd: REPOSITORY_ROOT });
}

const runAs = (version: string, program: string) =>
  pretending(version, join(REPOSITORY_ROOT, 'bin', program), '--help');

for (const program of ['quoin.cjs', 'quoinctl', 'quoinutl', 'quoin-bench']) {
  test(`${program} names the release of Node.js that it needs`, async () => {
    for (const version of ['24.16.0', '26.9.1']) {
      const { code, stderr } = await runAs(version, program);
      assert.equal(stderr, `Quoin needs Node.js 26.10 or later, but this is ${version}.\n`);
      assert.equal(code, 1);
    }
    assert.equal((await runAs('27.0.0', program)).code, 0);
  });
}

test('startServer names it too', async () => {
  const { stderr } = await pretending(
    '26.9.1',
    '-e',
    "import('quoin').then((quoin) => quoin.startServer({ memory: true })).then((server) => server.close())",
  );
  assert.match(stderr, /Quoin needs Node\.js 26\.10 or later, but this is 26\.9\.1/);
});
