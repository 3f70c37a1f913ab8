/** The cluster of one run, on slow disks and behind slow links. It ends with the namespaces of its process. */
import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { call, type LoadConnection, RANGE } from '../../src/clients/bench/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import {
  ClusterProcess,
  describeExit,
  eventually,
  freePort,
  type MemberProcess,
  type Program,
} from '../../tests/support/harness/index.ts';
import { cpuSeconds } from '../process-usage.ts';
import { launcherOf, makeDisks } from './disks.ts';
import type { LinkCommand } from './links.ts';
import type { Plan } from './runs.ts';

/** `etcd` is real etcd whichever the contender is. */
type Kind = 'contender' | 'etcd';

export interface Layout {
  /** The first one leads. */
  readonly members: readonly Kind[];
  /** Whether a further member gets a disk, to join later. */
  readonly hasJoiner?: boolean;
  readonly flags?: readonly string[];
}

/** Without the second flag, a change of members waits until all have been connected for five seconds. */
const FLAGS = ['--log-level=error', '--strict-reconfig-check=false'];

function connectTo({ clientPort }: MemberProcess): Promise<LoadConnection> {
  return connectForLoad({ host: '127.0.0.1', port: clientPort });
}

export class Cluster {
  readonly #plan: Plan;
  readonly #links: Worker;
  #lastCommand: Promise<unknown> = Promise.resolve();
  /** Where each member listens, behind its relay. */
  readonly #hiddenPorts = new Map<MemberProcess, number>();
  /** The members that should be running. */
  readonly #started = new Set<MemberProcess>();
  /** The connections to the members that serve. */
  readonly #connections = new Map<MemberProcess, LoadConnection>();
  #processes!: ClusterProcess;
  #stoppedCpuSeconds = 0;
  /** The members that have clients. The first leads when the load begins. */
  members: readonly MemberProcess[] = [];

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#links = new Worker(join(import.meta.dirname, 'links.ts'), { workerData: plan.setting.roundTripMs });
  }

  get leader(): MemberProcess {
    return this.members[0]!;
  }

  async launch(folder: string, { members, hasJoiner, flags = [] }: Layout): Promise<void> {
    const programs = members.map((kind) => this.#programOf(kind));
    // Quoin joins a cluster of etcd, as in a migration, and does not found one with it.
    const etcds = programs.filter((program) => program === 'etcd');
    const founders = etcds.length > 0 ? etcds : programs;
    const joiners = etcds.length > 0 ? programs.filter((program) => program !== 'etcd') : [];
    const all = [...founders, ...joiners, ...(hasJoiner ? [this.#programOf('contender')] : [])];
    const disks = await makeDisks(folder, all.length, this.#plan.setting);
    this.#processes = await ClusterProcess.prepare(founders[0]!, {
      size: founders.length,
      flags: [...FLAGS, ...flags],
      optionsOf: (name, i) => ({
        dataDir: join(disks[i]!, 'data'),
        logFile: join(folder, `${name}.log`),
        launcher: launcherOf(all[i]!, this.#plan.setting),
      }),
    });
    await Promise.all(this.#processes.members.map((member) => this.start(member)));
    if (joiners.length > 0 || hasJoiner) for (const member of this.#started) await member.waitJoinable();
    for (const _ of joiners) await this.join();
    const elected = await this.#processes.leader();
    const leader = [elected, ...this.#started].find(({ program }) => program === programs[0])!;
    await this.#processes.lead(leader);
    this.members = [...new Set([leader, ...this.#started])];
  }

  #programOf(kind: Kind): Program {
    return kind === 'etcd' || this.#plan.contender.name === 'etcd' ? 'etcd' : 'quoin';
  }

  /** Starts or restarts a member, and waits until it serves. */
  async start(member: MemberProcess): Promise<void> {
    const { contender, etcdPath } = this.#plan;
    const targetPort = this.#hiddenPorts.get(member) ?? (await freePort());
    if (!this.#hiddenPorts.has(member)) {
      this.#hiddenPorts.set(member, targetPort);
      member.addFlags(`--listen-peer-urls=http://127.0.0.1:${targetPort}`);
      member.replaceProgram(member.program === this.#programOf('contender') ? contender.path : etcdPath!);
    }
    await this.#tellLinks({ port: member.peerPort, targetPort });
    this.#started.add(member);
    await member.start();
    this.#connections.set(member, await connectTo(member));
  }

  /** The relay is closed too, so that the peers' new connections are refused, as by the host of an ended process. */
  async stop(member: MemberProcess, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#stoppedCpuSeconds += cpuSeconds([member.pid]);
    this.#started.delete(member);
    const stopped = member.stop(signal);
    if (signal === 'SIGTERM') await stopped;
    await Promise.all([stopped, this.#tellLinks({ port: member.peerPort })]);
  }

  /** Adds a member of the contender as a learner, and promotes it when it has caught up. */
  async join(): Promise<void> {
    const via = await this.#processes.leader();
    const joiner = await this.#processes.add(via, { program: this.#programOf('contender'), isLearner: true });
    // A joiner ends if the member that it asks has not heard of it yet.
    const key = Buffer.from('any');
    await Promise.all(
      [...this.#connections.values()].map((each) => eventually(() => call(each, RANGE, { key }))),
    );
    await this.start(joiner);
    await this.#processes.promote(via, joiner);
  }

  /** The connection of a member's clients. While that member is down they use another, as etcd's clients do. */
  connectionOf(member: MemberProcess): LoadConnection {
    const own = this.#connections.get(member)!;
    return own.usable ? own : ([...this.#connections.values()].find(({ usable }) => usable) ?? own);
  }

  /** Of all members so far. Throws if one has ended by itself. */
  cpuSeconds(): number {
    for (const { name, exited, log } of this.#started)
      if (exited !== undefined)
        throw new Error(`${name} ended with ${describeExit(exited)}: ${log.slice(-1000)}`);
    return this.#stoppedCpuSeconds + cpuSeconds([...this.#started].map(({ pid }) => pid));
  }

  term(): Promise<number> {
    return eventually(async () => (await this.#processes.status(await this.#processes.leader()))!.term);
  }

  #tellLinks(command: LinkCommand): Promise<unknown> {
    this.#lastCommand = this.#lastCommand.then(() => {
      this.#links.postMessage(command);
      return once(this.#links, 'message');
    });
    return this.#lastCommand;
  }
}
