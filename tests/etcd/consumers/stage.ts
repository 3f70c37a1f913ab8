/** What a scenario works with: three members, the faults that every consumer must survive, and the consumer's processes. */
import assert from 'node:assert/strict';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { type ClusterProcess, eventually, tempDir } from '../../support/harness/index.ts';
import { Background, type BackgroundOptions } from './background.ts';

export class Stage {
  readonly cluster: ClusterProcess;
  readonly folder = tempDir('consumer');
  /** The scenario's own view of the store. */
  client: Client;
  readonly #processes: Background[] = [];
  readonly #cleanUps: (() => unknown)[] = [];

  constructor(cluster: ClusterProcess) {
    this.cluster = cluster;
    this.client = connect(this.urls);
  }

  get urls(): string[] {
    return this.cluster.members.map(({ clientUrl }) => clientUrl);
  }

  /** Starts a process, which is killed when the scenario ends. */
  spawn(name: string, command: readonly string[], options: BackgroundOptions = {}): Background {
    const started = new Background(name, command, { cwd: this.folder, ...options });
    this.#processes.push(started);
    return started;
  }

  /** Runs when the scenario ends, after its processes were killed. */
  after(cleanUp: () => unknown): void {
    this.#cleanUps.push(cleanUp);
  }

  /** Kills the leader, waits for a new one, runs `whileDown`, and starts the killed member again. */
  async killLeader(whileDown?: () => Promise<unknown>): Promise<void> {
    const leader = await this.cluster.leader();
    await leader.kill9();
    await this.cluster.leader();
    await whileDown?.();
    await leader.start();
  }

  /** Discards the whole history, so that no earlier revision can be read or watched. */
  async compact(): Promise<void> {
    await eventually(async () => {
      await this.client.put('/consumers/compaction', '');
      const { header } = await this.client.rpc.kv.range({ key: Uint8Array.of(0) });
      await this.client.rpc.kv.compact({ revision: header!.revision, physical: true });
    });
  }

  /** Revokes the leases of the keys with this prefix. There must be one. */
  async revokeLeases(prefix: string): Promise<void> {
    const key = Buffer.from(prefix);
    const rangeEnd = Buffer.concat([key, Uint8Array.of(0xff)]);
    const { kvs } = await this.client.rpc.kv.range({ key, rangeEnd });
    const leases = new Set(kvs.map(({ lease }) => lease).filter((lease) => lease !== 0n));
    assert.ok(leases.size > 0, `no key below ${prefix} has a lease`);
    for (const id of leases) await this.client.rpc.lease.revoke({ id });
  }

  describe(): string {
    return [...this.#processes.map((each) => each.describe()), this.cluster.describe()].join('\n');
  }

  async close(): Promise<void> {
    for (const each of this.#processes) each.signal('SIGKILL');
    for (const cleanUp of this.#cleanUps) await cleanUp();
    await this.client.close();
    await this.cluster.stop();
  }
}
