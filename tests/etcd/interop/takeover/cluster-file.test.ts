/**
 * The guides' steps for a cluster of `quoin init` and `quoin join`: it comes from etcd, saves snapshots by cron, and goes back to
 * etcd. The commands are read from the pages, and only their folders and addresses are replaced.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { test } from 'node:test';
import { output, SetupHost } from '../../../features/setup/hosts.ts';
import {
  ClusterProcess,
  eventually,
  findEtcdProgram,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  TestAuthority,
} from '../../../support/harness/index.ts';

const ETCDCTL = findEtcdProgram('etcdctl') ?? '';
const PATH = [join(REPOSITORY_ROOT, 'bin'), dirname(ETCDCTL), process.env['PATH']].join(delimiter);
const DAY_SECONDS = 86_400;

/** Returns the blocks of commands below a heading, each with the letters of its hosts. */
function blocksOf(page: string, heading: string): { names: string[]; text: string }[] {
  const sections = readFileSync(join(REPOSITORY_ROOT, `docs/guides/${page}.md`), 'utf8').split(/^#+ /m);
  const section = sections.find((part) => part.startsWith(`${heading}\n`));
  assert.ok(section !== undefined, heading);
  return [...section.matchAll(/^```sh(?: on (.*))?\n([^`]*)```/gm)].map(([, names = '', text]) => ({
    names: names.split(' '),
    text: text!.replaceAll('\\\n', '').trimEnd(),
  }));
}

function localized(text: string, { name, address, folder, dataDir }: SetupHost): string {
  const [ip, port] = address.split(':');
  return text
    .replaceAll('$NAME', name)
    .replaceAll(/(?:\$ADDRESS|10\.0\.0\.1)(:2379|:2380)?/g, (_, shown) =>
      shown === ':2380' ? `${ip}:${Number(port) + 1}` : address,
    )
    .replaceAll('/var/lib/quoin', dataDir)
    .replaceAll('/etc/quoin', `${folder}/etc`)
    .replaceAll(/\/etc\/etcd|\/var\/backups/g, folder);
}

/** Like cron, it passes on no variable but the path. */
const shell = (host: SetupHost, text: string, input = '') =>
  runCommand('env', ['-i', `PATH=${PATH}`, 'sh', '-ec', localized(text, host)], { cwd: host.folder, input });

async function follow(host: SetupHost, text: string, input?: string): Promise<void> {
  const { code, stdout, stderr } = await shell(host, text, input);
  assert.equal(code, 0, `${text}\n${stdout}${stderr}`);
}

async function etcdctl(...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(ETCDCTL, words);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** The application still logs in, finds the key's whole history at the old revisions, and adds to it. */
async function useAsApplication(hosts: readonly SetupHost[], ca: string, values: string[]): Promise<void> {
  for (const { address } of hosts) {
    const login = [`--endpoints=https://${address}`, `--cacert=${ca}`, '--user=app:secret'];
    const read = (...flags: string[]) => etcdctl(...login, 'get', '/app/key', '--print-value-only', ...flags);
    assert.equal(await eventually(read), `${values.at(-1)}\n`);
    assert.equal(await read('--rev=2'), `${values[0]}\n`);
    assert.match((await runCommand(ETCDCTL, [...login, 'get', '/other'])).stderr, /permission denied/);
    values.push(`value ${values.length}`);
    const { header } = JSON.parse(await etcdctl(...login, 'put', '/app/key', values.at(-1)!, '-w', 'json'));
    assert.equal(header.revision, values.length + 1);
  }
}

