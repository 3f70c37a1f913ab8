/**
 * etcd and releases up to 0.3 show no history, so a member of the old cluster could undo a restore with its longer log at any
 * later time. It gives itself away: it has run in its own data, and never in the restored history. A restored member therefore
 * keeps out each member of the restore that has not published itself here, until it has asked that peer. The
 * old member at that address may have another ID, so IDs that no admitted member lists are not heard meanwhile either.
 */
import type { Member } from '../../server/index.js';
import { OLD_MEMBER_PAUSE_MS_MAX, WAIT_PAUSE_MS_MIN } from '../limits.js';
import type { CancellableWait } from '../start/cancellable-wait.js';
import { type PeerPoller, type RunningResponse, responseOf } from '../start/peer-poller.js';
import type { History } from './history.js';
import { hasPublished } from './restored-state.js';

export interface OldMembersParts {
  readonly member: Member;
  readonly history: History;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
}

/** A joiner lists nobody until it has its snapshot, which says nothing about any member. */
const listsAsPublished = ({ cluster }: RunningResponse, id: bigint): boolean =>
  cluster.members.length > 0 && hasPublished(cluster.members.find((each) => each.id === id));

/** A history speaks for itself, and a member without data has nothing with which to undo a restore. */
function isHarmless(response: RunningResponse, id: bigint): boolean {
  const { report, cluster } = response;
  if (report?.history !== undefined || report?.hasHistory === false) return true;
  return cluster.members.length > 0 && !listsAsPublished(response, id);
}

/** Must be called before the member starts. */
export function keepOutUnpublished({ member, history }: Pick<OldMembersParts, 'member' | 'history'>): void {
  for (const { id } of member.machine.cluster.list()) history.listed.add(id);
  // A member that was added since has an ID that the old cluster never knew.
  const restored = member.machine.cluster
    .list()
    .filter(({ id }) => history.restore?.members?.includes(id.toString(16)));
  for (const each of restored)
    if (each.id !== member.options.memberId && !hasPublished(each)) history.keptOut.add(each.id);
}

/** Resolves once no peer is kept out. */
export async function admitOwnMembers({ member, history, poller, waits }: OldMembersParts): Promise<void> {
  const { clusterId, memberId } = member.options;
  const { keptOut } = history;
  for (let ms = WAIT_PAUSE_MS_MIN; keptOut.size > 0; ms = Math.min(1.2 * ms, OLD_MEMBER_PAUSE_MS_MAX)) {
    const others = member.machine.cluster.list().filter(({ id }) => id !== memberId);
    const responses = await poller.ask(others.flatMap(({ peerUrls }) => peerUrls));
    const responseBy = new Map(others.map((other) => [other.id, responseOf(responses, clusterId, other)]));
    // This member may lag behind a publication, and the peer may even lead.
    const witnesses = [...responseBy].flatMap(([id, response]) =>
      response === undefined || keptOut.has(id) || history.differsFrom(response.report?.history?.id)
        ? []
        : [response],
    );
    for (const { id } of [...others, ...witnesses.flatMap(({ cluster }) => cluster.members)])
      history.listed.add(id);
    for (const id of keptOut) {
      const response = responseBy.get(id);
      const isKnown =
        hasPublished(member.machine.cluster.get(id)) || witnesses.some((each) => listsAsPublished(each, id));
      if (isKnown || (response && isHarmless(response, id))) keptOut.delete(id);
      else if (response !== undefined) {
        // Without a leader this member may have missed the peer's publication.
        const finding = member.hasLeader
          ? 'has the data from before'
          : 'may have the data from before, which only another restored member can tell: start one first';
        history.noteConflict(
          'history',
          `this member has been restored, but the member at ${response.cluster.peerUrl} ${finding}`,
        );
      }
    }
    if (keptOut.size > 0) await waits.within(ms);
  }
}
