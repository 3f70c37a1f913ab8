/**
 * The writes that a serializable snapshot lacks, although this member's log has them. A follower may have acknowledged them, so
 * they matter if this member is the last one left (docs/decisions/0029-one-round-trip.md).
 */
import type { Member } from '../../../server/index.ts';
import { SNAPSHOT_MAJORITY_WAIT_MS } from '../limits.ts';

/**
 * Reports the number of writes after `fileIndex`, or 0 if the member has a majority. The cluster then keeps them, and a busy one
 * always has some.
 */
export function countWritesLeftOut(
  member: Pick<Member, 'clock' | 'readBarrier' | 'writesAfter'>,
  fileIndex: number,
  report: (writes: number) => void,
): void {
  let isReported = false;
  const conclude = (hasMajority: boolean): void => {
    if (isReported) return;
    isReported = true;
    deadline.cancel();
    report(hasMajority ? 0 : member.writesAfter(fileIndex));
  };
  const deadline = member.clock.setTimer(SNAPSHOT_MAJORITY_WAIT_MS, () => conclude(false));
  member.readBarrier((refusal) => conclude(refusal === undefined));
}
