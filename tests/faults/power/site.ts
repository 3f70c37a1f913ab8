/** The members of one operation, with their folders, ports and client. The ports are in a network namespace of their own. */
import type { Prng } from '../../../src/base/stdx/index.ts';
import type { Program } from '../../support/harness/programs.ts';
import { eventually, WAIT_TIMEOUT_MS } from '../../support/harness/wait.ts';
import { Client } from './client.ts';
import { now } from './machine/disks.ts';
import type { Machine } from './machine/machine.ts';
import type { Operation } from './operations/operation.ts';
import { catchUpFlagOf, embedMember, type Member, spawnMember } from './programs.ts';

export const clientUrl = (member: number): string => `http://127.0.0.1:${21000 + member}`;
const peerUrl = (member: number): string => `http://127.0.0.1:${21100 + member}`;

export interface Start {
  /** Default: member 0. */
  readonly members?: readonly number[];
  /** Runs them as processes of this program. */
  readonly program?: Program | undefined;
  readonly flags?: readonly string[];
  /** Instead of the member's own folders. */
  readonly dataDir?: string;
}

export class Site {
  readonly machine: Machine;
  readonly random: Prng;
  readonly client = new Client();
  readonly members = new Map<number, Member>();
  readonly log: string[] = [];
  /** The folders of member 0. */
  readonly dataDir: string;
  readonly walDir: string;
  readonly folderFlags: readonly string[];
  cutsFrom = 0;
  readonly #operation: Operation;

  constructor(machine: Machine, operation: Operation, random: Prng, hasLogDisk: boolean) {
    this.machine = machine;
    this.#operation = operation;
    this.random = random;
    this.dataDir = `${machine.disks[0]}/data`;
    this.walDir = hasLogDisk ? `${machine.disks.at(-1)}/wal` : `${this.dataDir}/member/wal`;
    this.folderFlags = [`--data-dir=${this.dataDir}`, ...(hasLogDisk ? [`--wal-dir=${this.walDir}`] : [])];
  }

  /** No cut falls before the last call. */
  beginCuts(): void {
    this.cutsFrom = now();
  }

  identityFlags(member = 0): string[] {
    const cluster = (this.#operation.cluster ? [0, 1, 2] : [member]).map((n) => `m${n}=${peerUrl(n)}`);
    return [
      `--name=m${member}`,
      `--initial-advertise-peer-urls=${peerUrl(member)}`,
      `--initial-cluster=${cluster}`,
    ];
  }

  /** Starts groups of members together, and waits until all serve. The client then uses the first. */
  async start(first: Start = {}, ...others: Start[]): Promise<void> {
    for (const start of [first, ...others]) {
      for (const member of start.members ?? [0]) {
        const flags = this.#flagsOf(member, start);
        this.members.set(
          member,
          start.program ? spawnMember(start.program, flags, this.log) : await embedMember(flags, this.log),
        );
      }
    }
    const haveStarted = (): boolean => {
      const statuses = [...this.members.values()].map(({ status }) => status);
      for (const status of statuses) if (status instanceof Error) throw status;
      this.#refuseRepair();
      return !statuses.includes('starting');
    };
    await eventually(() => haveStarted(), {
      timeoutMs: 2 * WAIT_TIMEOUT_MS,
      pollMs: 15,
      details: () => this.log.at(-1) ?? '',
    });
    this.client.connect(clientUrl(first.members?.[0] ?? 0));
  }

  /** A repair can wait for ever for a member that does not run. */
  #refuseRepair(): void {
    const { cluster, isDamaged } = this.#operation;
    const line = this.log.find((text) => text.includes('stops serving to repair'));
    if (cluster && !isDamaged && line !== undefined) throw new Error(`reported damage: ${line}`);
  }

  #flagsOf(member: number, { program, flags = [], dataDir }: Start): string[] {
    // A single Quoin member waits for no election.
    const electionMs = this.#operation.cluster ? 500 : program === 'etcd' ? 100 : 5000;
    return [
      ...this.identityFlags(member),
      ...(member === 0 && dataDir === undefined
        ? this.folderFlags
        : [`--data-dir=${dataDir ?? `${this.machine.disks[member]}/data`}`]),
      `--listen-client-urls=${clientUrl(member)}`,
      `--advertise-client-urls=${clientUrl(member)}`,
      `--listen-peer-urls=${peerUrl(member)}`,
      `--election-timeout=${electionMs}`,
      `--heartbeat-interval=${electionMs / 5}`,
      '--max-txn-ops=5000',
      '--bcrypt-cost=4',
      ...(this.#operation.hasShortLog ? ['--snapshot-count=10', `${catchUpFlagOf(program)}=5`] : []),
      ...flags,
    ];
  }

  async stop(signal: NodeJS.Signals = 'SIGKILL', members = [...this.members.keys()]): Promise<void> {
    await Promise.all(members.map((member) => this.members.get(member)?.stop(signal)));
    for (const member of members) this.members.delete(member);
  }

  /** Each running member must hold a state that the history allows. */
  async compare(): Promise<void> {
    for (const member of this.members.keys()) {
      this.client.connect(clientUrl(member));
      this.client.history.observe(await this.client.read(), this.#operation.raisesRevision);
    }
  }

  async restart(...starts: Start[]): Promise<void> {
    await this.start(...starts);
    await this.compare();
  }
}
