/** Asks the other members about their backup, which they describe in the report on their peer port. */

import type { HttpClient } from '../../../base/platform/index.ts';
import type { UploadReport } from '../../../member/backup/index.ts';
import { askPeer } from '../../../member/lifecycle/index.ts';
import type { Member } from '../../../member/server/index.ts';

export interface PeerReport {
  readonly timeline?: string | undefined;
  readonly upload?: UploadReport | undefined;
}

async function ask(member: Member, http: HttpClient, id: bigint): Promise<PeerReport | undefined> {
  return (await askPeer(member, http, id))?.backup as PeerReport | undefined;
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
