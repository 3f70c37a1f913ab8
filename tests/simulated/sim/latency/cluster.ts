/** A cluster whose disks and links are slow but healthy, apart from one stall. */
import type { Prng } from '../../../../src/base/stdx/index.ts';
import { checkBackend } from '../../../../src/simulation/sim/check/check-backend.ts';
import {
  AppliedLog,
  EventHash,
  EventQueue,
  type HostParts,
  type MemberTuning,
  noFaults,
  RaftTraffic,
  SimHost,
  SimNetwork,
} from '../../../../src/simulation/sim/index.ts';
import { urlOf } from '../../../../src/simulation/sim/mistakes/site.ts';
import { drawNetwork } from '../../../../src/simulation/sim/network/options.ts';
import { SimWeb } from '../../../../src/simulation/sim/web/sim-web.ts';
import { environment } from '../environment.ts';
import { BACKEND_BATCH_MS, ELECTION_MS, HEARTBEAT_MS, type Plan } from './plan.ts';

const MIB = 2 ** 20;
/** The real memory plan of a large member, scaled down so that a small load fills the backlog. */
export const SMALL_MEMORY = {
  bytes: 64 * MIB,
  heapBytes: 64 * MIB,
  source: 'flag',
  scale: 1 / 1024,
} as const;

const TUNING: MemberTuning = {
  ...{
    heartbeatMs: HEARTBEAT_MS,
    electionMs: ELECTION_MS,
    snapshotCount: 10_000,
    snapshotCatchupEntries: 5000,
  },
  ...{ backendBatchMs: BACKEND_BATCH_MS, backendBatchLimit: 10_000 },
  // With small batches, few writes outrun a compaction. With a fixed pause, the leader would never hold them.
  ...{ compactionBatchLimit: 10, compactionSleepMs: undefined },
  ...{ ringBytes: MIB, watchLogBytes: MIB / 4, progressNotifyMs: 600_000 },
  segments: { segmentBytesFirst: 4 * MIB, segmentBytesMax: 4 * MIB },
};

export class LatencyCluster {
  readonly hash = new EventHash();
  readonly queue = new EventQueue(this.hash);
  readonly counts = noFaults();
  readonly traffic = new RaftTraffic();
  readonly prng: Prng;
  readonly plan: Plan;
  readonly hosts: readonly SimHost[];
  /** Set in advance, so that the stall also catches the writes that are in progress when it begins. */
  stallsAt = Number.POSITIVE_INFINITY;
  violation: Error | undefined;

  constructor(prng: Prng, plan: Plan) {
    const { queue, counts, fail } = this;
    this.prng = prng;
    this.plan = plan;
    const options = { ...drawNetwork(prng), lossChance: 0, snapshotBreakChance: 0, snapshotStallChance: 0 };
    const transit = (): number => this.#upTo(plan.roundTripMs / 2);
    const network = new SimNetwork({ queue, prng, counts, options, fail, transit });
    const shared: HostParts = {
      ...{ queue, network, prng, counts, fail, sha1: environment.sha1, web: new SimWeb(network) },
      hostAt: (address) => this.hosts[address],
      checks: { traffic: this.traffic, applied: new AppliedLog() },
      options: { member: TUNING, writeMsMax: 0 },
      checkBackend,
      wrappers: {},
    };
    const names = plan.syncsMs.map((_, i) => `m${i + 1}`);
    const initialCluster = new Map(names.map((name) => [name, [urlOf(name)]]));
    this.hosts = names.map((name, i) => {
      const stalls = plan.stall?.of === i || plan.stall?.of === 'all';
      const writeMs = () => this.#diskMs(plan.syncsMs[i]!, stalls && plan.stall?.ofLog === true);
      const commitMs = () => this.#diskMs(plan.commitMs, stalls);
      const host = new SimHost({ ...shared, writeMs, commitMs }, { name, address: network.addAddress() });
      network.addName(urlOf(name), host.address);
      host.firstStart = () => ({ initialCluster, initialClusterState: 'new' });
      if (plan.hasBacklog) host.extras = { limits: { readMemory: () => SMALL_MEMORY } };
      host.isAbsent = false;
      return host;
    });
  }

  readonly fail = (error: Error): void => {
    this.violation ??= error;
  };

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.queue.after(Math.max(0, ms), 'sleep', resolve));
  }

  sleepUntil(time: number): Promise<void> {
    return this.sleep(time - this.queue.now);
  }

  /** The durations vary enough to change the order of events, and so little that the bounds stay close to what happens. */
  #upTo(msMax: number): number {
    return msMax * (0.7 + 0.3 * this.prng.float());
  }

  /** An operation that the stall catches starts again when the stall is over. */
  #diskMs(msMax: number, stalls: boolean): number {
    const { now } = this.queue;
    const ms = this.#upTo(msMax);
    if (!stalls || now + ms < this.stallsAt) return ms;
    return ms + Math.max(0, this.stallsAt + this.plan.stall!.ms - now);
  }
}
