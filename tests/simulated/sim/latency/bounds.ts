/**
 * How long a request may take in a healthy cluster. A simulated member needs no CPU time, so only disks, links and timers count, and
 * the bounds do not depend on the load.
 *
 * R is the longest round trip, and L the longest sync of the leader. F is that of the slowest log that the request needs: the leader's,
 * and those of the quickest followers that complete a majority. The client's member does not wait for its own log, even if that hangs.
 * A batch that a log has accepted is durable after two syncs, because the log may first be writing a snapshot marker or an empty frame.
 *
 * | Step of a write                                                          | At most |
 * | ------------------------------------------------------------------------ | ------- |
 * | A follower forwards it.                                                  | R / 2   |
 * | The leader collects it while the previous batch is stored.               | 2 L     |
 * | The leader holds it for its backend or a compaction.                     | H       |
 * | The entry reaches the followers.                                         | R / 2   |
 * | Each log stores its previous batch, and then the entry.                  | 3 F     |
 * | The acknowledgement reaches the leader, and the commit index the member. | R       |
 *
 * So a write takes W = 2 L + 3 F + 2 R, plus H. H is 0 unless the run provokes a hold:
 *
 * - A hold for the backlog lasts until the entries on their way are applied (W), the commits in progress have ended, and one more commit
 *   has stored the rest.
 * - A hold for a compaction has a fixed limit.
 *
 * A linearizable read waits for its member's read index request in progress, and then makes its own. Each is a round trip to the leader
 * and a round of heartbeats, 4 R in all. The entries up to that index are on their way, so its member has applied them 3 F later.
 *
 * A renewal waits briefly for its batch, may have to open a connection to the leader (R), and is forwarded (R). The leader confirms it like
 * a read of its own (2 R + 3 L). It logs the first renewal of a lease, which adds a write. A follower gives up on a forwarded
 * renewal that a stall has held up, and repeats it at its next tick.
 *
 * The leader notices an expired lease at its next tick, and revokes it with a write.
 */
import { BATCH_PAUSE_MS } from '../../../../src/member/peer/limits.ts';
import { COMPACTION_HOLD_MS_MAX } from '../../../../src/member/server/limits.ts';
import { ELECTION_MS, HEARTBEAT_MS, type Plan } from './plan.ts';

export interface Bounds {
  readonly write: number;
  readonly read: number;
  readonly renewal: number;
  /** From the end of the TTL until the member has removed the lease. */
  readonly expiry: number;
}

/** A call takes up to 0.2 ms to reach its member, a timer takes at least 1 ms, and a disk needs some time for the bytes. */
const SLACK_MS = 2;

export function boundsOf(plan: Plan): Bounds {
  const { syncsMs, roundTripMs, commitMs, stall } = plan;
  const followersMs = syncsMs.slice(1).sort((a, b) => a - b);
  // Beside a stalled member any other may be needed for a majority, and after a handover any may lead.
  const slowestMs = typeof stall?.of === 'number' ? Math.max(...syncsMs) : 0;
  const leaderMs = stall?.handsOver === true ? slowestMs : syncsMs[0]!;
  const neededMs = Math.max(leaderMs, slowestMs, followersMs[followersMs.length / 2 - 1]!);
  const unheldMs = 2 * leaderMs + 3 * neededMs + 2 * roundTripMs + SLACK_MS;
  const backlogMs = plan.hasBacklog ? unheldMs + 2 * commitMs : 0;
  const write = unheldMs + backlogMs + (plan.compacts ? COMPACTION_HOLD_MS_MAX : 0);
  return {
    write,
    read: 4 * roundTripMs + 3 * neededMs + SLACK_MS,
    renewal:
      BATCH_PAUSE_MS + 4 * roundTripMs + 3 * leaderMs + write + (stall === undefined ? 0 : HEARTBEAT_MS),
    expiry: HEARTBEAT_MS + write,
  };
}

/**
 * From the moment at which a stalled leader has used its budget until its successor serves. The leader waits for at most an election
 * timeout, and acts at its next tick. The successor is told to campaign, collects votes and commits its first entry. Each of those three steps takes at most
 * three syncs and two round trips.
 */
export function handoverMs({ syncsMs, roundTripMs }: Plan): number {
  return ELECTION_MS + HEARTBEAT_MS + 3 * (3 * Math.max(...syncsMs) + 2 * roundTripMs + SLACK_MS);
}
