/**
 * Several members as processes of their own: real etcd or Quoin. Each can be killed, paused and started again on the data
 * it has; members can be added and removed while the rest runs.
 *
 *     const cluster = await ClusterProcess.launch('quoin', { size: 3 });
 *     const leader = await cluster.leader();
 *     await leader.kill9();
 *     await cluster.leader();
 *     await leader.start();
 *     await cluster.agree();
 *     await cluster.stop();
 */
import assert from 'node:assert/strict';
import { freePort } from './free-port.ts';
import { type MemberOptions, MemberProcess } from './member-process.ts';
import type { Program } from './programs.ts';
import { decode, encode, type Message } from './proto-codec.ts';
import { RawClient } from './raw-client.ts';
import { eventually, WAIT_TIMEOUT_MS } from './wait.ts';

type OwnOptions = Pick<MemberOptions, 'host' | 'dataDir' | 'logFile' | 'launcher'>;

export interface ClusterOptions
  extends Pick<MemberOptions, 'env' | 'readyTimeoutMs' | 'flags' | 'tls' | 'path'> {
  /** Default: 3. */
  readonly size?: number;
  /** Default: `quoin-test`. */
  readonly token?: string;
  /** Returns the options in which a member differs from the others. The first member has the index 0. */
  readonly optionsOf?: (name: string, index: number) => OwnOptions;
}

/** The part of Maintenance/Status that says where a member stands. */
export interface MemberStatus {
  readonly memberId: bigint;
  /** 0 if the member knows none. */
  readonly leader: bigint;
  readonly term: number;
  readonly raftIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly isLearner: boolean;
}

const STATUS_TIMEOUT_MS = 1000;
/** A change of the membership that was lost on its way is asked for again. */
const CHANGE_TIMEOUT_MS = 3000;
const HASH_TIMEOUT_MS = 30_000;
const POLL_MS = 10;

export class ClusterProcess {
  readonly program: Program;
  /** The first members in the order of their names; {@link add} appends, {@link remove} takes out. */
  readonly members: MemberProcess[];
  readonly #options: ClusterOptions;
  /** Members are m1, m2, ...; no name is given twice. */
  #namesGiven: number;

  private constructor(program: Program, options: ClusterOptions, members: MemberProcess[]) {
    this.#namesGiven = members.length;
    this.program = program;
    this.#options = options;
    this.members = members;
  }

  /** Picks ports, but starts nothing. */
  static async prepare(program: Program, options: ClusterOptions = {}): Promise<ClusterProcess> {
    const places: MemberOptions[] = [];
    for (let i = 0; i < (options.size ?? 3); i++) {
      const name = `m${i + 1}`;
      places.push({ name, peerPort: await freePort(), ...options.optionsOf?.(name, i) });
    }
    const scheme = options.tls?.peers === true ? 'https' : 'http';
    const initialCluster = places
      .map(({ name, host = '127.0.0.1', peerPort }) => `${name}=${scheme}://${host}:${peerPort}`)
      .join(',');
    const members: MemberProcess[] = [];
    for (const place of places)
      members.push(
        await MemberProcess.prepare(program, memberOptions(options, { ...place, initialCluster })),
      );
    return new ClusterProcess(program, options, members);
  }

  /** Starts a cluster and waits until every member serves. */
  static async launch(program: Program, options: ClusterOptions = {}): Promise<ClusterProcess> {
    const cluster = await ClusterProcess.prepare(program, options);
    await cluster.start();
    return cluster;
  }

  /** Client addresses of all members, as `--endpoints` takes them. */
  get endpoints(): string {
    return this.members.map((member) => member.endpoint).join(',');
  }

  get running(): MemberProcess[] {
    return this.members.filter((member) => member.isRunning);
  }

  /** Starts every member that does not run, and waits until all of them serve. */
  async start(): Promise<void> {
    const down = this.members.filter((member) => !member.isRunning);
    try {
      await Promise.all(down.map((member) => member.start()));
      await Promise.all(down.map((member) => member.waitJoinable()));
    } catch (error) {
      await this.stop('SIGKILL');
      throw error;
    }
  }

