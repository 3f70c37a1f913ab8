/**
 * Runs the commands of tutorials/three-hosts.md, and compares their output with the page. The machines are namespaces with the page's
 * addresses, paths and users. Only the bucket's URL and Prometheus' intervals are changed, and the programs of
 * tutorial-stand-in.sh are replaced.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseConfigFile } from '../../../src/host/config/config-file.js';
import { readServerConfig } from '../../../src/host/config/server-config.js';
import {
  eventually,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.js';
import { skipWithout } from './release-files.js';

const BLOCK_TIMEOUT_MS = 180_000;
/** A reader would repeat these if the cluster had not settled yet. */
const REPEATABLE = /^quoinctl doctor$|^if ! quoinctl doctor|^quoinutl backup list /m;
const CONTINUE = 'cd ~/quoin-admin; source settings';

const page = readFileSync(join(REPOSITORY_ROOT, 'docs/tutorials/three-hosts.md'), 'utf8');
const blocks = [...page.matchAll(/```sh\n([^`]+)```(?:\n\n```text\n([^`]+)```)?/g)];

/** Each line of the page must be there in order, with any text for `...`. */
function patternOf(shown: string): RegExp {
  const lines = shown.trimEnd().split('\n');
  const escaped = lines.map((line) =>
    line.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll('\\.\\.\\.', '.*'),
  );
  return new RegExp(escaped.map((line) => `^${line}$`).join('[^]*'), 'm');
}

interface Machines {
  readonly bucketEndpoint: string;
  /** Runs a script in a new terminal of the admin machine. It must succeed. */
  run(script: string): Promise<string>;
}

/** Resolves with the reason if the system does not allow it. */
async function startMachines(t: TestContext): Promise<Machines | string> {
  const state = tempDir('tutorial');
  const namespaces = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const probe = await runCommand('unshare', [
    ...namespaces,
    'ip',
    'link',
    'add',
    'name',
    'lan',
    'type',
    'bridge',
  ]);
  if (probe.code !== 0) return probe.stderr.trim();
  const script = join(REPOSITORY_ROOT, 'tests/release/deploy/tutorial-machines.sh');
  const child = spawn('unshare', [...namespaces, script, state, REPOSITORY_ROOT, process.execPath]);
  t.after(() => child.stdin.end());
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (chunk) => (stdout += chunk));
  child.stderr.on('data', (chunk) => (stderr += chunk));
  await eventually(() => stdout.endsWith('\n') || child.exitCode !== null, { details: () => stderr });
  assert.equal(child.exitCode, null, stderr);
  const own = `/proc/${child.pid}/ns`;
  const enter = [`--mount=${own}/mnt`, `--net=${own}/net`, `--pid=${own}/pid_for_children`];
  const env = [
    'env',
    '-i',
    `HOME=${state}/admin/home`,
    `ETCDCTL_COMMAND_TIMEOUT=${WAIT_TIMEOUT_MS}ms`,
    `PATH=${state}/bin:/usr/bin:/usr/sbin:${process.env['PATH']}`,
  ];
  const shell = (text: string) =>
    runCommand('nsenter', [...enter, ...env, 'bash', '-ec', `exec 2>&1\n${text}`], {
      timeoutMs: BLOCK_TIMEOUT_MS,
    });
  return {
    bucketEndpoint: stdout.trim(),
    async run(text) {
      const { code, stdout } = await shell(text).catch((error: Error) => ({
        code: null,
        stdout: error.message,
      }));
      if (code === 0) return stdout;
      const logs = await shell(`tail -n 15 ${state}/*/home/*.log`);
      assert.fail(`${text}\n${stdout}\n${logs.stdout}`);
    },
  };
}

