/** Programs that use a cluster from a node of their own: the load tool, and etcdctl, whose HTTP/2 is that of most clients. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import {
  etcdctlFlags,
  findEtcdProgram,
  REPOSITORY_ROOT,
  type TlsAccess,
} from '../../support/harness/index.ts';
import type { NetnsMember } from './member.ts';
import type { Network } from './network.ts';

const CONNECTIONS = 12;
const OUTPUT_CHARS_KEPT = 65_536;

export interface LoadReport {
  readonly seconds: number;
  readonly requestsPerSecond: number;
  readonly latencyMs: Readonly<Record<string, number>>;
  readonly errors: Readonly<Record<string, number>>;
}

export class FarClient {
  readonly #network: Network;
  readonly #node: number;
  readonly #members: readonly NetnsMember[];
  readonly #tls: Required<TlsAccess> | undefined;

  constructor(
    network: Network,
    node: number,
    members: readonly NetnsMember[],
    tls: Required<TlsAccess> | undefined,
  ) {
    this.#network = network;
    this.#node = node;
    this.#members = members;
    this.#tls = tls;
  }

  /** Writes `total` keys, each another one, through all members. */
  async put(total: number, valueBytes: number, clients: number): Promise<LoadReport> {
    const { ca, cert, key } = this.#tls ?? {};
    const report = await this.#run(join(REPOSITORY_ROOT, 'bin', 'quoin-bench'), [
      'put',
      '--json',
      `--endpoints=${this.#members.map(({ endpoint }) => endpoint).join()}`,
      `--conns=${CONNECTIONS}`,
      `--clients=${clients}`,
      `--total=${total}`,
      `--val-size=${valueBytes}`,
      `--key-space-size=${total}`,
      '--sequential-keys',
      ...(ca === undefined ? [] : [`--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`]),
    ]);
    const parsed = JSON.parse(report) as LoadReport;
    if (Object.keys(parsed.errors).length > 0) console.error('errors', parsed.errors);
    return parsed;
  }

  /** Everything in one answer; in seconds. */
  readAll(): Promise<number> {
    return this.#etcdctl(['get', '', '--prefix', '--write-out=protobuf']);
  }

  /** All events from the first revision on, until one is about the key; in seconds. */
  watchFromStart(lastKey: string): Promise<number> {
    return this.#etcdctl(['watch', '', '--prefix', '--rev=2'], lastKey);
  }

  async #etcdctl(args: readonly string[], endText?: string): Promise<number> {
    const program = findEtcdProgram('etcdctl');
    if (program === undefined) throw new Error('there is no etcdctl');
    const scheme = this.#tls === undefined ? 'http' : 'https';
    const access = this.#tls === undefined ? [] : etcdctlFlags(this.#tls);
    const endpoint = `--endpoints=${scheme}://${this.#members[0]!.endpoint}`;
    const began = performance.now();
    await this.#run(
      program,
      [...args, endpoint, '--command-timeout=600s', '--dial-timeout=20s', ...access],
      endText,
    );
    return (performance.now() - began) / 1000;
  }

  /** The end of what a program prints. One that is ended once it has printed `endText` has succeeded. */
  #run(path: string, args: readonly string[], endText?: string): Promise<string> {
    const [command, ...all] = [...this.#network.launcher(this.#node), path, ...args];
    return new Promise((resolve, reject) => {
      const child = spawn(command!, all, { stdio: ['ignore', 'pipe', 'inherit'] });
      let text = '';
      child.stdout.on('data', (chunk: Buffer) => {
        text = (text + chunk.toString('latin1')).slice(-OUTPUT_CHARS_KEPT);
        if (endText !== undefined && text.includes(endText)) child.kill();
      });
      child.on('error', reject);
      child.on('close', (code, signal) => {
        if (code === 0 || (endText !== undefined && signal === 'SIGTERM')) resolve(text);
        else reject(new Error(`${path} ends with ${code ?? signal}: ${text.slice(-1000)}`));
      });
    });
  }
}
