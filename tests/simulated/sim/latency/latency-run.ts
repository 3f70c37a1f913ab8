/** One simulation on slow disks and links, with clients on every member. It checks how long each request takes, and who leads. */
import { memoryPlan } from '../../../../src/base/memory/index.ts';
import { Prng } from '../../../../src/base/stdx/index.ts';
import { HANDOVER_BACKLOG_SHARE } from '../../../../src/member/server/stall/limits.ts';
import type { SimulationResult } from '../../../../src/simulation/sim/index.ts';
import { lastLogOf } from '../../../../src/simulation/sim/last-log.ts';
import { demand } from '../../../../src/simulation/sim/violation.ts';
import { PENDING_DELETES_MIN } from '../../../../src/store/mvcc/limits.ts';
import { Client } from '../../scenarios/client.ts';
import { environment } from '../environment.ts';
import { transfer } from '../failover/faults.ts';
import { boundsOf, handoverMs } from './bounds.ts';
import { Clients, type Outage, SHORT_TTL_SECONDS, type Tally } from './clients.ts';
import { LatencyCluster, SMALL_MEMORY } from './cluster.ts';
import { BACKEND_BATCH_MS, describe, drawPlan, ELECTION_MS, type Plan } from './plan.ts';

/** Limits the CPU time of a run. */
const PUTS_MAX = 1200;
/** The load lasts for this many bounds, so that a request which waits for as long as the load lasts exceeds its bound. */
const LOAD_BOUNDS = 3;
const SMALL_VALUE_BYTES = 16;
const HISTORY_RECORDS = 6 * PENDING_DELETES_MIN;
const TXN_PUTS = 128;
const TXNS_AT_ONCE = 8;
const BACKLOG_BYTES = memoryPlan(SMALL_MEMORY).backlogBytes;
/** The load goes on for this long beside a hidden stall, which is longer than the request timeout. */
const HIDDEN_MS = 8000;
const START_MS_MAX = 60_000;

/** The times of a run. */
interface Schedule {
  readonly loadFrom: number;
  readonly loadMs: number;
  readonly putIntervalMs: number;
  readonly valueBytes: number;
}

class LatencyRun {
  readonly tally: Tally = {
    ...{ answered: 0, open: 0, slowestMs: 0, revision: 0, compactions: 0 },
    leases: { granted: 0, renewed: 0, ended: 0 },
  };
  readonly #cluster: LatencyCluster;
  readonly #plan: Plan;
  readonly #outage: Outage = { from: Number.POSITIVE_INFINITY, to: Number.POSITIVE_INFINITY };
  readonly #clients: readonly Clients[];

  constructor(cluster: LatencyCluster) {
    this.#cluster = cluster;
    this.#plan = cluster.plan;
    this.#clients = cluster.hosts.map((_, i) => new Clients(cluster, i, this.#outage, this.tally));
  }

