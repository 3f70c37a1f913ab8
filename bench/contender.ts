/** A cluster of one program under measurement: real etcd or Quoin, started alike with etcd's flags. */
import { join } from 'node:path';
import type { LoadConnection } from '../src/clients/bench/index.ts';
import { connectForLoad } from '../src/programs/cmd/bench-connect.ts';
import {
  ClusterProcess,
  describeExit,
  type MemberProcess,
  removeDir,
  type TestAuthority,
  tempDir,
} from '../tests/support/harness/index.ts';

/** A member with a large database may need long to stop. */
const STOP_TIMEOUT_MS = 600_000;

async function tlsFlags(authority: TestAuthority): Promise<string[]> {
  const { cert, key } = await authority.issue();
  return [`--cert-file=${cert}`, `--key-file=${key}`, ...(await authority.peerFlags())];
}

export interface LaunchOptions {
  /** With it, clients and peers use TLS, and peers also present certificates. */
  readonly authority?: TestAuthority | undefined;
  /** With it, the members demand a certificate of their clients. */
  readonly clientCertificate?: { readonly cert: string; readonly key: string };
  readonly env?: Readonly<Record<string, string>>;
  /** For each member, the command that runs it. */
  readonly launchers?: readonly (readonly string[])[];
}

export class Contender {
  readonly label: string;
  /** Milliseconds from the start of the processes to the first healthy answer of all members. */
  readyMs = 0;
  /** The authority of the servers' certificates, if they use TLS. */
  readonly caFile: string | undefined;
  readonly #cluster: ClusterProcess;
  readonly #members: readonly MemberProcess[];
  #leader: MemberProcess | undefined;

  private constructor(label: string, cluster: ClusterProcess, caFile: string | undefined) {
    this.label = label;
    this.caFile = caFile;
    this.#cluster = cluster;
    this.#members = cluster.members;
  }

  static async launch(
    label: string,
    program: string,
    memberCount: number,
    given: readonly string[] = [],
    { authority, clientCertificate, env = {}, launchers = [] }: LaunchOptions = {},
  ): Promise<Contender> {
    const flags = [...given, ...(authority === undefined ? [] : await tlsFlags(authority))];
    if (authority && clientCertificate) flags.push('--client-cert-auth', `--trusted-ca-file=${authority.ca}`);
    const secure = authority && { tls: { peers: true, clients: { ca: authority.ca, ...clientCertificate } } };
    const cluster = await ClusterProcess.prepare(label === 'etcd' ? 'etcd' : 'quoin', {
      ...secure,
      size: memberCount,
      path: program,
      flags,
      env,
      optionsOf: (_name, i) => {
        const folder = tempDir(`versus-${label}`);
        const files = { dataDir: join(folder, 'member.etcd'), logFile: join(folder, 'server.log') };
        return { ...files, launcher: launchers[i] ?? [] };
      },
    });
    const contender = new Contender(label, cluster, authority?.ca);
    await contender.start();
    return contender;
  }

  /** Starts all members (again, on their data) and waits until they serve and know their leader. */
  async start(): Promise<void> {
    const beganMs = performance.now();
    for (const member of this.#members) member.spawn();
    for (const member of this.#members) await member.waitReady();
    this.readyMs = performance.now() - beganMs;
    this.#leader = await this.#cluster.leader();
  }

  /** `host:port` of the leader's client listener. */
  get leaderEndpoint(): string {
    return `127.0.0.1:${this.#leader!.clientPort}`;
  }

  get clientUrls(): readonly string[] {
    return this.#members.map((member) => member.clientUrl);
  }

  get pids(): readonly number[] {
    return this.#members.map((member) => member.pid);
  }

  connect(): Promise<LoadConnection> {
    return this.#connectTo(this.#leader!);
  }

  /** A connection to each member. */
  connectToAll(): Promise<LoadConnection[]> {
    return Promise.all(this.#members.map((member) => this.#connectTo(member)));
  }

  #connectTo({ clientPort }: MemberProcess): Promise<LoadConnection> {
    const { caFile } = this;
    const tls = caFile === undefined ? undefined : { caFile, certFile: '', keyFile: '', skipVerify: false };
    return connectForLoad({ host: '127.0.0.1', port: clientPort }, tls);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await Promise.all(this.#members.map((member) => member.stop(signal, STOP_TIMEOUT_MS)));
  }

  /** Kills the members and removes their data. */
  async discard(): Promise<void> {
    await this.stop('SIGKILL');
    for (const { dataDir } of this.#members) removeDir(dataDir);
  }

  assertRunning(): void {
    const ended = this.#members.find((member) => !member.isRunning);
    if (ended === undefined) return;
    throw new Error(`${ended.name} ended with ${describeExit(ended.exited!)}\n${ended.log.slice(-2000)}`);
  }
}
