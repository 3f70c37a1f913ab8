/** The faults that aim at failover. They have their own random numbers, so that they do not shift the other faults of a seed. */

import { Prng } from '../../../base/stdx/index.ts';
import type { RaftEvent } from '../../../raft/index.ts';
import { DeadlineCheck } from '../check/deadline-check.ts';
import { ProposalCheck } from '../check/proposal-check.ts';
import type { EventQueue } from '../event-queue.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { MemberProcess } from '../member-process.ts';
import type { SimHost } from '../sim-host.ts';
import type { SimWeb } from '../web/sim-web.ts';
import { starve } from './starve.ts';

const STARVATION_MS_MAX = 8000;
/** A crash follows its step within this time, which is about a round trip and a write. */
const STEP_CRASH_MS_MAX = 10;
/** Bound proposals are far more frequent than the other steps. */
const PROPOSAL_CRASH_SHARE = 1 / 50;

export interface FailoverNemesisParts {
  readonly seed: number;
  readonly queue: EventQueue;
  readonly counts: FaultCounts;
  readonly web: SimWeb;
  readonly hosts: readonly SimHost[];
  readonly fail: (error: Error) => void;
  /** True if the members have leader priorities. Undefined leaves that to the seed. */
  readonly priorities: boolean | undefined;
}

/** The share by which NTP may slew a healthy clock. */
const DRIFT_MAX = 0.0005;

/** Returns a priority for each machine, or none. */
function drawPriorities({ seed, hosts, priorities }: FailoverNemesisParts): readonly number[] {
  const prng = new Prng(seed ^ 0x2c1b3c6d);
  const isDrawn = prng.chance(1 / 3);
  return (priorities ?? isDrawn) ? hosts.map(() => prng.pick([0, 0, 1, 1, 2, 3])) : [];
}

export class FailoverNemesis {
  readonly #parts: FailoverNemesisParts;
  readonly #prng: Prng;
  readonly #rollbackChance: number;
  readonly #crashChance: number;
  readonly #priorities: readonly number[];
  readonly #deadlines: DeadlineCheck;
  #active = true;

  constructor(parts: FailoverNemesisParts) {
    this.#parts = parts;
    this.#prng = new Prng(parts.seed ^ 0x5bd1e995);
    this.#rollbackChance = this.#prng.pick([0, 0, 0, 0.3]);
    this.#crashChance = this.#prng.pick([0, 0, 0.1, 0.3]);
    this.#priorities = drawPriorities(parts);
    if (this.#priorities.length > 0) parts.counts.runsWithPriorities++;
    this.#deadlines = new DeadlineCheck(parts.hosts, parts.fail);
    const drifts = new Prng(parts.seed ^ 0x27d4eb2f);
    for (const host of parts.hosts) {
      host.clock.setDrift(1 + drifts.pick([-DRIFT_MAX, 0, DRIFT_MAX]));
      this.#drawOverrides(host);
      host.onOpened = (opened) => this.#noteOpened(host, opened);
    }
  }

  start(): void {
    if (this.#parts.hosts.length === 1) return;
    const prng = this.#prng;
    this.#repeat(prng.pick([0, 1000, 5000]), (leader) => this.#reportFalsely(leader));
    this.#repeat(prng.pick([0, 0, 1000, 5000]), () => this.#reset());
    this.#repeat(prng.pick([0, 0, 0, 10_000]), (leader) => this.#starve(leader));
  }

  stop(): void {
    this.#active = false;
  }

  #repeat(meanMs: number, fault: (leader: SimHost) => void): void {
    if (meanMs === 0) return;
    const { queue, hosts } = this.#parts;
    queue.after(-Math.log(1 - this.#prng.float()) * meanMs, 'fault', () => {
      if (!this.#active) return;
      const leader = hosts.find((host) => host.isLeader);
      if (leader !== undefined) fault(leader);
      this.#repeat(meanMs, fault);
    });
  }

  #drawOverrides(host: SimHost): void {
    host.overrides = {
      waitsForTimeouts: this.#prng.chance(this.#rollbackChance),
      leaderPriority: this.#priorities[host.address],
    };
  }

  #noteOpened(host: SimHost, opened: MemberProcess): void {
    const { counts, fail } = this.#parts;
    if (host.overrides.waitsForTimeouts === true) counts.rollbacks++;
    this.#drawOverrides(host);
    new ProposalCheck(host.name, opened, fail, () => {
      counts.repeatedProposals++;
      this.#maybeCrash(host, 1 / 4);
    });
    this.#deadlines.follow(host, opened);
    if (this.#priorities.length > 0) this.#countHandovers(opened);
    if (this.#parts.seed % 3 !== 0) this.#allowAnnouncements(opened);
    if (this.#crashChance > 0) opened.node.wrap({ after: (event) => this.#noteStep(host, event) });
  }

  /** Faults make a leader stop its announcements. Safety must not depend on that, so this one goes on. */
  #allowAnnouncements({ node }: MemberProcess): void {
    node.wrap({
      after: ({ kind }) => {
        if (kind !== 'tick' || node.role !== 'leader') return;
        node.step({ kind: 'allow-announcements', followers: node.status().confState.voters });
      },
    });
  }

  #countHandovers({ node, member }: MemberProcess): void {
    let counted = 0;
    node.wrap({
      after: ({ kind }) => {
        if (kind !== 'transfer-leader') return;
        const started = member.counters.handovers.get('priority') ?? 0;
        this.#parts.counts.priorityHandovers += started - counted;
        counted = started;
      },
    });
  }

  #noteStep(host: SimHost, event: RaftEvent): void {
    if (event.kind === 'campaign' || event.kind === 'forget-leader' || event.kind === 'transfer-leader')
      this.#maybeCrash(host, 1);
    else if (event.kind === 'receive' && event.message.kind === 'propose')
      this.#maybeCrash(host, PROPOSAL_CRASH_SHARE);
  }

  /** The member itself crashes, or the one that leads by then. */
  #maybeCrash(host: SimHost, share: number): void {
    const { queue, hosts, counts } = this.#parts;
    const prng = this.#prng;
    if (!this.#active || hosts.length === 1 || !prng.chance(share * this.#crashChance)) return;
    queue.after(prng.float() * STEP_CRASH_MS_MAX, 'fault', () => {
      if (!this.#active) return;
      counts.stepCrashes++;
      const victim = prng.chance(0.5) ? host : (hosts.find((each) => each.isLeader) ?? host);
      victim.die(prng.chance(0.7) ? 'kill' : 'power-failure');
    });
  }

  /** Some followers, or all, are told that the leader refuses connections while it keeps running. */
  #reportFalsely(leader: SimHost): void {
    const { hosts, web, counts } = this.#parts;
    const { memberId } = leader;
    const chance = this.#prng.pick([0.5, 1]);
    if (memberId === undefined) return;
    counts.falseReports++;
    for (const host of hosts) {
      if (host === leader || !this.#prng.chance(chance)) continue;
      host.later(0, 'refused', () =>
        web.processAt(host.address)?.failover?.refused(memberId, host.clock.now()),
      );
    }
  }

  #reset(): void {
    const { hosts, web, counts } = this.#parts;
    counts.resets++;
    web.reset(this.#prng.pick(hosts).address);
  }

  #starve(leader: SimHost): void {
    const { queue, counts } = this.#parts;
    const end = queue.now + this.#prng.float() * STARVATION_MS_MAX;
    counts.starvations++;
    starve(queue, leader, this.#prng.pick([100, 400]), () => this.#active && queue.now < end);
  }
}
