/** A member in a network namespace of its own: real etcd or Quoin, on the node's address. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createConnection } from 'node:net';
import { type CallOptions, connect, type TestClient } from '../clients/client.js';
import {
  channelCredentials,
  eventually,
  findServer,
  httpGet,
  metricSum,
  type Program,
  parseMetrics,
  removeDir,
  sleep,
  type TlsAccess,
  tempDir,
} from '../harness/index.js';
import type { Network } from './network.js';

const CLIENT_PORT = 2379;
const PEER_PORT = 2380;
const METRICS_TIMEOUT_MS = 5000;
const READY_TIMEOUT_MS = 30_000;
const LOG_CHARS_MAX = 2_000_000;

/** A call's error; undefined for success. */
export interface Refusal {
  readonly code: number;
  readonly message: string;
  readonly tookMs: number;
}

export interface NetnsMemberOptions {
  /** Nodes that have a member from the start; default: all. */
  readonly count?: number;
  readonly flags?: readonly string[];
  /** For everything that is said to a member: its files are the members' own, too. Plain text without it. */
  readonly tls?: Required<TlsAccess>;
}

export class NetnsMember {
  readonly index: number;
  readonly name: string;
  readonly program: Program;
  readonly endpoint: string;
  readonly client: TestClient;
  readonly #network: Network;
  readonly #dataDir: string;
  #child: ChildProcess | undefined;
  #log = '';
  readonly #options: NetnsMemberOptions;

