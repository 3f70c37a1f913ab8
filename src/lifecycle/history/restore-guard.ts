/**
 * A restored member has no history until its cluster has elected a leader. A member of the old cluster has the same IDs and a longer
 * log, so it would win that election and append its entries to the restored state. Until there is a leader, a restored member
 * therefore listens only to peers for which its ID has never run. Nor does it listen to the founders of an empty cluster, whose first
 * entries have the same indexes and term as the restored state.
 */
import type { Member } from '../../server/index.js';
import { assert } from '../../stdx/index.js';
import { WAIT_PAUSE_MS_MAX, WAIT_PAUSE_MS_MIN } from '../limits.js';
import type { CancellableWait } from '../start/cancellable-wait.js';
import type { MemberReport } from '../start/member-report.js';
import { type PeerPoller, responseOf } from '../start/peer-poller.js';
import type { History } from './history.js';

export interface RestoreGuardParts {
  readonly member: Member;
  readonly history: History;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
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

/** True if the peer has applied entries, but did not begin with the state that this member was restored from. */
function beganOtherwise(member: Member, { outline, revision }: Partial<MemberReport> = {}): boolean {
  if (outline === undefined || revision === undefined || outline.applied === 0) return false;
  const hasEarlierEntries = outline.terms.some(({ index }) => index < member.machine.appliedIndex);
  return hasEarlierEntries || revision < member.machine.store.revision;
}

/** Resolves once the member has a leader. It must be called before the member starts. */
export async function guardRestored({ member, history, poller, waits }: RestoreGuardParts): Promise<void> {
  const { clusterId, memberId } = member.options;
  const others = member.machine.cluster.list().filter(({ id }) => id !== memberId);
  const vetted = new Map<bigint, string | undefined>();
  assert(!member.hasLeader, 'the guard begins before the member starts');
  history.vetted = vetted;
  for (let ms = WAIT_PAUSE_MS_MIN; !member.hasLeader; ms = Math.min(1.2 * ms, WAIT_PAUSE_MS_MAX)) {
    // Vetted peers are asked too, because one may come back with its old volume.
    const responses = await poller.ask(others.flatMap(({ peerUrls }) => peerUrls));
    for (const other of others) {
      const { cluster, report } = responseOf(responses, clusterId, other) ?? {};
      if (cluster === undefined || member.hasLeader) continue;
      const hasRun = cluster.members.find(({ id }) => id === memberId)?.clientUrls.length !== 0;
      if (!hasRun && !beganOtherwise(member, report)) {
        vetted.set(other.id, report?.instance);
        continue;
      }
      vetted.delete(other.id);
      // The first leader may fail to commit, and the other cluster's higher term would then prevail.
      if (report?.history !== undefined) history.noteForeign(report.history.id);
      const finding = hasRun ? 'has data in which it has run before' : 'did not begin with the same snapshot';
      history.noteConflict(
        'history',
        `this member has been restored, but the member at ${cluster.peerUrl} ${finding}`,
      );
    }
    await waits.within(ms);
  }
  history.vetted = undefined;
}
