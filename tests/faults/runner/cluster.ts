/** A cluster whose members can be replaced, and whose links can be cut. */
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  type MemberProcess,
  type Program,
  removeDir,
  TestAuthority,
} from '../../support/harness/index.ts';
import { PeerRelays } from './peer-relays.ts';
import { checkLogs } from './verdict.ts';

const READY_TIMEOUT_MS = 60_000;

/** Keeps the rounds short. */
export const SHORT_ELECTIONS = ['--heartbeat-interval=50', '--election-timeout=500'];

/** With these flags a member that was down for a second or two needs a snapshot. */
export function shortLog(program: Program): readonly string[] {
  const catchUp =
    program === 'etcd' ? '--experimental-snapshot-catchup-entries' : '--snapshot-catchup-entries';
  return ['--snapshot-count=200', `${catchUp}=100`];
}

export interface LaunchOptions {
  /** This many members are replaced by Quoin members. */
  readonly quoinMembers: number;
  /** Members show certificates to one another. */
  readonly peerTls?: boolean;
  /** Members reach one another through relays, which can be cut. */
  readonly partitions?: boolean;
  /** See {@link PeerRelays}. */
  readonly roundTripsMs?: readonly number[];
}

/** Log lines that a member must never write. An "unhandled http status" is how etcd logs the 503 of a member that is stopping. */
export const BAD_LOG =
  /"level":"(?:dpanic|panic|fatal)"|^panic:|^fatal error:|AssertionError|unhandled(?! http status)|uncaught/im;

export class FaultCluster {
  readonly processes: ClusterProcess;
  readonly relays: PeerRelays | undefined;
  readonly #clients = new Map<string, TestClient>();
  /** The members that were removed. */
  readonly #former: MemberProcess[] = [];

  private constructor(processes: ClusterProcess, relays: PeerRelays | undefined) {
    this.relays = relays;
    this.processes = processes;
  }

  /** Starts a new cluster and waits until every member serves. */
  static async launch(
    program: Program,
    size: number,
    flags: readonly string[],
    { quoinMembers, peerTls = false, partitions = false, roundTripsMs = [] }: LaunchOptions,
  ): Promise<FaultCluster> {
    if (peerTls && partitions) throw new Error('relays cannot tell who dials under TLS');
    const tlsFlags = peerTls ? await (await TestAuthority.make('peers')).peerFlags() : [];
    const options = {
      size,
      flags: [...flags, ...tlsFlags],
      tls: { peers: peerTls },
      readyTimeoutMs: READY_TIMEOUT_MS,
    };
    const relays = partitions || roundTripsMs.length > 0 ? new PeerRelays(roundTripsMs) : undefined;
    const cluster = new FaultCluster(await ClusterProcess.prepare(program, options), relays);
    for (const member of cluster.members) await relays?.standBefore(member);
    await cluster.processes.start();
    for (let i = 0; i < quoinMembers; i++) await cluster.replace(cluster.members[0]!, true, 'quoin');
    return cluster;
  }

  get members(): readonly MemberProcess[] {
    return this.processes.members;
  }

  /** This many members can fail without the loss of the majority. */
  get minority(): number {
    return (this.members.length - 1) >> 1;
  }

  client(member: MemberProcess): TestClient {
    let client = this.#clients.get(member.endpoint);
    if (client === undefined) {
      const channel = { 'grpc.max_reconnect_backoff_ms': 200, 'grpc.initial_reconnect_backoff_ms': 20 };
      client = connect(member.endpoint, { channel });
      this.#clients.set(member.endpoint, client);
    }
    return client;
  }

  /**
   * The member's disk is lost: it is removed, its data deleted, and a new one added instead, which must learn everything
   * from the others. `alive`: it is removed while it runs, and must end by itself.
   */
  async replace(member: MemberProcess, alive: boolean, program = member.program): Promise<void> {
    if (!alive) await member.kill9();
    await this.#retried(member, (via) => this.processes.remove(via, member));
    this.#former.push(member);
    if (alive) await member.waitExit();
    removeDir(member.dataDir);
    const added = await this.#retried(member, (via) => this.processes.add(via, { program }));
    await this.relays?.standBefore(added);
    await added.start();
  }

  /** Retries a membership change at each of the other members in turn. */
  #retried<R>(except: MemberProcess, change: (via: MemberProcess) => Promise<R>): Promise<R> {
    const others = this.processes.running.filter((member) => member !== except);
    let attempts = 0;
    return eventually(() => change(others[attempts++ % others.length]!));
  }

  checkLogs(): void {
    checkLogs([...this.members, ...this.#former], BAD_LOG);
  }

  async close(): Promise<void> {
    for (const client of this.#clients.values()) client.close();
    await this.processes.stop('SIGKILL');
    for (const member of this.#former) if (member.isRunning) await member.kill9();
    this.relays?.close();
    for (const { dataDir } of this.members) removeDir(dataDir);
  }
}
