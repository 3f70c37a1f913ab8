/** A cluster on simulated time that a test scripts step by step. Each machine runs the server's own supervisor and peer protocol. */

import assert from 'node:assert/strict';
import { Prng } from '../../../src/base/stdx/index.ts';
import type { FirstStart, HostParts } from '../../../src/simulation/sim/index.ts';
import { EventHash, EventQueue, noFaults, SimHost, SimNetwork } from '../../../src/simulation/sim/index.ts';
import { lastLogOf } from '../../../src/simulation/sim/last-log.ts';
import { TINY_SEGMENTS } from '../../../src/simulation/sim/options.ts';
import type { PortWrappers } from '../../../src/simulation/sim/port-wrappers.ts';
import { SimWeb } from '../../../src/simulation/sim/web/sim-web.ts';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { environment } from '../sim/environment.ts';
import { Client } from './client.ts';

export const ELECTION_MS = 1000;
const WAIT_MS_MAX = 120_000;
const POLL_MS = 50;
/** The seed decides only delays and timeouts, so a scenario must pass with any. */
const SEEDS = (process.env['QUOIN_SCENARIO_SEEDS'] ?? '1').split(',').map(Number);

const TUNING = {
  ...{ heartbeatMs: 100, electionMs: ELECTION_MS, snapshotCount: 10_000, snapshotCatchupEntries: 2 },
  ...{ backendBatchMs: 100, backendBatchLimit: 1000, compactionBatchLimit: 1000, compactionSleepMs: 10 },
  ...{ ringBytes: 0, watchLogBytes: 1 << 12, progressNotifyMs: 600_000, segments: TINY_SEGMENTS },
  scrubMs: 2000,
  quotaBackendBytes: 2 ** 31,
};

const NETWORK = {
  ...{ delayMsMean: 1, tailChance: 0, tailMsMax: 0, lossChance: 0, duplicationChance: 0, lateCopyMsMax: 0 },
  ...{ reorders: false, bytesPerMs: 50_000, reportChance: 1 },
  ...{ snapshotBreakChance: 0, snapshotStallChance: 0, snapshotStallMsMax: 0 },
};

export class Machine extends SimHost {
  readonly url = `http://host-${this.address}:2380`;
  readonly client = new Client(this);
  flags!: FirstStart;
  /** The log of all its processes. */
  output = '';
  override isAbsent = false;
  override firstStart = () => this.flags;

  constructor(parts: HostParts, name: string) {
    super(parts, { name, address: parts.network.addAddress() });
    parts.network.addName(this.url, this.address);
    const { log } = this.sink;
    this.sink.log = (...line) => {
      log(...line);
      this.output += `${this.log.at(-1)}\n`;
    };
  }

  loseDisk(): void {
    this.die('power-failure');
    this.wipe();
  }
}

export type Three = [Machine, Machine, Machine];

export class ScenarioCluster {
  readonly queue = new EventQueue(new EventHash());
  readonly machines: Machine[] = [];
  /** They apply to the processes that start afterwards. */
  readonly wrappers: PortWrappers = {};
  failure: Error | undefined;
  /** Runs after every event. */
  onEvent: (() => void) | undefined;
  readonly #parts: HostParts;

