/** Furnishes the new namespaces, so that nothing that Kubernetes does reaches the machine. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';

export interface Setup {
  /** Holds all files and logs. */
  readonly folder: string;
  /** The output of `npm run release`. */
  readonly release: string;
  /** The path of a real etcd. */
  readonly etcd: string;
  /** The scenarios to run. Empty for all. */
  readonly only: readonly string[];
}

/** The values of `--only`, with the longest first. */
export const SCENARIOS = [
  'chart',
  'bitnami8',
  'snapshot',
  'bitnami',
  'survivor',
  'backup',
  'full',
  'password',
  'stall',
] as const;

export const NODE_NAME = 'node';
export const NODE_ADDRESS = '10.244.0.1';
export const POD_RANGE = '10.244.0.0/24';
export const SERVICE_RANGE = '10.96.0.0/16';
export const BRIDGE = 'cni0';

/** These belong to the whole machine, and the kubelet sets them unless they have these values already. */
export const KUBELET_SYSCTLS = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
};

/** The hierarchies of cgroup v1, such as `memory` or `cpu,cpuacct`. */
export const CONTROLLERS = [...readFileSync('/proc/self/cgroup', 'utf8').matchAll(/^\d+:([^:]+):/gm)].map(
  ([, name]) => name,
);

const mount = (...words: string[]): void => void execFileSync('mount', ['--no-mtab', ...words]);
const ip = (line: string): void => void execFileSync('ip', line.split(' '));

function made(...parts: string[]): string {
  mkdirSync(join(...parts), { recursive: true });
  return join(...parts);
}

function mountCgroups(): void {
  mount('-t', 'sysfs', 'sysfs', '/sys');
  mount('-t', 'tmpfs', 'tmpfs', '/sys/fs/cgroup');
  for (const controller of CONTROLLERS) {
    const name = controller.replace('name=', '');
    mount(
      '-t',
      'cgroup',
      '-o',
      name === controller ? name : `none,${controller}`,
      'cgroup',
      made('/sys/fs/cgroup', name),
    );
    if (name.includes(','))
      for (const each of name.split(',')) symlinkSync(name, join('/sys/fs/cgroup', each));
  }
}

export function furnishSandbox(folder: string): void {
  assert.ok(
    process.ppid === 1 && Object.keys(networkInterfaces()).length === 0,
    'this must run in new namespaces',
  );
  mountCgroups();
  for (const [name, value] of Object.entries(KUBELET_SYSCTLS)) {
    const file = join(made(folder, 'sysctls'), name.replaceAll('/', '.'));
    writeFileSync(file, `${value}\n`);
    mount('--bind', file, join('/proc/sys', name));
  }
  mount('-t', 'tmpfs', 'tmpfs', '/run');
  for (const path of ['/var/lib', '/var/log']) mount('--bind', made(folder, path), path);
  const layers = `lowerdir=/etc,upperdir=${made(folder, 'etc')},workdir=${made(folder, 'etc-work')}`;
  mount('-t', 'overlay', '-o', layers, 'overlay', '/etc');
  // unshare has made every mount private, so this shares them only with the containers.
  mount('--make-rshared', '/');

  execFileSync('hostname', [NODE_NAME]);
  writeFileSync('/etc/hosts', `127.0.0.1 localhost\n${NODE_ADDRESS} ${NODE_NAME}\n`);
  writeFileSync('/etc/resolv.conf', `nameserver ${NODE_ADDRESS}\n`);
  ip('link set lo up');
  // Without an address of its own, a bridge changes it whenever a pod comes or goes.
  ip(`link add ${BRIDGE} address 02:00:00:00:00:01 type bridge`);
  ip(`address add ${NODE_ADDRESS}/24 dev ${BRIDGE}`);
  ip(`link set ${BRIDGE} up`);
  ip(`route add ${SERVICE_RANGE} dev ${BRIDGE}`);
}
