/** What a leader knows about the health of its followers in one term. */
import type { NodeId, ProgressStatus } from '../../../raft/index.ts';
import type { HealthNotice } from '../failover/failover-network.ts';
import type { DiskStalls } from '../stall/disk-stalls.ts';
import { DEFAULT_LEADER_PRIORITY, REPORT_VALID_MS } from './limits.ts';
import type { Obstacle } from './policy.ts';

export interface FollowerHealthOptions {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

/** The leader's own state, with which it compares that of a follower. */
export interface OwnFigures extends Pick<HealthNotice, 'connectedVoters'> {
  readonly stalls: Pick<DiskStalls, 'isMuchSlower'>;
}

interface Follower {
  heardAt: number;
  report: { readonly notice: HealthNotice; readonly at: number } | undefined;
  obstacle: Obstacle | undefined;
  /** When it last had an obstacle. */
  hinderedAt: number;
}

export class FollowerHealth {
  readonly term: number;
  readonly #options: FollowerHealthOptions;
  readonly #followers = new Map<NodeId, Follower>();
  /** The commit index at the last review. A follower that lacks it by the next one is behind. */
  #dueIndex: number;

  constructor(options: FollowerHealthOptions, term: number, lastIndex: number) {
    this.term = term;
    this.#options = options;
    this.#dueIndex = lastIndex;
  }

  noteHeard(id: NodeId, now: number): void {
    const follower = this.#followers.get(id);
    if (follower !== undefined) follower.heardAt = now;
  }

  noteReport(notice: HealthNotice, now: number): void {
    const follower = this.#followers.get(notice.from);
    if (follower === undefined) return;
    follower.report = { notice, at: now };
    // A handover may begin before the next review.
    if (notice.health !== 'healthy') follower.obstacle ??= notice.health;
  }

  isHeard(id: NodeId, now: number): boolean {
    const heardAt = this.#followers.get(id)?.heardAt;
    return heardAt !== undefined && now - heardAt < this.#options.electionMs / 2;
  }

  /** The most handovers for priority that a follower remembers. The leader may have restarted since. */
  reportedAttempts(now: number): number {
    return Math.max(
      0,
      ...[...this.#followers.values()].map((each) => this.#reportOf(each, now)?.attempts ?? 0),
    );
  }

  /** The verdict of the last review, unless the follower has fallen silent or reported a trouble since. */
  verdictOn(id: NodeId, now: number): { obstacle: Obstacle | undefined; healthyMs: number } {
    const follower = this.#followers.get(id);
    if (follower === undefined || !this.isHeard(id, now)) return { obstacle: 'unreachable', healthyMs: 0 };
    return { obstacle: follower.obstacle, healthyMs: now - follower.hinderedAt };
  }

  /** `priority` is undefined for a follower without streams that carry notices. */
  review(
    followers: readonly (ProgressStatus & { readonly priority: number | undefined })[],
    own: OwnFigures,
    commitIndex: number,
    now: number,
  ): void {
    for (const id of this.#followers.keys())
      if (!followers.some((each) => each.id === id)) this.#followers.delete(id);
    for (const { id, match, priority } of followers) {
      const follower = this.#followers.get(id) ?? this.#add(id, now);
      const report = this.#reportOf(follower, now);
      // A follower with the default priority owes reports only once it has sent one.
      const owesReport = priority !== DEFAULT_LEADER_PRIORITY || follower.report !== undefined;
      if (!this.isHeard(id, now) || priority === undefined || (owesReport && report === undefined))
        follower.obstacle = 'unreachable';
      else if (match < this.#dueIndex) follower.obstacle = 'behind';
      else follower.obstacle = report && obstacleIn(report, own);
      if (follower.obstacle !== undefined) follower.hinderedAt = now;
      // The next process may be of another release.
      if (priority === undefined) follower.report = undefined;
    }
    this.#dueIndex = commitIndex;
  }

  #add(id: NodeId, now: number): Follower {
    const follower = {
      heardAt: Number.NEGATIVE_INFINITY,
      report: undefined,
      obstacle: undefined,
      hinderedAt: now,
    };
    this.#followers.set(id, follower);
    return follower;
  }

  #reportOf({ report }: Follower, now: number): HealthNotice | undefined {
    const validMs = REPORT_VALID_MS + 2 * this.#options.heartbeatMs;
    return report !== undefined && now - report.at < validMs ? report.notice : undefined;
  }
}

function obstacleIn(
  { health, writeMs, connectedVoters }: HealthNotice,
  own: OwnFigures,
): Obstacle | undefined {
  if (health !== 'healthy') return health;
  // Even with a majority, it would leave a member without a leader that has one now.
  if (connectedVoters < own.connectedVoters) return 'few-peers';
  return own.stalls.isMuchSlower(writeMs) ? 'slow-disk' : undefined;
}
