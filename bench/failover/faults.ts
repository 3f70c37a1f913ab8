/** Ways to slow a running member down. Each lasts until the testbed is repaired. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, findInPath, type MemberProcess } from '../../tests/support/harness/index.ts';
import type { Testbed } from './testbed.ts';

const ATTACH_TIMEOUT_MS = 5000;
const CPU_SHARE = 1 / 20;
const PAUSE_PERIOD_MS = 400;
/** The default of the kernel and of Kubernetes. */
const QUOTA_PERIOD_US = 100_000;

/** Also undoes the fault if the benchmark is interrupted. */
function undoLater(testbed: Testbed, undo: () => void): void {
  process.once('exit', undo);
  testbed.onRepair(() => {
    process.off('exit', undo);
    undo();
  });
}

export function whyNoSlowDisk(): string | undefined {
  return findInPath('strace') === undefined ? 'strace is not installed' : undefined;
}

/** Delays each sync of the member's log. Resolves when the first one is held. */
export async function delaySyncs(testbed: Testbed, member: MemberProcess, delayMs: number): Promise<void> {
  // Quoin's writes to the log are synchronous, so they are its syncs.
  const writes = member.program === 'quoin' ? ',write,writev,pwrite64,pwritev,pwritev2' : '';
  const calls = `fsync,fdatasync${writes}`;
  const folder = join(member.dataDir, 'member', 'wal');
  const files = readdirSync(folder).map((name) => `--trace-path=${join(folder, name)}`);
  const delay = [`--trace=${calls}`, `--inject=${calls}:delay_enter=${delayMs * 1000}`];
  const strace = spawn('strace', ['-f', `--attach=${member.pid}`, ...files, ...delay], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const closed = once(strace, 'close');
  undoLater(testbed, () => strace.kill('SIGKILL'));
  testbed.onRepair(async () => void (await closed));
  let trace = '';
  strace.stderr.on('data', (chunk) => {
    trace += chunk;
  });
  const details = (): string => `strace has delayed no sync of ${member.program}: ${trace}`;
  await eventually(() => /(sync|write\w*)\(\d/.test(trace), { timeoutMs: ATTACH_TIMEOUT_MS, details });
}

/** Lets the member run for 20 ms of every 400 ms. */
export function starveBySignals(testbed: Testbed, member: MemberProcess): void {
  let timer: NodeJS.Timeout;
  const pause = (): void => {
    member.pause();
    timer = setTimeout(resume, PAUSE_PERIOD_MS * (1 - CPU_SHARE));
  };
  const resume = (): void => {
    member.resume();
    timer = setTimeout(pause, PAUSE_PERIOD_MS * CPU_SHARE);
  };
  pause();
  testbed.onRepair(() => {
    clearTimeout(timer);
    member.resume();
  });
}

let groupCount = 0;

/** Makes a control group with a twentieth of a core. Throws if there can be none. */
function makeCpuGroup(): { readonly path: string; readonly parent: string } {
  const isVersion1 = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');
  const parent = isVersion1 ? '/sys/fs/cgroup/cpu' : '/sys/fs/cgroup';
  if (!existsSync(join(parent, 'cgroup.procs'))) throw new Error('no control groups are mounted');
  const path = join(parent, `quoin-failover-${process.pid}-${groupCount++}`);
  const quota = QUOTA_PERIOD_US * CPU_SHARE;
  mkdirSync(path);
  try {
    if (isVersion1) {
      writeFileSync(join(path, 'cpu.cfs_period_us'), `${QUOTA_PERIOD_US}`);
      writeFileSync(join(path, 'cpu.cfs_quota_us'), `${quota}`);
    } else writeFileSync(join(path, 'cpu.max'), `${quota} ${QUOTA_PERIOD_US}`);
  } catch (error) {
    rmdirSync(path);
    throw error;
  }
  return { path, parent };
}

export function whyNoQuota(): string | undefined {
  try {
    rmdirSync(makeCpuGroup().path);
    return undefined;
  } catch (error) {
    return `a CPU quota cannot be set: ${(error as Error).message}`;
  }
}

/** Gives the member a CPU quota of its own, as a container has. */
export function starveByQuota(testbed: Testbed, member: MemberProcess): void {
  const { path, parent } = makeCpuGroup();
  const procs = join(path, 'cgroup.procs');
  undoLater(testbed, () => {
    // Only an empty group can be removed.
    const pid = readFileSync(procs, 'utf8').trim();
    if (pid !== '') writeFileSync(join(ownGroup(parent), 'cgroup.procs'), pid);
    rmdirSync(path);
  });
  writeFileSync(procs, `${member.pid}`);
}

/** The group of this process, in which the members were started. */
function ownGroup(root: string): string {
  const line = root.endsWith('/cpu') ? /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m : /^0::(.*)$/m;
  const path = join(root, line.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '');
  return existsSync(path) ? path : root;
}
