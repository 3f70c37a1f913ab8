/**
 * A program and every process that it has started. They cannot be given a process group of their own: Node.js creates one only
 * with a new session, which would cut them off from the terminal, from Ctrl-C, and from a supervisor that kills our group.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 20;
/** A process that waits for a disk outlives SIGKILL, and one of another user cannot be signalled. */
const KILL_WAIT_MS = 2000;

interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** In clock ticks since the boot, or 0 if that is not known. */
  readonly startedAt: number;
}

export class ProcessTree {
  readonly #root: number;
  readonly #startedAt: number;
  readonly #variable: string;
  /** The start times of the members by process ID. A member remains one after its parent has died. */
  readonly #members = new Map<number, number>();

  /** `variable` is an entry `NAME=VALUE` that only this program got in its environment. */
  constructor(pid: number, variable: string) {
    this.#root = pid;
    this.#startedAt = linuxProcess(pid)?.startedAt ?? 0;
    // The environment holds it as UTF-8, in which a lone surrogate is replaced.
    this.#variable = Buffer.from(variable).toString();
    this.#members.set(pid, this.#startedAt);
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. Resolves with the IDs of the processes that could not be ended. */
  async end(graceMs: number): Promise<number[]> {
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
    const all = new Map(listProcesses(this.#root).map((each) => [each.pid, each]));
    const isMember = ({ pid, startedAt }: Process): boolean => this.#members.get(pid) === startedAt;
    const found = [...all.values()].filter((each) => isMember(each) || this.#isOrphan(each, all));
    const pids = new Set(found.map(({ pid }) => pid));
    for (const pid of pids) {
      this.#members.set(pid, all.get(pid)!.startedAt);
      for (const each of all.values()) if (each.parent === pid) pids.add(each.pid);
    }
    return [...pids];
  }

  /** Recognises a member whose parent had exited before the first search. This needs Linux. */
  #isOrphan({ pid, parent, group, startedAt }: Process, all: ReadonlyMap<number, Process>): boolean {
    if (this.#startedAt === 0 || startedAt < this.#startedAt || pid === process.pid) return false;
    // The first process of a container adopts orphans.
    if (parent === process.pid) return true;
    // In a group that we lead, the rest of a pipeline is older than the program, or has its parent in the group.
    if (group === process.pid && all.get(parent)?.group !== group) return true;
    return readProc(pid, 'environ').split('\0').includes(this.#variable);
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

/** Lists the processes that have not ended. Without a process table, only `root` can be found. */
function listProcesses(root: number): Process[] {
  if (linuxProcess(process.pid) !== undefined) {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    return pids.flatMap((pid) => linuxProcess(Number(pid)) ?? []);
  }
  const { status, stdout } = spawnSync('ps', ['-A', '-o', 'pid=,ppid=,pgid=,stat='], { encoding: 'utf8' });
  if (status !== 0) return exists(root) ? [{ pid: root, parent: 0, group: 0, startedAt: 0 }] : [];
  return [...stdout.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z ]/gm)].map(([, pid, parent, group]) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    startedAt: 0,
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
  const stat = readProc(pid, 'stat');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const hasEnded = fields[0] === 'Z' && Number(fields[17]) <= 1;
  if (stat === '' || hasEnded) return undefined;
  return { pid, parent: Number(fields[1]), group: Number(fields[2]), startedAt: Number(fields[19]) };
}

function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}
