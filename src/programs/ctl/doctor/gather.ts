/** Asks the endpoints and every member for what the checks need. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  addressKey,
  type EndpointFacts,
  type Facts,
  type HashFacts,
  type MemberFacts,
  muteEndpointOf,
  reportedFacts,
} from '../../../admin/doctor/index.ts';
import type { MemberListResponse, StatusResponse } from '../../../rpc/wire/index.ts';
import type { Probe } from './probe.ts';

/** The time between two readings of the counters of a member that does not report its recent disk latency. */
const SECOND_READING_MS = 2000;

export interface GatherOptions {
  readonly endpoints: readonly string[];
  /** Whether to compare the members' data, which makes each of them read all of it. */
  readonly hashes: boolean;
  /** Whether to time a read through each member, and the disks of etcd members, which takes two seconds. */
  readonly timings?: boolean;
}

/** The member list, the state of each, and last the facts that must be of one moment for all. */
export async function gather(probe: Probe, { endpoints, hashes, timings }: GatherOptions): Promise<Facts> {
  const given = await Promise.all(endpoints.map((endpoint) => probe.look(endpoint)));
  const answering = given.filter(({ status }) => status !== undefined);
  const clusterId = answering[0]?.status?.header?.clusterId;
  const own = answering.filter(({ status }) => status?.header?.clusterId === clusterId);
  const views = own.length === 0 ? undefined : await probe.views(own[0]!.endpoint);
  // A learner does not serve etcd's member list.
  const voters = own.filter(({ status }) => !status?.isLearner);
  const listed =
    views?.map(({ member }) => member!) ??
    (voters.length === 0 ? [] : (await firstList(probe, voters)).members);
  const inOrder = [...listed].sort((a, b) => (a.name < b.name ? -1 : 1));
  const found = await Promise.all(
    inOrder.map(async (member) => {
      const view = views?.find((each) => each.member?.id === member.id);
      return { ...(await lookFor(probe, member, given)), ...reportedFacts(view?.report, view?.condition) };
    }),
  );
  const leaderIndex = Math.max(0, ...found.map(({ status }) => status?.raftIndex ?? 0));
  const revision = Math.min(...found.flatMap(({ status }) => status?.header?.revision ?? []));
  const members = await Promise.all(
    found.map(async (member): Promise<MemberFacts> => {
      const at = member.endpoints.find(({ status }) => status === member.status)?.endpoint;
      if (member.status === undefined || at === undefined)
        return { ...member, ...UNKNOWN, metrics: muteEndpointOf(member)?.metrics };
      const mayRead = !member.status.isLearner && member.status.leader !== 0n;
      const [later, page, hashed, read] = await Promise.all([
        probe.status(at),
        timings === true ? pagesTwice(probe, at) : probe.pages(at),
        hashes ? probe.hash(at, revision) : { hash: undefined },
        timings === true && mayRead ? probe.read(at) : undefined,
      ]);
      return { ...member, ...page, lag: lagOf(leaderIndex, later), ...hashed, read };
    }),
  );
  const hasLeader = members.some(({ status }) => status !== undefined && status.leader !== 0n);
  return {
    nowMs: Date.now(),
    endpoints: given,
    members,
    isAuthEnabled: hasLeader ? await probe.isAuthEnabled() : undefined,
    ownCertificates: probe.ownCertificates(),
  };
}

type Found = Omit<MemberFacts, keyof typeof UNKNOWN>;

const UNKNOWN = {
  lag: undefined,
  clockAheadMs: undefined,
  metrics: undefined,
  flags: undefined,
  hash: undefined as HashFacts | undefined,
};

async function pagesTwice(probe: Probe, endpoint: string) {
  const pages = await probe.pages(endpoint);
  const { metrics } = pages;
  if (metrics === undefined || metrics.sum('quoin_disk_wal_fsync_recent_seconds') !== undefined) return pages;
  await sleep(SECOND_READING_MS);
  return { ...pages, earlierMetrics: metrics, metrics: (await probe.metrics(endpoint)) ?? metrics };
}

/** A member may know less than another, or refuse the request. */
async function firstList(probe: Probe, answering: readonly EndpointFacts[]): Promise<MemberListResponse> {
  let failure: unknown;
  for (const { endpoint } of answering) {
    try {
      return await probe.members(endpoint);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

async function lookFor(
  probe: Probe,
  { id, name, isLearner, peerUrls, clientUrls }: MemberListResponse['members'][number],
  given: readonly EndpointFacts[],
): Promise<Found> {
  const responds = ({ status }: EndpointFacts): boolean => status?.header?.memberId === id;
  const addresses = new Set(clientUrls.map(addressKey));
  const known = given.filter((each) => responds(each) || addresses.has(addressKey(each.endpoint)));
  const asked = new Set(known.map(({ endpoint }) => addressKey(endpoint)));
  const others = probe.askable(clientUrls).filter((url) => !asked.has(addressKey(url)));
  const endpoints = [...known, ...(await Promise.all(others.map((url) => probe.look(url))))];
  const status = endpoints.find(responds)?.status;
  return { id, name, isLearner, peerUrls, clientUrls, endpoints, status };
}

/** Counts the entries that were committed at the first request and still unapplied at the second. */
function lagOf(leaderIndex: number, later: StatusResponse | undefined): number | undefined {
  return later === undefined ? undefined : Math.max(0, leaderIndex - later.raftAppliedIndex);
}
