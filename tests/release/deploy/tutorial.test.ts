/**
 * Runs the commands of tutorials/three-hosts.md, and compares their output with the page. The machines are namespaces with the page's
 * addresses, paths and users. The commands run as printed, but the programs of tutorial-stand-in.sh are
 * replaced.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseConfigFile } from '../../../src/host/config/config-file.ts';
import { readServerConfig } from '../../../src/host/config/server-config.ts';
import {
  eventually,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';
import { skipWithout } from './release-files.ts';

const BLOCK_TIMEOUT_MS = 180_000;
/** A reader would repeat these if the cluster had not settled yet. */
const REPEATABLE = /^quoinctl doctor$|^quoinutl .* backup verify /m;
const CONTINUE = 'cd ~/quoin-admin; export QUOINCTL_CLUSTER_FILE=~/quoin-admin/cluster.quoin';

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

/** The blocks of the manual that depend on the shell. features/ctl/manual.test.ts checks the arguments of all commands. */
async function followManual({ run }: Machines): Promise<void> {
  const blockWith = (path: string, text: string): string =>
    readFileSync(join(REPOSITORY_ROOT, 'docs', path), 'utf8')
      .split(/^ *```\w*$/m)
      .find((part, i) => i % 2 === 1 && part.includes(text))!;
  const shell = `${CONTINUE}; export ETCDCTL_ENDPOINTS=https://10.0.0.2:2379,https://10.0.0.3:2379`;
  assert.match(await run(shell + blockWith('guides/upgrade.md', 'snapshot save')), /Snapshot saved/);
  const compaction = blockWith('guides/disk-space.md', 'compact --physical $REV').match(/(?<=^\$ ).*/gm)!;
  const output = await run(`${shell}; quoinctl put /app/a 1\n${compaction.join('\n')}`);
  assert.match(output, /compacted revision \d+/);
}

const skip = skipWithout('unshare', 'nsenter', 'setpriv', 'ip', 'curl', 'prometheus');

test('the tutorial works from its first command to its last', { skip }, async (t) => {
  const machines = await startMachines(t);
  if (typeof machines === 'string') return t.skip(`this machine allows no scratch root: ${machines}`);
  assert.ok(page.includes(CONTINUE));
  const credentials = /```text\n(AWS_[^`]+)```/.exec(page)![1];
  await machines.run(`echo '${credentials}AWS_ENDPOINT_URL=${machines.bucketEndpoint}' > ~/aws.env`);
  const firstExport = blocks.findIndex(([, commands]) => commands!.startsWith('export '));
  for (const [i, [, script, shown]] of blocks.entries()) {
    const start = i === 0 ? 'cd ~/quoin' : i <= firstExport ? 'cd ~/quoin-admin' : CONTINUE;
    const step = async (): Promise<void> => {
      const output = await machines.run(`${start}\n${script}`);
      if (shown !== undefined) assert.match(output, patternOf(shown), `${script}\n${output}`);
    };
    // A reader's first attempt may name a bucket that cannot be reached, or the wrong host.
    if (script!.includes('--backup-url')) {
      const attempt = (from: string, to: string) =>
        machines.run(`${start}; set +e\n${script!.replace(from, to)}true`);
      assert.match(
        await attempt('backups/quoin', 'backups/quoin?endpoint=http://localhost:1'),
        /cannot be written by the user quoin/,
      );
      assert.match(
        await attempt('--address 10.0.0.1', '--address 10.0.0.2'),
        /10.0.0.2 is not an address of this host/,
      );
    }
    if (script!.includes('join --address 10.0.0.2')) {
      const wrong = script!.split('\n')[0]!.replace('--address 10.0.0.2', '--address 10.0.0.4');
      assert.match(
        await machines.run(`${start}; ${wrong} || true`),
        /does not reach this host at https:..10.0.0.4:2380/,
      );
    }
    await (REPEATABLE.test(script!) ? eventually(step) : step());
    if (script!.includes('--backup-url'))
      assert.match(await machines.run(`${start}\n${script}`), /keeps its data/);
  }
  await followManual(machines);

  const attempt = (command: string): Promise<string> => machines.run(`cd ~/quoin-admin; ${command} || true`);
  assert.match(
    await attempt('quoinctl --endpoints https://10.0.0.2:2379 --cacert ca.crt get /app/greeting'),
    /user name is empty/,
  );
  assert.match(await attempt('curl -sS --insecure https://10.0.0.2:2380/members'), /^curl: \(\d+\)/);
  assert.equal(
    await attempt(
      'ssh 10.0.0.2 find /var/lib/quoin /etc/quoin/cluster.quoin /etc/quoin/backup.env ! -user quoin',
    ),
    '',
  );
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
