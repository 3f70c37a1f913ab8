/** A member in a network namespace of its own: real etcd or Quoin, on the node's address. */
import { createConnection } from 'node:net';
import { type CallOptions, connect, type TestClient } from '../../support/harness/clients/client.ts';
import {
  channelCredentials,
  eventually,
  httpGet,
  MemberProcess,
  metricSum,
  type Program,
  parseMetrics,
  removeDir,
  type TlsAccess,
} from '../../support/harness/index.ts';
import type { Network } from './network.ts';

const CLIENT_PORT = 2379;
const PEER_PORT = 2380;
const METRICS_TIMEOUT_MS = 5000;
const READY_TIMEOUT_MS = 30_000;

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
  readonly #process: MemberProcess;
  readonly #options: NetnsMemberOptions;

  constructor(network: Network, program: Program, index: number, options: NetnsMemberOptions = {}) {
    this.index = index;
    this.#options = options;
    this.name = `m${index + 1}`;
    this.#network = network;
    this.program = program;
    const { flags = [], tls } = options;
    const settings = {
      name: this.name,
      host: network.address(index),
      launcher: network.launcher(index),
      flags: [...(tls === undefined ? [] : tlsFlags(tls)), ...flags],
      ...(tls !== undefined && { tls: { clients: tls, peers: true } }),
    };
    this.#process = new MemberProcess(program, settings, CLIENT_PORT, PEER_PORT);
    this.endpoint = this.#process.endpoint;
    this.client = connect(this.endpoint, { credentials: channelCredentials(options.tls) });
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

  /** etcd founds a cluster at the first node and the others join it, the last `quoinMembers` of them Quoin's. */
  static async launchMixed(network: Network, quoinMembers: number): Promise<NetnsMember[]> {
    const options = { count: 1, flags: ['--strict-reconfig-check=false'] };
    const members: NetnsMember[] = [];
    try {
      for (let i = 0; i < network.size; i++) {
        const member = new NetnsMember(
          network,
          i < network.size - quoinMembers ? 'etcd' : 'quoin',
          i,
          options,
        );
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
    return this.#process.log;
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
    const { count = this.#network.size } = this.#options;
    const length = joining ? Math.max(count, this.index + 1) : count;
    const all = Array.from({ length }, (_, i) => `m${i + 1}=${this.#peerUrl(i)}`);
    const state = joining ? 'existing' : 'new';
    this.#process.addFlags(`--initial-cluster=${all.join(',')}`, `--initial-cluster-state=${state}`);
    this.#process.spawn();
  }

  /** Starts it on the data that it has, without waiting for it. */
  restart(): void {
    this.start();
  }

  async kill9(): Promise<void> {
    if (this.#process.isRunning) await this.#process.kill9();
  }

  /** It keeps its connections and answers nothing. */
  pause(): void {
    this.#process.pause();
  }

  resume(): void {
    this.#process.resume();
  }

  waitReady(timeoutMs = READY_TIMEOUT_MS): Promise<void> {
    return this.#process.waitReady(timeoutMs);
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
    removeDir(this.#process.dataDir);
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
