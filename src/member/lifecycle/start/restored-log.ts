/** How the log of a restored member begins. Each host restores alone, so this depends only on what was restored. */
import { EMPTY_CONF_STATE, NOBODY } from '../../../raft/index.ts';
import type { Member } from '../../../store/membership/index.ts';

/** No cluster holds this many elections. */
const TERM_STEP = 1_000_000_000;

/**
 * The Raft term of a cluster whose restore has raised the revision to `revision`. Patroni refuses a cluster that reports a lower term
 * than it has seen for the same cluster ID. The old cluster may itself have been restored after the snapshot was saved. The snapshot's
 * term cannot show that, so the term also follows the new revision, which the operator raises above all earlier ones.
 */
export function raisedTerm(revision: number, snapshotTerm = 0): number {
  return TERM_STEP + Math.max(revision, snapshotTerm);
}

/** The log begins after one entry for each initial member. Their term is always 1, by which members recognize a restored log. */
export function restoredLogStart(founders: readonly Member[], term = 1) {
  const index = founders.length;
  const confState = { ...EMPTY_CONF_STATE, voters: founders.map(({ id }) => id) };
  return { marker: { index, term: 1, confState }, hardState: { term, vote: NOBODY, commit: index } };
}