  constructor(seed: number, tuning: Partial<typeof TUNING>) {
    const [queue, prng, counts] = [this.queue, new Prng(seed), noFaults()];
    const fail = (error: Error): void => {
      this.failure ??= error;
    };
    const network = new SimNetwork({ queue, prng, counts, options: NETWORK, fail });
    this.#parts = {
      ...{ queue, prng, counts, network, fail, sha1: environment.sha1, web: new SimWeb(network) },
      ...{
        protocol: 'etcd',
        scrubMs: tuning.scrubMs ?? TUNING.scrubMs,
        wrappers: this.wrappers,
      },
      hostAt: (address) => this.machines[address],
      options: { member: { ...TUNING, ...tuning }, writeMsMax: 2 },
    };
  }

  /** Prepares machines whose `--initial-cluster` lists `others` and themselves. */
  prepare(names: readonly string[], flags: Partial<FirstStart> = {}, others: readonly Machine[] = []) {
    const machines = names.map((name) => new Machine(this.#parts, name));
    const initialCluster = new Map([...others, ...machines].map(({ name, url }) => [name, [url]]));
    for (const each of machines) each.flags = { initialCluster, initialClusterState: 'new', ...flags };
    this.machines.push(...machines);
    return machines;
  }

  async launch(size: number, flags: Partial<FirstStart> = {}): Promise<Machine[]> {
    const names = Array.from({ length: size }, (_, i) => `m${i + 1}`);
    const machines = this.prepare(names, flags);
    await this.start(...machines);
    return machines;
  }

  async start(...machines: Machine[]): Promise<void> {
    for (const each of machines) each.start();
    await this.until(() => machines.every(({ state }) => state === 'up'));
  }

  async stop(...machines: Machine[]): Promise<void> {
    for (const each of machines) each.stop();
    await this.until(() => machines.every(({ state }) => state === 'down'));
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.queue.after(ms, 'scenario', resolve));
  }

  /** The harness's `eventually` on simulated time. */
  async until<R>(attempt: () => R | Promise<R>): Promise<R> {
    for (const end = this.queue.now + WAIT_MS_MAX; ; await this.sleep(POLL_MS)) {
      try {
        const result = await attempt();
        if (result === false) throw new Error(`still false after ${WAIT_MS_MAX} ms: ${attempt}`);
        return result;
      } catch (error) {
        if (this.queue.now > end) throw error;
      }
    }
  }

  async logs(machine: Machine, pattern: RegExp): Promise<void> {
    await this.until(() => pattern.test(machine.output));
  }

  async leader(): Promise<Machine> {
    const leads = ({ state, process }: Machine): boolean => state === 'up' && process?.node.role === 'leader';
    await this.until(() => this.machines.some(leads));
    return this.machines.find(leads)!;
  }

  /** Waits until each machine lists exactly these machines, as started voters. Returns their IDs. */
  settled(machines: readonly Machine[]): Promise<bigint[]> {
    const wanted = machines.map(({ name, url }) => `${name} ${url} false`).sort();
    return this.until(async () => {
      for (const { client } of machines) {
        const members = await client.members();
        assert.deepEqual(members.map((m) => `${m.name} ${m.peerUrls} ${m.isLearner}`).sort(), wanted);
      }
      return machines.map(({ memberId }) => memberId!);
    });
  }

  /** Waits until the machines have equal keys at equal revisions. */
  async agree(machines: readonly Machine[]): Promise<void> {
    await this.until(async () => {
      const hashes = await Promise.all(machines.map(({ client }) => client.hash()));
      assert.equal(new Set(hashes).size, 1, `${hashes}`);
    });
  }
}

async function play(
  cluster: ScenarioCluster,
  script: (cluster: ScenarioCluster) => Promise<void>,
): Promise<void> {
  let isOver = false;
  void script(cluster).then(
    () => {
      isOver = true;
    },
    (error) => {
      cluster.failure ??= error;
    },
  );
  while (!isOver && cluster.failure === undefined) {
    cluster.queue.step();
    await environment.settle();
    cluster.onEvent?.();
  }
  if (cluster.failure !== undefined) throw cluster.failure;
}

/** Declares a test that plays the script once for each seed. */
export function scenario(
  title: string,
  script: (cluster: ScenarioCluster) => Promise<void>,
  tuning: Partial<typeof TUNING> = {},
): void {
  test(title, async () => {
    for (const seed of SEEDS) {
      const cluster = new ScenarioCluster(seed, tuning);
      await play(cluster, script).catch((cause) => {
        const log = lastLogOf(cluster.machines).join('\n');
        throw new Error(
          `${log}\nreplay: QUOIN_SCENARIO_SEEDS=${seed} npm test -- tests/simulated/scenarios/`,
          {
            cause,
          },
        );
      });
    }
  });
}
