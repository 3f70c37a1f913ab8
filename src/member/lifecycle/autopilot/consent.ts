/**
 * The proof that a member needs before it gives up its ID and its data: a confirmation from a member of its own cluster
 * incarnation that has just completed a linearizable read, and so speaks for a leader with a quorum.
 */
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import type { Identity } from '../../../store/state-machine/index.ts';
import { compareWithOutline, type LogPoint, type MemberIncarnation } from '../../server/index.ts';
import type { OwnReport } from '../start/member-report.ts';
import { hasHistory, lists, quorumOf, runningIn } from '../start/never-ran.ts';
import {
  type PeerPoller,
  type PeerResponses,
  type RunningResponse,
  responseOf,
  withoutForeign,
} from '../start/peer-poller.ts';
import { listedAmong } from './evidence.ts';
import type { Intention } from './intention.ts';
import type { MemberList } from './settings.ts';

/** What the member's data says about its cluster. */
export interface Standing {
  /** Undefined if all files that have it are damaged. */
  readonly identity: Identity | undefined;
  readonly incarnation: Pick<MemberIncarnation, 'id' | 'differsFrom'>;
  /** The members that it last knew. Undefined if its database cannot tell. */
  readonly members: readonly ClusterMember[] | undefined;
  /** True if it has not yet reached the entry that added it, and so holds only what the others have sent. */
  readonly isJoining: boolean;
  /** The last entry that it knows to be committed. */
  readonly committed: LogPoint | undefined;
}

export interface ConsentRequest {
  readonly poller: PeerPoller;
  readonly intention: Intention;
  readonly report: Pick<OwnReport, 'settings' | 'dialers'>;
  /** True if the cluster must confirm that it has removed the member, and not merely that it works without it. */
  readonly needsRemoval: boolean;
  /** True if the member would join again, which the cluster must want. */
  readonly isToRejoin?: boolean;
  /** Called if neither the member's own log nor a majority of the voters that it last knew confirms what the leader says. */
  onUnconfirmed?(): void;
}

export const NOT_DESIRED = 'the cluster has removed this member, and no running voter lists it';

/** Resolves with undefined if the member may give up its data, and otherwise with the reason why not. */
export async function lackOfConsent(
  standing: Standing,
  request: ConsentRequest,
): Promise<string | undefined> {
  const { identity, incarnation, members = [], committed } = standing;
  const { poller, intention, report, needsRemoval } = request;
  const urls = [...intention.urlsToAsk(report.dialers), ...members.flatMap(({ peerUrls }) => peerUrls)];
  const responses = withoutForeign(await poller.explore(urls), incarnation);
  const wanted = intention.expectedAmong(responses);
  const agrees = (response: RunningResponse): boolean =>
    !incarnation.differsFrom(response.report?.history?.id) &&
    !(needsRemoval && identity && lists(response, identity.memberId));
  const running =
    identity === undefined
      ? listedAmong(responses, wanted, report.settings.token).known
      : runningIn(responses, identity.clusterId);
  const view = await poller.current(running.filter(hasHistory).filter(agrees));
  if (view === undefined || !agrees(view))
    return 'no leader of the same cluster incarnation has confirmed with a quorum that the cluster works without this member';
  if (needsRemoval && isKeptByMajority(standing, responses)) {
    return 'a majority of the voters that this member last knew still lists it as a member';
  }
  if (identity !== undefined && view.report?.history?.splitOff.includes(identity.memberId.toString(16))) {
    return 'the other members follow a member that was started with --force-new-cluster, and may lack writes that this member has';
  }
  const isRemoved = identity !== undefined && !lists(view, identity.memberId);
  if (request.isToRejoin === true && isRemoved && !intention.isDesiredBy(view, responses)) return NOT_DESIRED;
  const isOwn = incarnation.id !== undefined && view.report?.history?.id === incarnation.id;
  const majority = standing.isJoining ? 'original' : agreeingMajority(standing, wanted, responses, view);
  // A successor has none of its predecessor's data, so it lets the member join, but proves nothing about the data
  // that is set aside.
  if (majority !== 'original' && members.some(({ id }) => id === identity?.memberId))
    request.onUnconfirmed?.();
  if (!isOwn && majority === 'none') {
    return 'the running cluster may be a separate cluster with the same cluster ID, and no majority of the voters that this member last knew has confirmed that it is the same one';
  }
  const outline = view.report?.outline;
  if (outline === undefined || committed === undefined || compareWithOutline(outline, committed) === 'holds')
    return undefined;
  return `the cluster lacks the entry ${committed.index} of term ${committed.term}, which this member has committed`;
}

/**
 * etcd does not begin a new incarnation on `--force-new-cluster`, so a member of this member's own
 * incarnation may still have split off.
 */
function isKeptByMajority({ identity, members = [] }: Standing, responses: PeerResponses): boolean {
  if (identity === undefined) return false;
  const voters = members.filter(({ isLearner }) => !isLearner);
  const keeping = voters.filter((voter) => {
    const response = responseOf(responses, identity.clusterId, voter);
    return voter.id === identity.memberId || (response !== undefined && lists(response, identity.memberId));
  });
  return keeping.length >= quorumOf(voters.length);
}

function agreeingMajority(
  { members }: Standing,
  wanted: MemberList,
  responses: PeerResponses,
  view: RunningResponse,
): 'original' | 'with-successors' | 'none' {
  const { clusterId } = view.cluster;
  const idsOf = ({ cluster }: RunningResponse): string => cluster.members.map(({ id }) => id).join();
  const voters = members?.filter(({ isLearner }) => !isLearner);
  const asked =
    voters ?? view.cluster.members.filter(({ name, isLearner }) => !isLearner && wanted.has(name));
  const agrees = (current: ClusterMember | undefined): boolean => {
    const response = current && responseOf(responses, clusterId, current);
    return response !== undefined && idsOf(response) === idsOf(view);
  };
  const originals = asked.filter(({ id }) => agrees(view.cluster.members.find((member) => member.id === id)));
  // A voter that has been replaced speaks through its successor. Successors alone could be a restored cluster.
  const replaced = asked.filter(({ id, name }) =>
    agrees(
      view.cluster.members.find((member) => member.id !== id && member.name === name && !member.isLearner),
    ),
  );
  const count = originals.length === 0 ? 0 : new Set([...originals, ...replaced]).size;
  const quorum = quorumOf(voters?.length ?? wanted.size);
  if (originals.length >= quorum) return 'original';
  return count >= quorum ? 'with-successors' : 'none';
}
