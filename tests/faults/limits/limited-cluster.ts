/** A cluster in which each member has a cgroup with a memory limit. */
import { rmdirSync } from 'node:fs';
import { ANY_CERTIFICATE } from '../../../bench/leaks.ts';
import { memoryOf } from '../../../bench/process-usage.ts';
import { call, type LoadConnection, parseEndpoint, RANGE } from '../../../src/clients/bench/index.ts';
import { connectForLoad } from '../../../src/programs/cmd/bench-connect.ts';
import {
  ClusterProcess,
  describeExit,
  eventually,
  type MemberProcess,
  type Program,
  removeDir,
  sleep,
} from '../../support/harness/index.ts';
import { makeMemoryGroup } from '../../support/harness/memory-group.ts';

export const MIB = 2 ** 20;
/** How long a request, a start or a catch-up may take. */
export const TRIAL_TIMEOUT_MS = 180_000;
const SAMPLE_MS = 50;
/** A client can notice that a member has ended before its parent process does. */
const EXIT_NOTICE_MS = 300;

/** A response whose content is wrong, as opposed to an error. */
export class WrongResponse extends Error {}

export interface Setting {
  readonly program: Program;
  /** The executable, if it is not the usual one of the program. */
  readonly path?: string;
  readonly mebibytes: number;
  readonly members: number;
  readonly flags?: readonly string[];
  /** Clients and peers use TLS. */
  readonly isSecure?: boolean;
}

export interface Outcome {
  /** Why the work was not completed. */
  readonly problem: string | undefined;
  /** True if a member has ended by itself, or was killed for its memory. */
  readonly hasLostMember: boolean;
  readonly isWrong: boolean;
  /** The most anonymous memory that any member has used. */
  readonly peakMebibytes: number;
  readonly seconds: number;
}

export class LimitedCluster {
  readonly processes: ClusterProcess;
  readonly #groups: readonly string[];
  readonly #connections: LoadConnection[] = [];
  /** Members that are meant to be down. */
  readonly #stopped = new Set<MemberProcess>();
  #isClosed = false;

  private constructor(processes: ClusterProcess, groups: readonly string[]) {
    this.processes = processes;
    this.#groups = groups;
  }

