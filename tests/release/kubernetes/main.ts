/**
 * `npm run test:long -- kubernetes`: runs the scenarios on a one-node Kubernetes. This process makes the cgroups and namespaces, and
 * `inside.ts` does everything else within them. README.md describes the isolation.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import {
  eventually,
  findEtcdProgram,
  findInPath,
  REPOSITORY_ROOT,
  tempDir,
} from '../../support/harness/index.ts';
import { CONTROLLERS, KUBELET_SYSCTLS, SCENARIOS, type Setup } from './sandbox.ts';

const PROGRAMS = [
  'kubeadm',
  'kubelet',
  'kubectl',
  'coredns',
  'helm',
  'containerd',
  'runc',
  'nft',
  'ip',
  'busybox',
  'strace',
];

/** The whole node would otherwise get as much CPU time as one other process. */
const CPU_SHARES = 8192;

function refuse(reason: string): never {
  console.error(`${reason}. ".ci/run kubernetes" installs and builds what is needed.`);
  process.exit(2);
}

/** Creates a cgroup for each controller, below those of this process. */
function createCgroups(): string[] {
  const own = readFileSync('/proc/self/cgroup', 'utf8');
  return CONTROLLERS.map((controller) => {
    const path = new RegExp(`^\\d+:${controller}:(.*)$`, 'm').exec(own)![1];
    const parent = join('/sys/fs/cgroup', controller.replace('name=', ''), path);
    const folder = join(parent, `quoin-kubernetes-${process.pid}`);
    mkdirSync(folder);
    for (const file of ['cpuset.cpus', 'cpuset.mems'].filter((each) => existsSync(join(folder, each)))) {
      writeFileSync(join(folder, file), readFileSync(join(parent, file)));
    }
    if (existsSync(join(folder, 'cpu.shares'))) writeFileSync(join(folder, 'cpu.shares'), String(CPU_SHARES));
    return folder;
  });
}

function removeCgroup(folder: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory()) removeCgroup(join(folder, entry.name));
  }
  rmdirSync(folder);
}

const sysctls = (): string =>
  Object.keys(KUBELET_SYSCTLS)
    .map((name) => `${name}=${readFileSync(join('/proc/sys', name), 'utf8').trim()}`)
    .join(' ');

const { values } = parseArgs({
  options: {
    release: { type: 'string', default: join(REPOSITORY_ROOT, 'dist/release') },
    only: { type: 'string', multiple: true, default: [] },
  },
});
if (values.only.some((name) => !SCENARIOS.some((known) => known === name))) {
  throw new Error(`--only must be one of ${SCENARIOS.join(', ')}`);
}
if (process.getuid?.() !== 0) refuse('This needs root');
if (!CONTROLLERS.includes('memory')) refuse('This needs cgroup v1');
const missing = PROGRAMS.filter((name) => findInPath(name) === undefined);
if (missing.length > 0) refuse(`These programs are missing: ${missing.join(', ')}`);
if (!existsSync(join(values.release, 'SHA256SUMS'))) refuse(`${values.release} holds no release`);
const setup: Setup = {
  folder: tempDir('kubernetes'),
  release: resolve(values.release),
  etcd: findEtcdProgram('etcd') ?? refuse('There is no etcd'),
  only: values.only,
};

const before = sysctls();
const cgroups = createCgroups();
const enter = 'for each in $CGROUPS; do echo $$ >"$each/cgroup.procs" || exit; done; exec "$@"';
const namespaces = [
  '--net',
  '--mount',
  '--uts',
  '--ipc',
  '--cgroup',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
];
// The shell stays as process 1 and reaps orphans. When it ends, the kernel kills all others.
const init = ['bash', '-c', '"$@"; exit $?', 'init'];
const inside = [
  process.execPath,
  join(dirname(fileURLToPath(import.meta.url)), 'inside.ts'),
  JSON.stringify(setup),
];
const child = spawn('sh', ['-c', enter, 'sh', 'unshare', ...namespaces, ...init, ...inside], {
  stdio: ['ignore', 'inherit', 'inherit'],
  env: { PATH: process.env['PATH'], HOME: setup.folder, CGROUPS: cgroups.join(' ') },
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill('SIGKILL'));
const [code] = await once(child, 'exit');
for (const folder of cgroups) await eventually(() => removeCgroup(folder));
if (sysctls() !== before)
  throw new Error(`the machine's sysctls have changed from ${before} to ${sysctls()}`);
if (code !== 0) console.error('FAILED. With QUOIN_TEST_KEEP=1 the logs stay in the temporary folder.');
process.exit(code ?? 1);
