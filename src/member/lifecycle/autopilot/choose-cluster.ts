/** Decides which of the responding members belong to the cluster that a member without data is meant to join. */
import type { Conflicts } from '../incarnation/conflicts.ts';
import { quorumOf } from '../start/never-ran.ts';
import type { PeerResponse, PeerResponses } from '../start/peer-poller.ts';
import { listedAmong } from './evidence.ts';
import type { MemberList } from './settings.ts';

const nameOf = ({ cluster, report }: PeerResponse): string =>
  `cluster ${cluster?.clusterId.toString(16)}${report?.history === undefined ? '' : ` (incarnation ${report.history.id})`}`;

function mayBeSame(a: PeerResponse, b: PeerResponse): boolean {
  const [ours, theirs] = [a.report?.history?.id, b.report?.history?.id];
  return (
    a.cluster?.clusterId === b.cluster?.clusterId &&
    (ours === undefined || theirs === undefined || ours === theirs)
  );
}

/** Returns the responses of that cluster, or the reason to wait. A stray member does not outweigh a majority of the list. */
export function chooseCluster(
  responses: PeerResponses,
  wanted: MemberList,
  token: string | undefined,
  conflicts: Conflicts,
): PeerResponses | string {
  const { known, strangers } = listedAmong(responses, wanted, token);
  for (const text of strangers) conflicts.note('cluster', text);
  if (known.length === 0)
    return `none of the running members matches this member's settings: ${strangers.join('; ')}`;
  const [first] = known.filter(({ report }) => report?.history !== undefined);
  const isOne = known.every((response) => mayBeSame(response, first ?? known[0]!));
  const majority = known.find(
    (response) => known.filter((other) => nameOf(other) === nameOf(response)).length >= quorumOf(wanted.size),
  );
  const chosen = isOne ? (first ?? known[0]!) : majority;
  if (chosen === undefined) {
    const each = known.map((response) => `${response.cluster.peerUrl} to ${nameOf(response)}`).join(', ');
    return `the peers belong to different clusters: ${each}; decide which cluster has the correct data, and stop the members of the others`;
  }
  return new Map(
    [...responses].filter(([, response]) => response.cluster === undefined || mayBeSame(response, chosen)),
  );
}
