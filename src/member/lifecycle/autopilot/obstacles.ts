/** The rules of a first start. A member waits while one returns an obstacle, and `quoin init` or `quoin join` prints it. */
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import { votersOf } from '../start/never-ran.ts';
import { type PeerResponses, type RunningResponse, responseAt } from '../start/peer-poller.ts';
import { isSilent } from './evidence.ts';
import { hasUrlIn, labelOf } from './settings.ts';

export type Asker = 'member' | 'command';

/** The number of timelines in the archive, or why it cannot be read. */
export type ArchiveEvidence = { readonly url: string } & (
  | { readonly timelines: number }
  | { readonly error: string }
);

/** A backup shows that the cluster is not new. */
export function obstacleToFounding(archive: ArchiveEvidence, asker: Asker): string | undefined {
  const { url } = archive;
  const start = 'no member has data, and this member creates no empty cluster, because';
  if ('error' in archive)
    return `${start} it cannot tell whether ${url} holds a backup: ${archive.error}. Correct that error, or start the members once without --backup-url`;
  if (archive.timelines === 0) return undefined;
  return asker === 'member'
    ? `${start} ${url} holds a backup. Mount the volumes, or start the members with --restore-from=${url}. To create an empty cluster, give them another --backup-url`
    : `${url} holds a backup, so this would be a second cluster. To add this host to the first, run "quoin join". To restore it, use --restore-from and --cluster-file. For a new cluster, choose another --backup-url`;
}

export interface JoinEvidence {
  readonly responses: PeerResponses;
  /** It includes all committed changes. */
  readonly view: RunningResponse;
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** True if the host takes the place of a member at its own address. */
  readonly isReplacing: boolean;
}

function takenName({ view, name, peerUrls }: JoinEvidence, asker: Asker): string | undefined {
  const namesake = view.cluster.members.find((each) => each.name === name && !hasUrlIn(each, peerUrls));
  const remedy =
    asker === 'member'
      ? 'Stop this member and repeat "quoin join", which chooses another'
      : 'Choose another with --name';
  return namesake && `the member at ${namesake.peerUrls.join()} has the name ${name}. ${remedy}`;
}

/** Decides for a cluster that has no list of desired members. */
export function obstacleToJoining(evidence: JoinEvidence, asker: Asker): string | undefined {
  const { responses, view, isReplacing } = evidence;
  // One more voter beside a dead one tolerates no further failure. A member that replaces itself adds none.
  const silent = isReplacing ? [] : votersOf(view).filter((voter) => isSilent(responses, view, voter));
  const hasOtherToken = (voter: ClusterMember): boolean => {
    const token = responseAt(responses, voter.peerUrls)?.report?.token;
    return token !== undefined && token !== view.report?.token;
  };
  const voter = silent.find(hasOtherToken) ?? silent[0];
  if (voter === undefined) return takenName(evidence, asker);
  const place = `the voter ${labelOf(voter)} at ${voter.peerUrls.join()}`;
  const removal = `remove it with "quoinctl --cluster-file FILE member remove ${voter.name || voter.id.toString(16)}"`;
  return hasOtherToken(voter)
    ? `${place} responds with another token, so a restore may have replaced this cluster. In that case, join with the cluster file of that host, and stop the old members. Otherwise ${removal}`
    : `${place} does not respond, and a cluster should not grow beside it. Start it, or ${removal}`;
}
