/** A member whose program, peer URL and directory layout change over its life. */
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import { eventually, freePort, MemberProcess, type Program, removeDir } from '../../support/harness/index.ts';
import { ARRANGEMENTS, type Arrangement, Site } from '../takeover/layouts.ts';
import type { Release } from './releases.ts';

const CHANNEL = { 'grpc.max_reconnect_backoff_ms': 100, 'grpc.initial_reconnect_backoff_ms': 20 };

export class AgedMember {
  readonly name: string;
  readonly client: TestClient;
  readonly #clientPort: number;
  peerPort: number;
  id = 0n;
  /** In Raft's configuration, whatever the member list says. */
  isLearner = false;
  program: Program = 'etcd';
  release: Release;
  site = new Site(ARRANGEMENTS['the default layout']);
  isRearranged = false;
  /** The value of `--initial-cluster`. */
  initialCluster = '';
  process: MemberProcess | undefined;

  private constructor(name: string, release: Release, clientPort: number, peerPort: number) {
    this.name = name;
    this.release = release;
    this.#clientPort = clientPort;
    this.peerPort = peerPort;
    this.client = connect(this.endpoint, { channel: CHANNEL });
  }

  static async create(name: string, release: Release): Promise<AgedMember> {
    return new AgedMember(name, release, await freePort(), await freePort());
  }

  get endpoint(): string {
    return `127.0.0.1:${this.#clientPort}`;
  }

  get peerUrl(): string {
    return `http://127.0.0.1:${this.peerPort}`;
  }

  get isRunning(): boolean {
    return this.process?.isRunning === true;
  }

  /** `--data-dir`, and `--wal-dir` if the layout has one. */
  get directoryFlags(): string[] {
    return [`--data-dir=${this.site.layout.dataDir}`, ...this.site.walFlags];
  }

  async spawn(flags: readonly string[]): Promise<void> {
    this.process = await MemberProcess.prepare(this.program, {
      ...(this.program === 'etcd' && { path: this.release.server }),
      name: this.name,
      dataDir: this.site.layout.dataDir,
      clientPort: this.#clientPort,
      peerPort: this.peerPort,
      initialCluster: this.initialCluster,
      flags: [...this.site.walFlags, ...flags],
    });
    this.process.spawn();
  }

  /** Waits until it has published itself. `/health` would fail under an alarm, and for a learner. */
  async untilReady(): Promise<void> {
    const process = this.process!;
    await eventually(() => {
      if (process.isRunning && !process.log.includes('ready to serve client requests')) {
        throw new Error(`${this.name} does not become ready`);
      }
    });
    if (!process.isRunning) throw new Error(`${this.name} (${this.program}) has exited`);
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    await this.process?.stop(signal, 60_000);
  }

  /** Moves the directories of the stopped member, as an operator would. */
  rearrange(arrangement: Arrangement): void {
    this.site = new Site(arrangement, this.site.root);
    this.site.arrange();
    this.isRearranged = true;
  }

  async discard(): Promise<void> {
    await this.stop('SIGKILL');
    this.client.close();
    removeDir(this.site.root);
  }
}
