/** The state and counters of all members at one moment. */
import {
  type EndpointFacts,
  type Facts,
  isQuoin,
  type MemberFacts,
  muteEndpointOf,
  nameOf,
  type RecentSlowRequest,
  recentSlowRequests,
  respondingAt,
} from '../../../admin/doctor/index.ts';
import type { ClientLoad } from '../../../rpc/wire/index.ts';
import { type Observer, UNREAD } from '../observe/observer.ts';
import type { Probe } from '../observe/probe.ts';

export interface Sample extends Facts {
  readonly atMs: number;
  readonly members: readonly MemberSample[];
  readonly slowRequests?: readonly RecentSlowRequest[];
  /** Why the members cannot be listed; '' if they can. */
  readonly problem: string;
}

export interface MemberSample extends MemberFacts {
  readonly clients?: readonly ClientLoad[] | undefined;
}

export async function takeSample(probe: Probe, observer: Observer): Promise<Sample> {
  const { facts, refusal } = await observer.observe();
  const atMs = performance.now();
  const listed = facts.members.map(throughProxy);
  if (listed.length === 0 || [...listed, ...facts.endpoints].every(({ status }) => status === undefined)) {
    const problems = facts.endpoints.map(({ problem }) => problem || 'a learner does not list the members');
    const problem = refusal?.message ?? [...new Set(problems)].join('; ');
    return { ...facts, atMs, members: facts.endpoints.flatMap(byMetricsAlone), problem };
  }
  const members = await Promise.all(listed.map((member) => withCounters(probe, member)));
  return { ...facts, atMs, members, slowRequests: await slowRequestsOf(probe, members), problem: '' };
}

/** A gRPC proxy lists itself without an ID, and reports the status of a member behind it. */
function throughProxy(member: MemberFacts): MemberFacts {
  const status = member.id === 0n ? member.endpoints.find((each) => each.status)?.status : undefined;
  return status?.header === undefined ? member : { ...member, id: status.header.memberId, status };
}

async function withCounters(probe: Probe, member: MemberFacts): Promise<MemberSample> {
  const name = nameOf(member);
  if (member.status === undefined) return { ...member, name, metrics: muteEndpointOf(member)?.metrics };
  const metrics = await probe.metrics(respondingAt(member));
  // A call that etcd does not know would appear in its log and its counters.
  const clients = isQuoin({ metrics }) ? await probe.clients(respondingAt(member)) : undefined;
  return { ...member, name, metrics, clients };
}

/** Any Quoin member has the reports of all. */
async function slowRequestsOf(probe: Probe, members: readonly MemberFacts[]): Promise<RecentSlowRequest[]> {
  const quoin = members.find((member) => member.status !== undefined && isQuoin(member));
  const views = (quoin && (await probe.views(respondingAt(quoin)))) ?? [];
  return recentSlowRequests(
    views.map(({ member, report }) => ({ name: member?.name ?? '', slowRequests: report?.slowRequests })),
  );
}

/** A cluster without a leader cannot authenticate clients, but its metrics can be read without authentication. */
function byMetricsAlone(found: EndpointFacts): MemberFacts[] {
  const { endpoint, state, metrics } = found;
  const id = metrics?.samples('etcd_server_id')[0]?.labels['server_id'] ?? '';
  if (state !== 'leaderless' || !/^[0-9a-f]+$/.test(id)) return [];
  const member = { id: BigInt(`0x${id}`), name: endpoint, isLearner: false, peerUrls: [], clientUrls: [] };
  return [{ ...member, ...UNREAD, endpoints: [found], status: undefined, metrics }];
}
