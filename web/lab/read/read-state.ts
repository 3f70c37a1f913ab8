/** How far the newest linearizable read is: its read index, its round of heartbeats, and its wait (thesis 6.4). */
import type { LabView } from '../../../src/simulation/lab/index.ts';

/** A read that was answered stays on the page for this much simulated time. */
const SHOWN_MS = 600;

export interface ReadState {
  /** The member that was asked, and its applied index. */
  readonly member: number;
  readonly applied: number;
  /** 0 until a leader has noted it. */
  readonly index: number;
  /** 0 if no round has begun. */
  readonly leader: number;
  /** The leader, and the members that have responded to its heartbeats. */
  readonly confirmed: readonly number[];
  readonly voters: readonly number[];
  /** A leader skips the round if it relies on a lease, or is the only voter. */
  readonly round: 'pending' | 'running' | 'done' | 'skipped';
  /** True once the member that was asked knows the read index. */
  readonly hasIndex: boolean;
}

export function readStateOf({ operations, members, timeMs }: LabView): ReadState | undefined {
  const read = operations.at(-1);
  if (read?.kind !== 'read') return undefined;
  const isShown =
    read.status === 'open' || (read.status === 'answered' && timeMs - read.respondedMs! < SHOWN_MS);
  if (!isShown) return undefined;
  const { via, roundLeader: leader, readIndex } = read;
  const voters = members[leader - 1]?.configuration.voters ?? [];
  const confirmed = read.copies.filter((id) => voters.includes(id));
  const hasIndex = readIndex > 0;
  const isDone = hasIndex || confirmed.length > voters.length / 2;
  const withoutRound = hasIndex ? 'skipped' : 'pending';
  return {
    member: via,
    applied: members[via - 1]!.applied,
    index: hasIndex ? readIndex : read.roundIndex,
    leader,
    confirmed,
    voters,
    round: leader === 0 ? withoutRound : isDone ? 'done' : 'running',
    hasIndex,
  };
}
