/** What the responses of peers prove about who they are, and about who is silent. */
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import { isRunning, type PeerResponses, type RunningResponse, responseOf } from '../start/peer-poller.ts';
import type { MemberList } from './settings.ts';

export function nameOf({ cluster, report }: RunningResponse): string | undefined {
  const isResponder = ({ id, peerUrls }: ClusterMember): boolean =>
    report === undefined ? peerUrls.includes(cluster.peerUrl) : id.toString(16) === report.memberId;
  return report?.condition?.name ?? cluster.members.find(isResponder)?.name;
}

export interface Listed {
  /** The running members that have the name which the list gives to their address, and no other token. */
  readonly known: readonly RunningResponse[];
  /** A sentence for each of the others. */
  readonly strangers: readonly string[];
}

/** `token` is the hash of this member's, or undefined if any will do. */
export function listedAmong(responses: PeerResponses, wanted: MemberList, token: string | undefined): Listed {
  const known: RunningResponse[] = [];
  const strangers: string[] = [];
  for (const [name, urls] of wanted) {
    for (const response of urls.map((url) => responses.get(url)).filter(isRunning)) {
      const { peerUrl } = response.cluster;
      const theirs = nameOf(response);
      if (theirs !== name)
        strangers.push(
          `the member at ${peerUrl} is ${theirs ? `named ${theirs}` : 'unnamed'}, but this member's settings name it ${name}`,
        );
      else if (token !== undefined && (response.report?.token ?? token) !== token)
        strangers.push(`the member at ${peerUrl} has another --initial-cluster-token or cluster file`);
      else known.push(response);
    }
  }
  return { known, strangers };
}

/**
 * True unless the cluster is known to have lost touch with the member. The leader decides, because the asker may be the one that is
 * cut off. If the leader is etcd, the other members' views remain.
 */
export function mayBeHeard(
  responses: PeerResponses,
  { cluster, report }: RunningResponse,
  member: ClusterMember,
): boolean {
  const others = cluster.members.filter(({ id }) => id !== member.id);
  const views = others.flatMap((other) => responseOf(responses, cluster.clusterId, other) ?? []);
  if (views.some((view) => view.report?.hears?.includes(member.id.toString(16)))) return true;
  if (report?.leader === undefined) return false;
  const leader = others.find(({ id }) => id.toString(16) === report.leader);
  return leader === undefined || responseOf(responses, cluster.clusterId, leader) === undefined;
}

/** True if the member neither responds at its URLs nor is in touch with the cluster. */
export function isSilent(responses: PeerResponses, view: RunningResponse, member: ClusterMember): boolean {
  return (
    responseOf(responses, view.cluster.clusterId, member) === undefined &&
    !mayBeHeard(responses, view, member)
  );
}