  async play(): Promise<void> {
    const cluster = this.#cluster;
    const { hosts } = cluster;
    await this.#start();
    const { term } = hosts[0]!.process!.member;
    if (this.#plan.compacts) await this.#writeHistory();
    await Promise.all(this.#clients.map((clients) => clients.holdLease()));
    const schedule = this.#schedule();
    for (const clients of this.#clients) this.#load(clients, schedule);
    if (this.#plan.compacts) this.#spawn(this.#compact(schedule));
    if (this.#plan.stall !== undefined) this.#spawn(this.#stall(schedule));
    while (this.tally.open > 0) await cluster.sleep(100);
    const elections = hosts[1]!.process!.member.term - term;
    const expected = this.#plan.stall?.handsOver === true ? 1 : 0;
    demand(elections === expected, () => `there were ${elections} new terms instead of ${expected}`);
  }

  /** Starts the members, and makes the first one the leader. */
  async #start(): Promise<void> {
    const cluster = this.#cluster;
    const { hosts, queue } = cluster;
    for (const host of hosts) host.start();
    for (;;) {
      await cluster.sleep(ELECTION_MS / 2);
      demand(queue.now < START_MS_MAX, () => 'the cluster did not start');
      const leader = hosts.find(({ process }) => process?.member.isLeader);
      if (leader === undefined || hosts.some(({ state }) => state !== 'up')) continue;
      if (leader === hosts[0]) return cluster.sleep(ELECTION_MS);
      transfer(leader, hosts[0]!);
    }
  }

  /** A compaction falls behind only if it has more records to delete than the commits in progress can take. */
  async #writeHistory(): Promise<void> {
    const client = new Client(this.#cluster.hosts[0]!);
    const keys = Array.from({ length: TXN_PUTS }, (_, i) => `history/${i}`);
    for (let records = 0; records < HISTORY_RECORDS; records += TXNS_AT_ONCE * TXN_PUTS)
      await Promise.all(Array.from({ length: TXNS_AT_ONCE }, () => client.putAll(keys)));
    await this.#cluster.sleep(ELECTION_MS);
  }

  #schedule(): Schedule {
    const plan = this.#plan;
    const { syncsMs, stall, commitMs } = plan;
    const boundMs = boundsOf(plan).write;
    const stallMs =
      stall === undefined
        ? 0
        : stall.of === 'all'
          ? stall.ms
          : stall.handsOver
            ? 2 * handoverMs(plan)
            : HIDDEN_MS;
    const loadMs = Math.max(LOAD_BOUNDS * boundMs, 2 * boundsOf(plan).expiry) + stallMs;
    const putIntervalMs = Math.max(syncsMs[0]! / plan.putsPerSync, (loadMs * syncsMs.length) / PUTS_MAX);
    // This load fills the backlog before a commit has emptied it, or soon after the backend stalls.
    const fillMs = stall === undefined ? 0.8 * (BACKEND_BATCH_MS + commitMs) : ELECTION_MS / 2;
    const fillingBytes = (BACKLOG_BYTES * putIntervalMs) / syncsMs.length / fillMs;
    const valueBytes = plan.hasBacklog ? Math.ceil(fillingBytes) : SMALL_VALUE_BYTES;
    return {
      loadFrom: this.#cluster.queue.now + SHORT_TTL_SECONDS * 1000,
      loadMs,
      putIntervalMs,
      valueBytes,
    };
  }

  #load(clients: Clients, { loadFrom, loadMs, putIntervalMs, valueBytes }: Schedule): void {
    const end = loadFrom + loadMs;
    this.#repeat(loadFrom, end, putIntervalMs, () => clients.put(valueBytes));
    this.#repeat(loadFrom, end, 5 * putIntervalMs, () => clients.read());
    this.#repeat(loadFrom, end, loadMs / 20, () => clients.renew());
    // The holder renews from the start, and never pauses for more than a third of the shortest TTL.
    this.#repeat(this.#cluster.queue.now, end, (SHORT_TTL_SECONDS * 1000) / 6, () => clients.renew());
    // A new leader extends all leases. Otherwise they are granted early enough to end under load.
    if (this.#plan.stall?.handsOver === true) return;
    const from = loadFrom - SHORT_TTL_SECONDS * 1000;
    this.#repeat(from, from + loadMs, loadMs / 4, () => clients.abandonLease());
  }

  /** Starts `act` at random times, on average every `intervalMs`. */
  #repeat(from: number, to: number, intervalMs: number, act: () => Promise<void>): void {
    const cluster = this.#cluster;
    const loop = async (): Promise<void> => {
      for (
        let at = from + intervalMs * cluster.prng.float();
        at < to;
        at += 2 * intervalMs * cluster.prng.float()
      ) {
        await cluster.sleepUntil(at);
        this.#spawn(act());
      }
    };
    this.#spawn(loop());
  }

  #spawn(work: Promise<void>): void {
    this.tally.open++;
    work.then(() => this.tally.open--, this.#cluster.fail);
  }

  async #compact({ loadFrom, loadMs }: Schedule): Promise<void> {
    const cluster = this.#cluster;
    let compacted = 0;
    for (
      await cluster.sleepUntil(loadFrom);
      cluster.queue.now < loadFrom + loadMs;
      await cluster.sleep(loadMs / 8)
    ) {
      if (this.tally.revision === compacted) continue;
      compacted = this.tally.revision;
      await cluster.prng.pick(this.#clients).compact(compacted);
    }
  }

  async #stall({ loadFrom }: Schedule): Promise<void> {
    const cluster = this.#cluster;
    const plan = this.#plan;
    const stall = plan.stall!;
    const from = loadFrom + boundsOf(plan).write * (1 + cluster.prng.float());
    cluster.stallsAt = from;
    cluster.counts.stalls++;
    // The stall of one member causes no outage while it is hidden.
    if (stall.of !== 'all' && !stall.handsOver) return;
    this.#outage.from = from;
    if (stall.of === 'all') {
      this.#outage.to = from + stall.ms;
      return;
    }
    // A stall holds up nothing until the writes have nearly filled the backlog.
    const { member } = cluster.hosts[0]!.process!;
    await cluster.sleepUntil(from);
    while (member.maintenance.backlogShare <= HANDOVER_BACKLOG_SHARE) await this.#awaitBacklog(from);
    this.#outage.to = cluster.queue.now + handoverMs(plan);
    await cluster.sleepUntil(this.#outage.to);
    demand(
      !member.isLeader,
      () => `the leader still led ${(cluster.queue.now - from).toFixed(0)} ms after its stall began`,
    );
  }

  #awaitBacklog(from: number): Promise<void> {
    demand(this.#cluster.queue.now < from + 2 * ELECTION_MS, () => 'the load did not fill the backlog');
    return this.#cluster.sleep(10);
  }
}

export interface LatencyResult extends SimulationResult {
  /** How often the leader held proposals for its backend or a compaction. */
  readonly holds: number;
}

export async function simulateLatency(seed: number): Promise<LatencyResult> {
  const prng = new Prng(seed);
  const plan = drawPlan(seed, prng);
  const cluster = new LatencyCluster(prng, plan);
  const { queue, hosts, fail, counts } = cluster;
  const run = new LatencyRun(cluster);
  let isOver = false;
  run.play().then(() => {
    isOver = true;
  }, fail);
  while (!isOver && cluster.violation === undefined) {
    try {
      queue.step();
    } catch (error) {
      fail(error as Error);
    }
    await environment.settle();
  }
  const { violation } = cluster;
  if (violation !== undefined) violation.message = `${plan.situation}: ${violation.message}`;
  const { answered, slowestMs, revision, compactions, leases } = run.tally;
  return {
    ...{ seed, violation, answered, compactions, leases, members: hosts.length, hash: cluster.hash.hex },
    log: [...lastLogOf(hosts), describe(plan)],
    faults: counts,
    holds: hosts[0]!.process?.member.times.backendWaits.within(0, queue.now).length ?? 0,
    events: queue.executed,
    lives: hosts.length,
    simulatedMs: queue.now,
    recoveryMs: slowestMs,
    elections: cluster.traffic.elections,
    ...{ revisions: revision, unknown: 0, membershipChanges: 0, watchEvents: 0, revocations: 0, denials: 0 },
  };
}