async function comeFromEtcd(etcd: ClusterProcess, hosts: readonly SetupHost[]): Promise<void> {
  const [a, b] = hosts as [SetupHost, SetupHost];
  const endpoint = `--endpoints=${(await etcd.leader()).endpoint}`;
  for (const command of [
    'put /app/key first',
    'user add root:old',
    'user add app:secret',
    'role add app',
    'role grant-permission app --prefix readwrite /app/',
    'user grant-role app app',
    'auth enable',
  ])
    await etcdctl(endpoint, ...command.split(' '));
  for (const { names, text } of blocksOf('migrate', 'Move to a cluster file')) {
    for (const host of hosts.filter(({ name }) => names.includes(name))) {
      if (text.startsWith('systemctl')) await etcd.members[hosts.indexOf(host)]!.stop();
      else if (text.startsWith('etcdctl')) await follow(host, `${text} ${endpoint} --user=root:old`);
      else {
        if (host === a) {
          const refusal = await b.refusal('init', `--data-dir=${etcd.members[1]!.dataDir}`);
          assert.match(refusal, /has the data of etcd.*--restore-from/);
        } else copyFileSync(a.file, join(host.folder, 'cluster.quoin'));
        await follow(host, `${text} --name=$NAME --config-dir=/etc/quoin --data-dir=/var/lib/quoin`);
        await host.start().voters('abc'.slice(0, hosts.indexOf(host) + 1));
      }
    }
  }
}

function cronScript(): string {
  const [script] = blocksOf('snapshots', 'Save one on a schedule');
  const [setup, lines] = blocksOf('snapshots', 'With a cluster file');
  return `${setup!.text}\n${script!.text.replace(/^.* snapshot save .*$/m, lines!.text)}`;
}

async function saveByCron(host: SetupHost, revision: number): Promise<void> {
  const folder = join(host.folder, 'quoin-snapshots');
  mkdirSync(folder);
  for (const days of [6, 9]) {
    const [path, time] = [join(folder, `aged-${days}.db`), Date.now() / 1000 - days * DAY_SECONDS];
    writeFileSync(path, '');
    utimesSync(path, time, time);
  }
  await follow(host, cronScript());
  const [saved, ...others] = readdirSync(folder).sort();
  assert.deepEqual(others, ['aged-6.db']);
  const status = await output('quoinutl', ['snapshot', 'status', join(folder, saved!), '-w', 'json']);
  assert.equal(JSON.parse(status).revision, revision);
}

/** Resolves with the path of the operator's own CA. */
async function goBackToEtcd(hosts: readonly SetupHost[]): Promise<string> {
  const authority = await TestAuthority.make('own');
  for (const { folder } of hosts) {
    const { cert } = await authority.issue({ path: join(folder, 'member') });
    copyFileSync(cert, join(folder, 'member.crt'));
    copyFileSync(authority.ca, join(folder, 'ca.crt'));
  }
  for (const { names, text } of blocksOf('back-to-etcd', 'Leave a cluster file')) {
    for (const host of hosts.filter(({ name }) => names.includes(name))) {
      if (text.startsWith('etcd ')) {
        const words = localized(text, host).split(/ +/).slice(1);
        host.process = spawn(findEtcdProgram('etcd')!, words, { stdio: 'ignore' });
        continue;
      }
      if (text.startsWith('systemctl')) {
        host.process!.kill('SIGTERM');
        await once(host.process!, 'exit');
      }
      await follow(host, text.replace(/^systemctl .*/, ''), 'new\nnew\n');
    }
  }
  return authority.ca;
}

test('a cluster of init comes from etcd, saves snapshots by cron, and goes back with other certificates', {
  skip: skipWithoutServer('etcd') || skipWithoutServer('quoin'),
}, async (t) => {
  const etcd = await ClusterProcess.launch('etcd', { flags: ['--bcrypt-cost=4'] });
  t.after(() => etcd.stop());
  const hosts = await SetupHost.prepare(t, 'abc');
  const [a, b] = hosts as [SetupHost, SetupHost];
  const values = ['first'];
  await comeFromEtcd(etcd, hosts);
  await useAsApplication(hosts, join(a.folder, 'etc/ca.crt'), values);

  // The file of a host that has joined names several members, and a snapshot takes one.
  await saveByCron(b, values.length + 1);

  const members = await a.ctl('member', 'list');
  const ca = await goBackToEtcd(hosts);
  await useAsApplication(hosts, ca, values);
  const asRoot = [`--endpoints=https://${a.address}`, `--cacert=${ca}`, '--user=root:new'];
  assert.equal(await etcdctl(...asRoot, 'member', 'list'), members);
});
