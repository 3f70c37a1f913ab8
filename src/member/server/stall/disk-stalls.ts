/** What a member knows about stalls of its own disks (docs/decisions/0023-a-stalled-disk.md). */
import type { MemoryPlan } from '../../../base/memory/index.js';
import type { Clock } from '../../../base/platform/index.js';
import type { RaftNode } from '../../../raft/index.js';
import type { LogWriter } from '../log/log-writer.js';
import type { StateMaintenance } from '../maintenance/state-maintenance.js';
import { STALL_ELECTIONS } from './limits.js';

export interface DiskStallsParts {
  readonly node: Pick<RaftNode, 'commitIndex' | 'stableIndex'>;
  readonly clock: Pick<Clock, 'now'>;
  readonly writer: Pick<LogWriter, 'stalledMs' | 'pendingBytes'>;
  readonly maintenance: Pick<StateMaintenance, 'stalledMs' | 'undurableBytes'>;
  readonly memory: { readonly plan: Pick<MemoryPlan, 'stallBytes'> };
}

export class DiskStalls {
  readonly #parts: DiskStallsParts;
  readonly #stallMs: number;
  /** The commit index at each tick that found the log without it, oldest first. */
  readonly #missing: { readonly index: number; readonly at: number }[] = [];

  constructor(electionMs: number, parts: DiskStallsParts) {
    this.#parts = parts;
    this.#stallMs = electionMs * STALL_ELECTIONS;
  }

  /** How long the current write to the log has taken so far, or 0 if there is none. */
  get logMs(): number {
    return this.#parts.writer.stalledMs(this.#parts.clock.now());
  }

  /** How long the backend has been committing without progress, or 0 if it is idle. */
  get backendMs(): number {
    return this.#parts.maintenance.stalledMs(this.#parts.clock.now());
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