  /** Ends all members at once. A paused one takes no signal but SIGKILL. */
  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await Promise.all(this.running.map((member) => member.stop(signal)));
  }

  /** The member's own status; undefined if it does not answer. */
  async status(member: MemberProcess, timeoutMs = STATUS_TIMEOUT_MS): Promise<MemberStatus | undefined> {
    const client = new RawClient(member.endpoint, { tls: member.tls });
    try {
      const response = await client.unary(
        '/etcdserverpb.Maintenance/Status',
        new Uint8Array(0),
        {},
        timeoutMs,
      );
      return response.code === 0 ? statusOf(decode('StatusResponse', response.body!)) : undefined;
    } finally {
      client.close();
    }
  }

  /**
   * The running member that says that it leads, once a majority of all members follow it in its term. Fails after
   * `timeoutMs`.
   */
  leader(timeoutMs = WAIT_TIMEOUT_MS): Promise<MemberProcess> {
    const find = async () =>
      (await this.#findLeader()) ?? assert.fail(`there is no leader:\n${this.describe()}`);
    return eventually(find, { timeoutMs, pollMs: POLL_MS });
  }

  /** Moves the lead to a voter, and waits until a majority follows it. */
  async lead(member: MemberProcess, timeoutMs = WAIT_TIMEOUT_MS): Promise<void> {
    await eventually(async () => {
      const from = await this.leader(timeoutMs);
      if (from === member) return true;
      const request = encode('MoveLeaderRequest', { targetID: (await this.status(member))!.memberId });
      await unary(from, '/etcdserverpb.Maintenance/MoveLeader', request, CHANGE_TIMEOUT_MS);
      return false;
    }, timeoutMs);
  }

  /** Running members that do not lead. */
  async followers(): Promise<MemberProcess[]> {
    const leader = await this.leader();
    return this.running.filter((member) => member !== leader);
  }

  async #findLeader(): Promise<MemberProcess | undefined> {
    const running = this.running;
    const all = await Promise.all(running.map((member) => this.status(member)));
    for (const [i, status] of all.entries()) {
      if (status === undefined || status.leader === 0n || status.leader !== status.memberId) continue;
      const behind = all.filter((each) => each?.leader === status.leader && each.term === status.term);
      if (behind.length > Math.floor(this.members.length / 2)) return running[i];
    }
    return undefined;
  }

  /** Waits until all running members have applied the same index, and their hashes of all keys are equal; gives that hash. */
  agree(timeoutMs = WAIT_TIMEOUT_MS): Promise<number> {
    return eventually(async () => {
      const running = this.running;
      const statuses = await Promise.all(running.map((member) => this.status(member)));
      const shown = statuses.map(
        (status, i) => `${running[i]!.name}: ${JSON.stringify(status, withBigints)}`,
      );
      const applied = new Set(statuses.map((status) => status?.appliedIndex));
      assert.ok(
        applied.size === 1 && !applied.has(undefined),
        `the members do not agree:\n${shown.join('\n')}`,
      );
      const hashes = await Promise.all(
        running.map((member) => hashOf(member, Math.max(timeoutMs, HASH_TIMEOUT_MS))),
      );
      assert.equal(new Set(hashes).size, 1, `the members do not agree on their hashes:\n${shown.join('\n')}`);
      return hashes[0]!;
    }, timeoutMs);
  }

  /**
   * Adds a member by MemberAdd through `via` and prepares its process with `existing`; it is not started. A cluster that
   * refuses for now, or whose response does not come, is asked again until `timeoutMs` have passed.
   */
  async add(
    via: MemberProcess,
    options: {
      readonly isLearner?: boolean;
      readonly timeoutMs?: number;
      readonly peerPort?: number;
      /** Default: the cluster's. */
      readonly program?: Program;
      /** Beside the cluster's. */
      readonly flags?: readonly string[];
    } = {},
  ): Promise<MemberProcess> {
    const name = `m${++this.#namesGiven}`;
    const peerPort = options.peerPort ?? (await freePort());
    const peerUrl = `${this.#options.tls?.peers === true ? 'https' : 'http'}://127.0.0.1:${peerPort}`;
    const request = encode('MemberAddRequest', {
      peerURLs: [peerUrl],
      isLearner: options.isLearner ?? false,
    });
    await eventually(async () => {
      await unary(via, '/etcdserverpb.Cluster/MemberAdd', request, CHANGE_TIMEOUT_MS).catch(async (error) => {
        if (!(await this.#knows(via, peerUrl))) throw error;
      });
    }, options.timeoutMs);
    const known = (await membersOf(via)).flatMap((each) =>
      (each['peerURLs'] as string[]).map((url) => `${String(each['name'] ?? '') || name}=${url}`),
    );
    return this.adopt(name, peerPort, known.join(','), options.program, options.flags);
  }

  async #knows(via: MemberProcess, peerUrl: string): Promise<boolean> {
    try {
      return (await membersOf(via)).some((each) => (each['peerURLs'] as string[]).includes(peerUrl));
    } catch {
      return false;
    }
  }

  /** Prepares a process for a member that the cluster knows already. */
  async adopt(
    name: string,
    peerPort: number,
    initialCluster: string,
    program = this.program,
    more: readonly string[] = [],
  ): Promise<MemberProcess> {
    const flags = [...(this.#options.flags ?? []), '--initial-cluster-state=existing', ...more];
    const own = this.#options.optionsOf?.(name, this.members.length);
    const options = memberOptions({ ...this.#options, flags }, { name, peerPort, initialCluster, ...own });
    const member = await MemberProcess.prepare(program, options);
    this.members.push(member);
    return member;
  }

  /** Makes a learner a voter, as soon as it has caught up. */
  async promote(via: MemberProcess, learner: MemberProcess, timeoutMs = WAIT_TIMEOUT_MS): Promise<void> {
    await eventually(async () => {
      const found = await entryOf(learner, via);
      if (found?.['isLearner'] !== true) return;
      const request = encode('MemberPromoteRequest', { ID: found['ID'] });
      await unary(via, '/etcdserverpb.Cluster/MemberPromote', request, CHANGE_TIMEOUT_MS);
    }, timeoutMs);
  }

  /** Removes a member by MemberRemove through `via`; its process goes on until it learns of it. */
  async remove(via: MemberProcess, member: MemberProcess, timeoutMs = WAIT_TIMEOUT_MS): Promise<void> {
    await eventually(async () => {
      const found = await entryOf(member, via);
      if (found === undefined) return;
      const request = encode('MemberRemoveRequest', { ID: found['ID'] });
      await unary(via, '/etcdserverpb.Cluster/MemberRemove', request, CHANGE_TIMEOUT_MS);
    }, timeoutMs);
    this.members.splice(this.members.indexOf(member), 1);
  }

  /** The end of every member's log, for a failure's message. */
  describe(): string {
    return this.members
      .map((member) => {
        const state = member.isRunning ? `runs as ${member.pid}` : 'does not run';
        return `--- ${member.name} ${state}\n${member.log.slice(-1500)}`;
      })
      .join('\n');
  }
}

function memberOptions(cluster: ClusterOptions, member: MemberOptions): MemberOptions {
  const token = `--initial-cluster-token=${cluster.token ?? 'quoin-test'}`;
  return {
    ...member,
    flags: [token, ...(cluster.flags ?? [])],
    ...(cluster.tls === undefined ? {} : { tls: cluster.tls }),
    ...(cluster.path === undefined ? {} : { path: cluster.path }),
    ...(cluster.env === undefined ? {} : { env: cluster.env }),
    ...(cluster.readyTimeoutMs === undefined ? {} : { readyTimeoutMs: cluster.readyTimeoutMs }),
  };
}

async function entryOf({ peerUrl }: MemberProcess, via: MemberProcess): Promise<Message | undefined> {
  return (await membersOf(via)).find((each) => (each['peerURLs'] as string[]).includes(peerUrl));
}

async function membersOf(member: MemberProcess): Promise<Message[]> {
  const response = await unary(
    member,
    '/etcdserverpb.Cluster/MemberList',
    new Uint8Array(0),
    CHANGE_TIMEOUT_MS,
  );
  return decode('MemberListResponse', response)['members'] as Message[];
}

async function unary(
  member: MemberProcess,
  path: string,
  request: Uint8Array,
  timeoutMs: number,
): Promise<Uint8Array> {
  const client = new RawClient(member.endpoint, { tls: member.tls });
  try {
    const response = await client.unary(path, request, {}, timeoutMs);
    if (response.code !== 0)
      throw new Error(`${path} at ${member.name}: code ${response.code} ${response.message}`);
    return response.body!;
  } finally {
    client.close();
  }
}

async function hashOf(member: MemberProcess, timeoutMs: number): Promise<number> {
  const response = await unary(member, '/etcdserverpb.Maintenance/HashKV', new Uint8Array(0), timeoutMs);
  return Number(decode('HashKVResponse', response)['hash']);
}

function statusOf(status: Message): MemberStatus {
  const header = status['header'] as Message;
  const id = (value: Message[string]): bigint => BigInt((value as bigint | number | undefined) ?? 0);
  return {
    memberId: id(header['member_id']),
    leader: id(status['leader']),
    term: Number(status['raftTerm'] ?? 0),
    raftIndex: Number(status['raftIndex'] ?? 0),
    appliedIndex: Number(status['raftAppliedIndex'] ?? 0),
    revision: Number(header['revision'] ?? 0),
    isLearner: (status['isLearner'] as boolean | undefined) ?? false,
  };
}

function withBigints(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? value.toString(16) : value;
}
