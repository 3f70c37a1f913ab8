/** Asks the other members about their backup, which they describe in the report on their peer port. */

import type { HttpClient } from '../../../base/platform/index.js';
import type { UploadReport } from '../../../member/backup/index.js';
import { parseReport, REPORT_HEADER } from '../../../member/lifecycle/index.js';
import type { Member } from '../../../member/server/index.js';

/** A peer that takes longer is not waited for, because the member may have to take over. */
const ASK_MS = 1000;

export interface PeerReport {
  readonly timeline?: string | undefined;
  readonly upload?: UploadReport | undefined;
}

/** etcd members and those of release 0.3 have no report. */
async function ask(member: Member, http: HttpClient, id: bigint): Promise<PeerReport | undefined> {
  const urls = member.machine.cluster.get(id)?.peerUrls ?? [];
  const response = await Promise.any(urls.map((url) => http.get(`${url}/members`, ASK_MS))).catch(
    () => undefined,
  );
  const report = parseReport(response?.header(REPORT_HEADER));
  // A process that has taken over the address is not in touch with this member.
  const isPeer =
    report?.memberId === id.toString(16) && report.hears?.includes(member.options.memberId.toString(16));
  return isPeer === true ? (report!.backup as PeerReport | undefined) : undefined;
}

export async function askLeader(member: Member, http: HttpClient): Promise<UploadReport | undefined> {
  const upload: Partial<UploadReport> | undefined = (await ask(member, http, member.leader))?.upload;
  const numbers = [upload?.last?.index, upload?.last?.revision, upload?.listedIndex, upload?.base?.index];
  return numbers.every(Number.isSafeInteger) ? (upload as UploadReport) : undefined;
}

export async function askPeers(member: Member, http: HttpClient): Promise<string[]> {
  const others = member.machine.cluster.list().filter(({ id }) => id !== member.options.memberId);
  const reports = await Promise.all(others.map(({ id }) => ask(member, http, id)));
  return reports.flatMap((report) => report?.timeline ?? []);
}
