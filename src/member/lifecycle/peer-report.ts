import type { HttpClient } from '../../base/platform/index.ts';
import { areRevisionAges, type Member, REPORT_HEADER, type RevisionAge } from '../server/index.ts';
import { type MemberReport, parseReport } from './start/member-report.ts';

/** A peer that takes longer is not waited for, because the member may have to take over its backup. */
const ASK_MS = 1000;

/** Asks a peer of a running member for its report. etcd members have none. */
export async function askPeer(
  member: Member,
  http: HttpClient,
  id: bigint,
): Promise<MemberReport | undefined> {
  const urls = member.machine.cluster.get(id)?.peerUrls ?? [];
  const response = await Promise.any(urls.map((url) => http.get(`${url}/members`, ASK_MS))).catch(
    () => undefined,
  );
  const report = parseReport(response?.header(REPORT_HEADER));
  // A process that has taken over the address is not in touch with this member.
  const isPeer =
    report?.memberId === id.toString(16) && report.hears?.includes(member.options.memberId.toString(16));
  return isPeer === true ? report : undefined;
}

/** Returns the revision samples of all peers that respond and belong to this member's cluster incarnation. */
export async function askRevisionAges(member: Member, http: HttpClient): Promise<RevisionAge[]> {
  const { id, members, history } = member.describe();
  const others = members.filter((each) => each.id !== id);
  const reports = await Promise.all(others.map((each) => askPeer(member, http, each.id)));
  return reports.flatMap((report) =>
    report?.history?.id === history && areRevisionAges(report?.revisionAges) ? report.revisionAges : [],
  );
}