  constructor(network: Network, program: Program, index: number, options: NetnsMemberOptions = {}) {
    this.index = index;
    this.#options = options;
    this.name = `m${index + 1}`;
    this.#network = network;
    this.program = program;
    this.#dataDir = tempDir(`netns-${program}`);
    this.endpoint = `${network.address(index)}:${CLIENT_PORT}`;
    this.client = connect(this.endpoint, { credentials: channelCredentials(options.tls) });
    process.once('exit', () => this.#child?.kill('SIGKILL'));
  }

  /** Starts a cluster with one member at each node, and waits until all serve. */
  static async launchAll(
    network: Network,
    program: Program,
    flags: readonly string[] = [],
  ): Promise<NetnsMember[]> {
    const members = Array.from(
      { length: network.size },
      (_, i) => new NetnsMember(network, program, i, { flags }),
    );
    for (const member of members) member.start();
    await Promise.all(members.map((member) => member.waitReady()));
    return members;
  }

  /** etcd founds a cluster at the first node and the others join it, the last `guests` of them Quoin's. */
  static async launchMixed(network: Network, guests: number): Promise<NetnsMember[]> {
    const options = { count: 1, flags: ['--strict-reconfig-check=false'] };
    const members: NetnsMember[] = [];
    try {
      for (let i = 0; i < network.size; i++) {
        const member = new NetnsMember(network, i < network.size - guests ? 'etcd' : 'quoin', i, options);
        if (i > 0)
          await eventually(() => members[0]!.client.cluster.memberAdd({ peerUrls: [member.peerUrl] }));
        members.push(member);
        member.start(i > 0);
        await member.waitReady();
      }
    } catch (error) {
      for (const member of members) await member.close();
      throw error;
    }
    return members;
  }

  get log(): string {
    return this.#log;
  }

  get peerUrl(): string {
    return this.#peerUrl(this.index);
  }

  /** True if its peer port can be connected to. */
  isListening(): Promise<boolean> {
    return new Promise((resolve) => {
      const socket = createConnection(PEER_PORT, this.#network.address(this.index));
      const end = (isListening: boolean): void => {
        socket.destroy();
        resolve(isListening);
      };
      socket.once('connect', () => end(true)).once('error', () => end(false));
    });
  }

  /** The sum of a metric over all its labels. */
  async metric(name: string): Promise<number> {
    return metricSum(parseMetrics(await this.#get('/metrics', METRICS_TIMEOUT_MS)), name);
  }

  async #get(path: string, timeoutMs: number): Promise<string> {
    const { body } = await httpGet(`${this.#scheme}://${this.endpoint}${path}`, timeoutMs, this.#options.tls);
    return body;
  }

  get #scheme(): string {
    return this.#options.tls === undefined ? 'http' : 'https';
  }

  #peerUrl(index: number): string {
    return `${this.#scheme}://${this.#network.address(index)}:${PEER_PORT}`;
  }

  /** `joining`: the cluster has this member in its list, and is there already. */
  start(joining = false): void {
    const clientUrl = `${this.#scheme}://${this.endpoint}`;
    const { count = this.#network.size, flags = [], tls } = this.#options;
    const length = joining ? Math.max(count, this.index + 1) : count;
    const all = Array.from({ length }, (_, i) => `m${i + 1}=${this.#peerUrl(i)}`);
    const [command, args] = this.#network.within(this.index, findServer(this.program)!, [
      `--name=${this.name}`,
      `--data-dir=${this.#dataDir}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${this.peerUrl}`,
      `--initial-advertise-peer-urls=${this.peerUrl}`,
      `--initial-cluster=${all.join(',')}`,
      `--initial-cluster-state=${joining ? 'existing' : 'new'}`,
      ...(tls === undefined ? [] : tlsFlags(tls)),
      ...flags,
    ]);
    const child = spawn(command, [...args], { stdio: ['ignore', 'pipe', 'pipe'] });
    const append = (chunk: Buffer): void => {
      if (this.#log.length < LOG_CHARS_MAX) this.#log += chunk.toString('utf8');
    };
    child.stdout!.on('data', append);
    child.stderr!.on('data', append);
    this.#child = child;
  }

  /** Starts it on the data that it has, without waiting for it. */
  restart(): void {
    this.start();
  }

  async kill9(): Promise<void> {
    const child = this.#child!;
    if (child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await ended;
  }

  /** It keeps its connections and answers nothing. */
  pause(): void {
    this.#child!.kill('SIGSTOP');
  }

  resume(): void {
    this.#child!.kill('SIGCONT');
  }

  async waitReady(timeoutMs = READY_TIMEOUT_MS): Promise<void> {
    const deadline = Date.now() + timeoutMs;
    for (;;) {
      try {
        if ((await this.#get('/health', 1000)).includes('"health":"true"')) return;
      } catch {
        // Not listening yet.
      }
      if (this.#child!.exitCode !== null || Date.now() > deadline) {
        throw new Error(`${this.name} does not serve:\n${this.#log.slice(-3000)}`);
      }
      await sleep(20);
    }
  }

  put(key: string, value: string, options?: CallOptions): Promise<Refusal | undefined> {
    return settled(() => this.client.kv.put({ key, value }, options));
  }

  /** A linearizable read. */
  read(key: string, options?: CallOptions): Promise<Refusal | undefined> {
    return settled(() => this.client.kv.range({ key }, options));
  }

  /** The value by a serializable read; undefined if there is none. */
  async own(key: string): Promise<string | undefined> {
    const { kvs } = await this.client.kv.range({ key, serializable: true });
    return kvs[0] === undefined ? undefined : Buffer.from(kvs[0].value).toString();
  }

  async status(): Promise<{ readonly id: bigint; readonly leader: bigint; readonly term: number }> {
    const { header, leader, raftTerm } = await this.client.maintenance.status();
    return { id: header!.memberId, leader, term: Number(raftTerm) };
  }

  async close(): Promise<void> {
    this.client.close();
    await this.kill9();
    removeDir(this.#dataDir);
  }
}

function tlsFlags({ ca, cert, key }: Required<TlsAccess>): string[] {
  return ['', 'peer-'].flatMap((side) => [
    `--${side}trusted-ca-file=${ca}`,
    `--${side}cert-file=${cert}`,
    `--${side}key-file=${key}`,
  ]);
}

async function settled(run: () => Promise<unknown>): Promise<Refusal | undefined> {
  const began = performance.now();
  try {
    await run();
    return undefined;
  } catch (error) {
    const { code, details } = error as { code: number; details: string };
    return { code, message: details, tookMs: performance.now() - began };
  }
}
