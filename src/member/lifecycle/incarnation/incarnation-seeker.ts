/**
 * Finds the cluster incarnation for a member that runs without one: it has joined, or comes from etcd or an older
 * release. It takes that of a peer with the same leader. If no member has one and all understand it, the leader begins
 * one.
 */
import type { Member } from '../../server/index.ts';
import { INCARNATION_PAUSE_MS_MAX, INCARNATION_PAUSE_MS_MIN } from '../limits.ts';
import type { CancellableWait } from '../start/cancellable-wait.ts';
import type { MemberReport, OwnReport } from '../start/member-report.ts';
import { type PeerPoller, responseOf } from '../start/peer-poller.ts';
import type { Incarnation } from './incarnation.ts';

export interface IncarnationSeekerParts {
  readonly member: Member;
  readonly incarnation: Incarnation;
  readonly report: OwnReport;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
}

/** Resolves once the member knows its incarnation. The member must be ready, which shows that its log matches the leader's. */
export async function seekIncarnation(parts: IncarnationSeekerParts): Promise<void> {
  const { member, incarnation, report, waits } = parts;
  for (
    let ms = INCARNATION_PAUSE_MS_MIN;
    incarnation.id === undefined;
    ms = Math.min(2 * ms, INCARNATION_PAUSE_MS_MAX)
  ) {
    // A leader claims its turn before it asks the others, so of two that ask at once, at least one sees a claim.
    report.claimsHistory = member.isLeader;
    if (member.hasLeader) await askPeers(parts);
    report.claimsHistory = false;
    if (incarnation.id === undefined) await waits.within(ms);
  }
}

async function askPeers({
  member,
  incarnation,
  report,
  poller,
  waits,
}: IncarnationSeekerParts): Promise<void> {
  const { cluster, etcdPeers } = member.machine;
  const { clusterId, memberId } = member.options;
  const others = cluster.list().filter(({ id }) => id !== memberId);
  const asked = others.filter(({ id }) => !etcdPeers.has(id));
  const responses = await poller.ask(
    asked.flatMap(({ peerUrls }) => peerUrls),
    'fresh',
  );
  const reports = others.map((other) => responseOf(responses, clusterId, other)?.report);
  const sharesLog = (theirs: MemberReport | undefined): boolean =>
    theirs?.leader === member.leader.toString(16) && theirs.outline?.terms[0]?.term === member.term;
  const known = reports.find((theirs) => sharesLog(theirs) && theirs?.history !== undefined)?.history;
  if (incarnation.id !== undefined || incarnation.differsFrom(known?.id)) return;
  if (known !== undefined) return incarnation.adopt(known);
  // An initial member that is not serving yet may still reach the entry that gives it an incarnation.
  const hasNone = (theirs: MemberReport | undefined): boolean =>
    theirs?.condition?.phase === 'serving' && theirs.history === undefined && theirs.claimsHistory !== true;
  if (!report.claimsHistory || !reports.every(hasNone)) return;
  const isCurrent = await waits.succeeds(member.options.electionMs, (done) => member.storedBarrier(done));
  const isComplete = cluster
    .list()
    .every(({ id }) => id === memberId || others.some((other) => other.id === id));
  if (isCurrent && isComplete && incarnation.id === undefined) incarnation.begin();
}
