/** Remembers the followers that have been away, until they have caught up or the leader stops waiting for them. */

import { FOLLOWER_ABSENCE_MS_MAX } from '../limits.ts';

/** What a leader knows of a follower's log. */
export interface FollowerPosition {
  readonly id: bigint;
  /** The index up to which it has the log, counting a snapshot in transit. */
  readonly has: number;
  /** The index that it has acknowledged to this leader. `has` is only a guess for one that has not responded yet. */
  readonly match: number;
  readonly isReachable: boolean;
}

export class Absences {
  /** Each follower's position, and since when it has not moved. */
  #known = new Map<bigint, { readonly has: number; readonly since: number }>();

  /** Takes the followers that lack old entries, and returns the positions of those to wait for. */
  update(lagging: readonly FollowerPosition[], now: number): number[] {
    const before = this.#known;
    this.#known = new Map();
    const awaited: number[] = [];
    for (const { id, has, isReachable } of lagging) {
      const last = before.get(id);
      if (isReachable && last === undefined) continue;
      const since = last?.has === has ? last.since : now;
      this.#known.set(id, { has, since });
      if (now - since < FOLLOWER_ABSENCE_MS_MAX) awaited.push(has);
    }
    return awaited;
  }
}