/** A reader's shell goes on after a command that fails. */
async function failDrill({ run }: Machines): Promise<void> {
  const start = `${CONTINUE}; set +e; BACKUP_URL='s3://typo?endpoint=http://localhost:1'`;
  const emergency = blocks.find(([, commands]) => commands!.includes('restore-from: '))![1]!;
  const paste = (standIns: string): Promise<string> =>
    run(`${start}; quoinctl() { :; }; ssh() { echo TOUCHED; false; }; ${standIns}\n${emergency}`);
  const warned = await paste('quoinctl() { false; }');
  assert.match(warned, /^STOP: fix what doctor has found/m);
  const halted = await paste('mkdir drill; quoinutl() { mkdir drill; }');
  assert.match(halted, /^TOUCHED\nSTOP: put the old data back/);
  const stopped = await paste('');
  assert.match(stopped, /^STOP: the backup cannot be restored/m);
  assert.doesNotMatch(warned + stopped, /TOUCHED/);
  // The archive fails only after the trial on the admin machine.
  const late = `${start}; quoinutl() { mkdir drill; }; quoinctl() { :; }\n${emergency.replace('timeout 300', 'timeout 1')}`;
  assert.match(await run(late), /^STOP: put the old data back/m);
  // A second paste must keep the name of the old data.
  assert.match(await paste('quoinutl() { mkdir drill; }'), /^STOP: put the old data back/m);
  await run(`${CONTINUE}\n${/```sh on failure\n([^`]+)```/.exec(page)![1]}`);
  assert.match(await run(`${CONTINUE}; quoinctl get /app/greeting`), /still here/);
}

/** The blocks of the manual that depend on the shell. features/ctl/manual.test.ts checks the arguments of all commands. */
async function followManual({ run }: Machines): Promise<void> {
  const blockWith = (path: string, text: string): string =>
    readFileSync(join(REPOSITORY_ROOT, 'docs', path), 'utf8')
      .split(/^ *```\w*$/m)
      .find((part, i) => i % 2 === 1 && part.includes(text))!;
  assert.match(await run(CONTINUE + blockWith('guides/upgrade.md', 'snapshot save')), /Snapshot saved/);
  const compaction = blockWith('guides/disk-space.md', 'compact --physical $REV').match(/(?<=^\$ ).*/gm)!;
  const output = await run(`${CONTINUE}; quoinctl put /app/a 1\n${compaction.join('\n')}`);
  assert.match(output, /compacted revision \d+/);
}

const skip = skipWithout('unshare', 'nsenter', 'setpriv', 'ip', 'openssl', 'curl', 'prometheus');

test('the tutorial works from its first command to its last', { skip }, async (t) => {
  const machines = await startMachines(t);
  if (typeof machines === 'string') return t.skip(`this machine allows no scratch root: ${machines}`);
  assert.ok(page.includes(CONTINUE));
  const starts = ['cd ~/quoin', 'cd ~/quoin-admin'];
  for (const [i, [, commands, shown]] of blocks.entries()) {
    const script = commands!
      .replace('?region=us-east-1', `?endpoint=${machines.bucketEndpoint}`)
      .replaceAll('_interval: 5s', '_interval: 1s');
    const step = async (): Promise<void> => {
      const output = await machines.run(`${starts[i] ?? CONTINUE}\n${script}`);
      if (shown !== undefined) assert.match(output, patternOf(shown), `${script}\n${output}`);
    };
    // A reader's first attempt may name a bucket that cannot be reached.
    if (script.includes('backup-url: '))
      await machines.run(`${CONTINUE}; BACKUP_URL='s3://typo?endpoint=http://localhost:1'\n${script}`);
    await (REPEATABLE.test(script) ? eventually(step) : step());
  }

  await failDrill(machines);
  await followManual(machines);

  const attempt = (command: string): Promise<string> => machines.run(`${CONTINUE}; ${command} || true`);
  assert.match(await attempt('ETCDCTL_USER= quoinctl get /app/greeting'), /user name is empty/);
  assert.match(await attempt('curl -sS --cacert ca.crt https://10.0.0.1:2380/members'), /^curl: \(\d+\)/);
  // The renewal that the page describes, which the alerts must see without a restart.
  const expiry = 'curl -s http://10.0.0.1:2381/metrics | grep "^quoin_certificate_expiry.*peer-cert-file"';
  const before = await machines.run(expiry);
  await machines.run(`${CONTINUE}\n${blocks.find(([, commands]) => commands!.includes('-days 365 '))![1]}`);
  assert.notEqual(await machines.run(expiry), before);

  const secrets = `${CONTINUE}; cat root-password app-password backup.key ca.key ca.crt`;
  const kept = await machines.run(secrets);
  for (const [, commands] of blocks.filter(([, each]) => /openssl rand|-keyout ca\.key/.test(each!)))
    await machines.run(`${CONTINUE}; set +e\n${commands}\ntrue`);
  assert.equal(await machines.run(secrets), kept, 'a repeated step must not replace a secret');
});

test('the sample configuration has no unknown key, and describes a secure member', () => {
  const folder = tempDir('sample');
  const text = readFileSync(join(REPOSITORY_ROOT, 'deploy/quoin.yml'), 'utf8');
  assert.deepEqual(parseConfigFile(text, 'quoin.yml').unknown, []);
  writeFileSync(join(folder, 'quoin.yml'), text.replaceAll('/etc/quoin', folder));
  writeFileSync(join(folder, 'root-password'), 'secret\n');
  const command = readServerConfig([`--config-file=${folder}/quoin.yml`], {}, parseConfigFile);
  assert.ok(command.kind === 'run');
  const { rootPassword, peerTls, autopilot, autoCompaction, backup } = command.config;
  assert.deepEqual([rootPassword, peerTls.clientCertAuth], ['secret', true]);
  assert.ok(autopilot !== undefined && autoCompaction !== undefined && backup !== undefined);
});
