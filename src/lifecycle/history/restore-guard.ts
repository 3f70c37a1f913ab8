/**
 * A restored member has no history until its cluster has elected a leader. A member of the old cluster has the same IDs and a longer
 * log, so it would win that election and append its entries to the restored state. Until there is a leader, a restored member
 * therefore listens only to peers for which its ID has never run.
 */
import type { Member } from '../../server/index.js';
import { assert } from '../../stdx/index.js';
import { WAIT_PAUSE_MS_MAX, WAIT_PAUSE_MS_MIN } from '../limits.js';
import type { Patience } from '../start/patience.js';
import { answerOf, type PeerSurvey } from '../start/peer-survey.js';
import type { History } from './history.js';

export interface RestoreGuardParts {
  readonly member: Member;
  readonly history: History;
  readonly survey: PeerSurvey;
  readonly patience: Patience;
}

/** True if no leader has added to the restored log. */
export function isJustRestored(member: Member): boolean {
  const { applied, terms } = member.logOutline();
  // A founder that has compacted its first entries has the same log, but no keys.
  const hasKeys = member.machine.store.revision > 1;
  return (
    member.beginsRestored && hasKeys && terms[0]?.term === 1 && member.raftStatus().lastIndex === applied
  );
}

/** Resolves once the member has a leader. It must be called before the member starts. */
export async function guardRestored({ member, history, survey, patience }: RestoreGuardParts): Promise<void> {
  const { clusterId, memberId } = member.options;
  const others = member.machine.cluster.list().filter(({ id }) => id !== memberId);
  const vetted = new Set<bigint>();
  assert(!member.hasLeader, 'the guard begins before the member starts');
  history.vetted = vetted;
  for (let ms = WAIT_PAUSE_MS_MIN; !member.hasLeader; ms = Math.min(1.2 * ms, WAIT_PAUSE_MS_MAX)) {
    // Vetted peers are asked too, because one may come back with its old volume.
    const answers = await survey.ask(others.flatMap(({ peerUrls }) => peerUrls));
    for (const other of others) {
      const cluster = answerOf(answers, clusterId, other)?.cluster;
      if (cluster === undefined || member.hasLeader) continue;
      vetted.delete(other.id);
      if (cluster.members.find(({ id }) => id === memberId)?.clientUrls.length === 0) vetted.add(other.id);
      else
        history.noteConflict(
          'history',
          `this member has been restored, but the member at ${cluster.peerUrl} has data in which it has run before`,
        );
    }
    await patience.within(ms);
  }
  history.vetted = undefined;
}
