/**
 * A program and every process that it has started. They cannot be given a process group of their own: Node.js creates one only
 * with a new session, which would cut them off from the terminal, from Ctrl-C, and from a supervisor that kills our group.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { adoptOrphans } from '../../../host/node/orphans.ts';

const POLL_MS = 20;
/** A process that waits for a disk outlives SIGKILL, and one of another user cannot be signalled. */
const KILL_WAIT_MS = 2000;

interface Process {
  readonly pid: number;
  readonly parent: number;
  /** In clock ticks since the boot, or 0 if that is not known. */
  readonly startedAt: number;
  readonly hasEnded: boolean;
}

export class ProcessTree {
  readonly #adoption = adoptOrphans();
  #root = 0;
  #startedAt = 0;
  /** The start times of the members by process ID. A member remains one after its parent has died. */
  readonly #members = new Map<number, number>();

  /** The tree must have been created before the program was started. */
  setRoot(pid: number): void {
    this.#root = pid;
    this.#startedAt = linuxProcess(pid)?.startedAt ?? 0;
    this.#members.set(pid, this.#startedAt);
  }

  /** Reaps the adopted processes that have ended, because they would look alive to a script that waits for them. */
  reap(): void {
    if (this.#adoption === undefined) return;
    for (const each of listProcesses(this.#root))
      if (each.hasEnded && this.#isAdopted(each)) this.#adoption.reap(each.pid);
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. Resolves with the IDs of the processes that could not be ended. */
  async end(graceMs: number): Promise<number[]> {
    if (this.#root === 0) return [];
    if (process.platform === 'win32') {
      spawnSync('taskkill', ['/pid', String(this.#root), '/t', '/f']);
      return [];
    }
    const killAt = performance.now() + graceMs;
    let living = this.#living();
    signalAll(living, 'SIGTERM');
    while (living.length > 0 && performance.now() < killAt + KILL_WAIT_MS) {
      const leftMs = killAt - performance.now();
      if (leftMs > 0) await sleep(Math.min(POLL_MS, leftMs));
      else {
        // A stopped process can neither start a child nor orphan one before the search has seen it.
        signalAll(living, 'SIGSTOP');
        signalAll([...living, ...this.#living()], 'SIGKILL');
        await sleep(1);
      }
      living = this.#living();
    }
    return living;
  }

  #living(): number[] {
    const all = listProcesses(this.#root).filter(({ hasEnded }) => !hasEnded);
    const found = new Set(
      all.filter((each) => this.#members.get(each.pid) === each.startedAt || this.#isAdopted(each)),
    );
    for (const { pid, startedAt } of found) {
      this.#members.set(pid, startedAt);
      for (const each of all) if (each.parent === pid) found.add(each);
    }
    return [...found].map(({ pid }) => pid);
  }

  /** An older child was started by a shell that this process has replaced. */
  #isAdopted({ pid, parent, startedAt }: Process): boolean {
    return (
      parent === process.pid && pid !== this.#root && this.#startedAt > 0 && startedAt >= this.#startedAt
    );
  }
}

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has ended, or the next search finds it again.
    }
  }
}

/** Without a process table, only `root` can be found. */
function listProcesses(root: number): Process[] {
  if (linuxProcess(process.pid) !== undefined) {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    return pids.flatMap((pid) => linuxProcess(Number(pid)) ?? []);
  }
  const { status, stdout } = spawnSync('ps', ['-A', '-o', 'pid=,ppid=,stat='], { encoding: 'utf8' });
  if (status !== 0) return [{ pid: root, parent: 0, startedAt: 0, hasEnded: !exists(root) }];
  return [...stdout.matchAll(/^ *(\d+) +(\d+) +(\S)/gm)].map(([, pid, parent, state]) => ({
    pid: Number(pid),
    parent: Number(parent),
    startedAt: 0,
    hasEnded: state === 'Z',
  }));
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** The fields are those of proc_pid_stat(5), from the third on. */
function linuxProcess(pid: number): Process | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return undefined;
  }
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const hasEnded = fields[0] === 'Z' && Number(fields[17]) <= 1;
  return { pid, parent: Number(fields[1]), startedAt: Number(fields[19]), hasEnded };
}
