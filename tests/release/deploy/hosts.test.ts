/** The archive and the Debian package. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, readlinkSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import {
  eventually,
  findInPath,
  httpGet,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';
import { releaseFile, skipWithoutRelease } from './release-files.ts';

test('the archive runs through links, without Node.js on the path', {
  skip: skipWithoutRelease(),
}, async (t) => {
  const folder = join(tempDir('archive'), 'with space');
  const links = join(folder, 'links');
  mkdirSync(links, { recursive: true });
  const name = `quoin-${QUOIN_VERSION}-linux-amd64`;
  execFileSync('tar', ['-xzf', releaseFile(`${name}.tar.gz`), '-C', folder]);
  for (const tool of ['sh', 'dirname', 'readlink']) symlinkSync(findInPath(tool)!, join(links, tool));
  for (const [link, program] of [
    ['quoin', 'quoin'],
    ['etcdctl', 'quoinctl'],
    ['quoinutl', 'quoinutl'],
  ]) {
    symlinkSync(join(folder, name, 'bin', program), join(links, link));
  }
  const readme = readFileSync(join(folder, name, 'README.md'), 'utf8');
  for (const [path] of readme.matchAll(/(?<=[ `])(deploy|docs)\/[\w.]+\w/g))
    readFileSync(join(folder, name, path));
  const env = { PATH: links };
  const output = async (program: string, ...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runCommand(join(links, program), words, {
      env,
      timeoutMs: 120_000,
    });
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const member = await MemberProcess.prepare('quoin', {
    path: join(links, 'quoin'),
    env,
    readyTimeoutMs: 120_000,
  });
  t.after(() => member.stop('SIGKILL'));
  await member.start();
  assert.equal(readlinkSync(`/proc/${member.pid}/exe`), join(folder, name, 'node/bin/node'));
  assert.equal(
    await eventually(() => output('etcdctl', `--endpoints=${member.endpoint}`, 'put', 'a key', 'value')),
    'OK\n',
  );
  assert.match(await output('etcdctl', 'version'), /^etcdctl version/);
  assert.equal((await httpGet(`${member.clientUrl}/lab/`)).status, 200);
  await member.stop();
  await output('quoinutl', 'verify', `--data-dir=${member.dataDir}`);
});

test('the Debian package installs, serves, and leaves its data', {
  skip: skipWithoutRelease('dpkg', 'ip', 'systemd-analyze'),
}, async (t) => {
  const namespaces = ['--mount', '--net', '--pid', '--fork', '--kill-child'];
  const script = [
    ...namespaces,
    join(REPOSITORY_ROOT, 'tests/release/deploy/debian-package.sh'),
    tempDir('debian'),
  ];
  const probe = await runCommand('unshare', script, { timeoutMs: 120_000 });
  if (probe.code !== 0)
    return t.skip(`this machine allows no scratch root: ${probe.stderr.trim().split('\n').at(-1)}`);
  const { code, stdout, stderr } = await runCommand(
    'unshare',
    [...script, releaseFile(`quoin_${QUOIN_VERSION}_amd64.deb`)],
    { timeoutMs: 600_000 },
  );
  assert.equal(code, 0, `${stdout}\n${stderr.slice(-4000)}`);
  t.diagnostic(/Overall exposure.*: [\d.]+/.exec(stdout)![0]);
});
