/** The cluster that `quoin init` and `quoin join` of release 0.10 made starts from its own files. testdata/README.md describes it. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { skipWithoutNamespaces } from '../../features/e2e/namespaces.ts';
import { eventually, REPOSITORY_ROOT, runCommand, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { unpackReleased } from './released-data.ts';

/** The members have the default ports, so they get a network of their own. Returns the arguments with which `nsenter` runs a program in it. */
async function ownNetwork(t: TestContext): Promise<(program: string) => string[]> {
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && echo && exec cat']);
  t.after(() => holder.kill());
  await once(holder.stdout, 'data', { signal: AbortSignal.timeout(WAIT_TIMEOUT_MS) });
  return (program) => [`--net=/proc/${holder.pid}/ns/net`, join(REPOSITORY_ROOT, 'bin', program)];
}

const PATIENT = { QUOINCTL_DIAL_TIMEOUT: '30s', QUOINCTL_COMMAND_TIMEOUT: '30s' };

const skip = skipWithoutNamespaces('--net');

test('0.10-init-and-join starts with its certificates, passwords, keys and backup, and rotates', {
  skip,
}, async (t) => {
  const root = unpackReleased('0.10-init-and-join');
  for (const name of globSync('m*/**/{quoin.yml,cluster.quoin,backup.json}', { cwd: root })) {
    const path = join(root, name);
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll('/srv/quoin', root));
  }
  const inside = await ownNetwork(t);
  let log = '';
  for (const name of ['m1', 'm2', 'm3']) {
    const member = spawn('nsenter', [...inside('quoin'), `--config-file=${root}/${name}/quoin.yml`]);
    member.stderr.on('data', (chunk) => (log += chunk));
    t.after(() => member.kill('SIGKILL'));
  }
  const output = async (program: string, ...words: string[]): Promise<string> => {
    const { stdout, stderr } = await runCommand('nsenter', [...inside(program), ...words], {
      env: PATIENT,
      timeoutMs: WAIT_TIMEOUT_MS,
    });
    return stdout + stderr;
  };
  const patiently = { pollMs: 500 };
  const file = `--cluster-file=${root}/m3/cluster.quoin`;
  await eventually(async () => {
    const hashes = await output('quoinctl', file, 'endpoint', 'hashkv', '--rev=11');
    assert.equal(hashes.match(/, 597277191\b/g)?.length, 3, hashes + log);
  }, patiently);

  const app = ['--endpoints=https://127.0.0.2:2379', `--cacert=${root}/m1/ca.crt`, '--user=app:secret'];
  assert.equal(await output('quoinctl', ...app, 'get', '/app/9'), '/app/9\nv9\n');
  assert.match(await output('quoinctl', ...app, 'get', '/other'), /permission denied/);
  assert.equal(await output('quoinctl', ...app, 'put', '/app/10', 'v10'), 'OK\n');
  await eventually(
    async () => assert.match(await output('quoinutl', 'backup', 'verify', file), /intact.*to revision 12 /s),
    patiently,
  );

  writeFileSync(`${root}/new.quoin`, await output('quoinctl', file, 'cluster-file', '--new-secret'));
  const rotate = (...words: string[]) =>
    Promise.all(
      ['m1', 'm2', 'm3'].map((name) => output('quoin', 'rotate', `--config-dir=${root}/${name}`, ...words)),
    );
  await rotate('trust', `--cluster-file=${root}/new.quoin`);
  assert.doesNotMatch(await output('quoinctl', file, 'cert', 'issue', 'app', `${root}/app`), /warning|Error/);
  await rotate('present', '--yes');
  assert.match((await rotate('drop')).join(), /The rotation is finished/);
  assert.equal(
    await output('quoinctl', `--cluster-file=${root}/app/access.quoin`, 'get', '/app/9'),
    '/app/9\nv9\n',
  );
  assert.match(await output('quoinutl', 'backup', 'verify', `--cluster-file=${root}/new.quoin`), /intact/);
});