  /** Starts a cluster, and removes it with its data and its cgroups when `use` has ended. */
  static async with<R>(setting: Setting, use: (cluster: LimitedCluster) => Promise<R>): Promise<R> {
    const groups: string[] = [];
    const processes = await ClusterProcess.prepare(setting.program, {
      size: setting.members,
      ...(setting.path === undefined ? {} : { path: setting.path }),
      // Memory must run out first.
      flags: [
        '--quota-backend-bytes=100000000000',
        ...(setting.isSecure ? ['--auto-tls', '--peer-auto-tls'] : []),
        ...(setting.flags ?? []),
      ],
      ...(setting.isSecure && { tls: { clients: {}, peers: true } }),
      optionsOf: (name) => {
        const group = makeMemoryGroup(`quoin-limits-${process.pid}-${name}`, setting.mebibytes);
        groups.push(group.path);
        return { launcher: group.launcher };
      },
    });
    const cluster = new LimitedCluster(processes, groups);
    let closing: Promise<void> | undefined;
    const close = (): Promise<void> => (closing ??= cluster.#close());
    // An interrupted run must not leave members, cgroups and gigabytes of data behind.
    const interrupt = (): void => void close().then(() => process.exit(130));
    process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
    try {
      await processes.start();
      return await use(cluster);
    } finally {
      await close();
      process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
    }
  }

  async #close(): Promise<void> {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.close();
    await this.processes.stop();
    for (const member of new Set([...this.processes.members, ...this.#stopped])) removeDir(member.dataDir);
    for (const path of this.#groups) await eventually(() => rmdirSync(path));
  }

  async connect(member: MemberProcess): Promise<LoadConnection> {
    const connection = await connectForLoad(parseEndpoint(member.endpoint)!, member.tls && ANY_CERTIFICATE);
    this.#connections.push(connection);
    return connection;
  }

  /** Connects to the leader, or to a follower if there is one. */
  async connectTo(role: 'leader' | 'follower'): Promise<LoadConnection> {
    const leader = await this.processes.leader(TRIAL_TIMEOUT_MS);
    const follower = this.processes.members.find((member) => member !== leader);
    return this.connect(role === 'follower' ? (follower ?? leader) : leader);
  }

  /** Runs `work`, and stops waiting for it as soon as a member is lost. */
  async observe(work: () => Promise<void>): Promise<Outcome> {
    const began = performance.now();
    let isOver = false;
    let failure: Error | undefined;
    let peakBytes = 0;
    void work()
      .catch(async (error: Error) => {
        failure = error;
        await sleep(EXIT_NOTICE_MS);
      })
      .finally(() => (isOver = true));
    for (; !isOver && this.#lostMember === undefined; await sleep(SAMPLE_MS)) {
      for (const { pid } of this.processes.running) peakBytes = Math.max(peakBytes, anonymousBytesOf(pid));
    }
    const lost = this.#lostMember;
    return {
      problem: lost === undefined ? failure?.message : describeLoss(lost),
      hasLostMember: lost !== undefined,
      isWrong: failure instanceof WrongResponse,
      peakMebibytes: Math.round(peakBytes / MIB),
      seconds: (performance.now() - began) / 1000,
    };
  }

  get #lostMember(): MemberProcess | undefined {
    return this.processes.members.find((member) => member.exited !== undefined && !this.#stopped.has(member));
  }

  /** Repeats `attempt` until it succeeds, the cluster is closed, or patience runs out. */
  async retry<R>(attempt: () => Promise<R>): Promise<R> {
    const deadline = Date.now() + TRIAL_TIMEOUT_MS;
    for (; ; await sleep(100)) {
      try {
        return await attempt();
      } catch (error) {
        if (this.#isClosed || error instanceof WrongResponse || Date.now() > deadline) throw error;
      }
    }
  }

  /** Waits until every member has applied all that was committed. Unlike `/health`, this works under an alarm. */
  async caughtUp(): Promise<void> {
    for (const member of this.processes.members) {
      await this.retry(async () => call(await this.connect(member), RANGE, { key: Uint8Array.of(0) }));
    }
  }

  /** Kills all members with SIGKILL and starts them again. */
  async restart(): Promise<void> {
    const { members } = this.processes;
    await Promise.all(members.map((member) => this.#kill(member)));
    for (const member of members) this.#spawn(member);
    await this.caughtUp();
  }

  /** Replaces a follower with an empty member, and returns that once it has caught up. */
  async replaceFollower(): Promise<MemberProcess> {
    const { processes } = this;
    const leader = await processes.leader(TRIAL_TIMEOUT_MS);
    const old = processes.members.find((member) => member !== leader)!;
    await this.#kill(old);
    await processes.remove(leader, old, TRIAL_TIMEOUT_MS);
    const added = await processes.add(leader, { timeoutMs: TRIAL_TIMEOUT_MS });
    this.#spawn(added);
    await this.caughtUp();
    return added;
  }

  async #kill(member: MemberProcess): Promise<void> {
    if (!member.isRunning) throw new Error(describeLoss(member));
    this.#stopped.add(member);
    await member.kill9();
  }

  #spawn(member: MemberProcess): void {
    if (this.#isClosed) throw new Error('the cluster is closed');
    member.spawn();
    this.#stopped.delete(member);
  }
}

function describeLoss({ name, exited, log }: MemberProcess): string {
  // The kernel's SIGKILL leaves nothing in the log.
  const lastLines = exited!.signal === 'SIGKILL' ? '' : `\n${log.slice(-1500)}`;
  return `${name} ended with ${describeExit(exited!)}${lastLines}`;
}

function anonymousBytesOf(pid: number): number {
  try {
    return memoryOf([pid]).anonymousBytes;
  } catch {
    // The process has just ended.
    return 0;
  }
}
