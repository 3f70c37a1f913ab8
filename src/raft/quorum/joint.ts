/** Joint consensus (thesis 4.3): while two configurations are in force, whatever is decided needs both majorities. */
import type { VoteResult } from './majority.ts';
import { majorityIndex } from './majority.ts';

/** The highest index that is committed in both halves. Sorts its arguments. */
export function jointIndex(incoming: number[], outgoing: number[]): number {
  return Math.min(majorityIndex(incoming), majorityIndex(outgoing));
}

/** A vote is won only if both halves are won, and lost if either is lost. */
export function jointVote(incoming: VoteResult, outgoing: VoteResult): VoteResult {
  if (incoming === outgoing) return incoming;
  if (incoming === 'lost' || outgoing === 'lost') return 'lost';
  return 'pending';
}
