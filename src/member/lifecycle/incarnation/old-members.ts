/**
 * etcd reports no cluster incarnation, so a member of the old cluster could undo a restore with
 * its longer log at any later time. It gives itself away: it has run in its own data, and never in the restored
 * cluster. A restored member therefore keeps out each member of the restore that has not published itself here, until
 * it has asked that peer. The old member at that address may have another ID, so IDs that no admitted member lists are
 * not heard meanwhile either.
 */
import type { Member } from '../../server/index.ts';
import { OLD_MEMBER_PAUSE_MS_MAX, WAIT_PAUSE_MS_MIN } from '../limits.ts';
import type { CancellableWait } from '../start/cancellable-wait.ts';
import { type PeerPoller, responseOf } from '../start/peer-poller.ts';
import { isHarmless } from './admission-rules.ts';
import type { Incarnation } from './incarnation.ts';
import { hasPublished } from './restored-state.ts';

export interface OldMembersParts {
  readonly member: Member;
  readonly incarnation: Incarnation;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
}

/** Must be called before the member starts. */
export function keepOutUnpublished({
  member,
  incarnation,
}: Pick<OldMembersParts, 'member' | 'incarnation'>): void {
  for (const { id } of member.machine.cluster.list()) incarnation.peers.note(id, { kind: 'listed' });
  // A member that was added since has an ID that the old cluster never knew.
  const restored = member.machine.cluster
    .list()
    .filter(({ id }) => incarnation.restore?.members?.includes(id.toString(16)));
  for (const each of restored)
    if (each.id !== member.options.memberId && !hasPublished(each))
      incarnation.peers.note(each.id, { kind: 'suspected' });
}

/** Resolves once no peer is kept out. */
export async function admitOwnMembers({
  member,
  incarnation,
  poller,
  waits,
}: OldMembersParts): Promise<void> {
  const { clusterId, memberId } = member.options;
  const { peers } = incarnation;
  for (
    let ms = WAIT_PAUSE_MS_MIN;
    peers.suspects.length > 0;
    ms = Math.min(1.2 * ms, OLD_MEMBER_PAUSE_MS_MAX)
  ) {
    const others = member.machine.cluster.list().filter(({ id }) => id !== memberId);
    const responses = await poller.ask(others.flatMap(({ peerUrls }) => peerUrls));
    const responseBy = new Map(others.map((other) => [other.id, responseOf(responses, clusterId, other)]));
    const witnesses = [...responseBy].flatMap(([id, response]) =>
      response === undefined ||
      peers.suspects.includes(id) ||
      incarnation.differsFrom(response.report?.history?.id)
        ? []
        : [response],
    );
    for (const { id } of [...others, ...witnesses.flatMap(({ cluster }) => cluster.members)])
      peers.note(id, { kind: 'listed' });
    for (const id of peers.suspects) {
      const response = responseBy.get(id);
      if (hasPublished(member.machine.cluster.get(id)) || isHarmless(id, response, witnesses))
        peers.note(id, { kind: 'cleared' });
      else if (response !== undefined) {
        // Without a leader this member may have missed the peer's publication.
        const finding = member.hasLeader
          ? 'has the data from before the restore'
          : 'may have the data from before the restore. Only another restored member can tell, so start one first';
        incarnation.noteConflict(
          'history',
          `this member has been restored, but the member at ${response.cluster.peerUrl} ${finding}`,
        );
      }
    }
    if (peers.suspects.length > 0) await waits.within(ms);
  }
}
