/** Judges whether a member's disks are slow or stalled (docs/decisions/0023-a-stalled-disk.md). No other code compares their times. */
import type { MemoryPlan } from '../../../base/memory/index.ts';
import type { Clock } from '../../../base/platform/index.ts';
import type { RaftNode } from '../../../raft/index.ts';
import { requestTimeoutFor } from '../limits.ts';
import type { LogWriter } from '../log/log-writer.ts';
import type { StateMaintenance } from '../maintenance/state-maintenance.ts';
import type { MemberCounters } from '../member-counters.ts';
import {
  LAG_MS_MIN,
  OVERDUE_ELECTIONS,
  SLOW_FOLLOWER_FACTOR,
  SLOW_FOLLOWER_MS,
  SLOW_LOG_MS,
  STALL_ELECTIONS,
  STUCK_LOG_MS,
  VOTE_HEARTBEATS,
} from './limits.ts';

export interface DiskStallsOptions {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

export interface DiskStallsParts {
  readonly node: Pick<RaftNode, 'commitIndex' | 'stableIndex'>;
  readonly clock: Pick<Clock, 'now'>;
  readonly writer: Pick<LogWriter, 'stalledMs' | 'pendingBytes'>;
  readonly maintenance: Pick<StateMaintenance, 'stalledMs' | 'undurableBytes'>;
  readonly memory: { readonly plan: Pick<MemoryPlan, 'stallBytes'> };
  readonly counters: Pick<MemberCounters, 'logWriteSeconds'>;
}

export class DiskStalls {
  readonly #parts: DiskStallsParts;
  readonly #options: DiskStallsOptions;
  readonly #stallMs: number;
  /** The commit index at each tick that found the log without it, oldest first. */
  readonly #missing: { readonly index: number; readonly at: number }[] = [];

  constructor(options: DiskStallsOptions, parts: DiskStallsParts) {
    this.#options = options;
    this.#parts = parts;
    this.#stallMs = options.electionMs * STALL_ELECTIONS;
  }

  /** How long the current write to the log has taken so far, or 0 if there is none. */
  get logMs(): number {
    return this.#parts.writer.stalledMs(this.#parts.clock.now());
  }

  /** How long the backend has been committing or loading without progress, or 0 if it is idle. */
  get backendMs(): number {
    return this.#parts.maintenance.stalledMs(this.#parts.clock.now());
  }

  /** True if another member's write that has taken so long counts as stalled. */
  isStalledAfter(ms: number): boolean {
    return ms >= this.#stallMs;
  }

  get isLogStalled(): boolean {
    return this.logMs >= this.#stallMs;
  }

  get isBackendStalled(): boolean {
    return this.backendMs >= this.#stallMs;
  }

  get isStalled(): boolean {
    return this.isLogStalled || this.isBackendStalled;
  }

  /** How long a committed entry has been missing from the log, to the nearest tick, or 0 if none is. */
  get logLagMs(): number {
    const { node, clock } = this.#parts;
    const oldest = this.#missing.find(({ index }) => index > node.stableIndex);
    return oldest === undefined ? 0 : clock.now() - oldest.at;
  }

  /** How long a write to the log takes at present. */
  get logWriteMs(): number {
    return Math.round(Math.max(this.#recentLogMs, this.logMs));
  }

  get #recentLogMs(): number {
    return 1000 * this.#parts.counters.logWriteSeconds.recentSeconds;
  }

  /** True if a follower whose writes take this long would be a worse leader than this member. */
  isMuchSlower(followerWriteMs: number): boolean {
    return followerWriteMs > Math.max(SLOW_FOLLOWER_MS, SLOW_FOLLOWER_FACTOR * this.logWriteMs);
  }

  /** True if the other members have overtaken either disk. */
  get isLagging(): boolean {
    return this.logLagMs >= LAG_MS_MIN || this.isBackendStalled;
  }

  get canSaveVote(): boolean {
    return this.logMs < VOTE_HEARTBEATS * this.#options.heartbeatMs;
  }

  /** Writes do not wait for a log that the other members have overtaken. */
  get holdsUpWrites(): boolean {
    return (this.logMs > STUCK_LOG_MS || this.#recentLogMs > SLOW_LOG_MS) && this.logLagMs === 0;
  }

  get isLogOverdue(): boolean {
    return this.logMs >= OVERDUE_ELECTIONS * this.#options.electionMs;
  }

  /** A write that ends within the request timeout only delays requests. One that takes longer makes them fail. */
  get isLogHung(): boolean {
    return this.logMs >= requestTimeoutFor(this.#options.electionMs);
  }

  /** True if the log has lacked a committed entry for the request timeout, so that the cluster has one replica less. */
  get isLogFarBehind(): boolean {
    return this.logLagMs >= requestTimeoutFor(this.#options.electionMs);
  }

  /** True if a follower has no memory left for further entries until its disk resumes. */
  get isBudgetUsed(): boolean {
    const { writer, maintenance, memory } = this.#parts;
    return (
      Math.max(writer.pendingBytes, maintenance.undurableBytes) > memory.plan.stallBytes && this.isStalled
    );
  }

  tick(now: number): void {
    const { commitIndex, stableIndex } = this.#parts.node;
    const missing = this.#missing;
    while (missing.length > 0 && missing[0]!.index <= stableIndex) missing.shift();
    if (commitIndex > (missing.at(-1)?.index ?? stableIndex)) missing.push({ index: commitIndex, at: now });
  }
}
