/** What the loss or the removal of a member does to the majority. This is arithmetic on the current facts. */
import type { MemberRow, Overview } from '../../../src/admin/console/protocol.ts';

type Counts = Pick<Overview, 'voters' | 'storingVoters'>;

export interface Outcome {
  readonly alive: number;
  readonly voters: number;
  readonly quorum: number;
  /** The further failures that the cluster would survive; negative if it stops. */
  readonly spare: number;
}

function outcome(alive: number, voters: number): Outcome {
  const quorum = Math.floor(voters / 2) + 1;
  return { alive, voters, quorum, spare: alive - quorum };
}

export function isUp({ state }: Pick<MemberRow, 'state'>): boolean {
  return !['down', 'refused', 'unstarted', 'waiting', 'repairing'].includes(state);
}

export function ifStopped({ voters }: Counts, member: Pick<MemberRow, 'votersWithout'>): Outcome {
  return outcome(member.votersWithout, voters);
}

export function ifRemoved(
  { voters }: Counts,
  member: Pick<MemberRow, 'votersWithout' | 'isLearner'>,
): Outcome {
  return outcome(member.votersWithout, voters - Number(!member.isLearner));
}

export function ifPromoted({ voters, storingVoters }: Counts): Outcome {
  return outcome(storingVoters + 1, voters + 1);
}
