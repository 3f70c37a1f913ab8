/** Asks the endpoints and every member for what the checks need. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Facts,
  type MemberFacts,
  muteEndpointOf,
  reportedFacts,
  respondingAt,
} from '../../../admin/doctor/index.ts';
import type { StatusResponse } from '../../../rpc/wire/index.ts';
import { Observer } from '../observe/observer.ts';
import type { Probe } from '../observe/probe.ts';
import { withRelayedFacts } from './behind-balancer.ts';

/** The time between two readings of the counters of a member that does not report its recent disk latency. */
const SECOND_READING_MS = 2000;

export interface GatherOptions {
  readonly endpoints: readonly string[];
  /** Whether to compare the members' data, which makes each of them read all of it. */
  readonly hashes: boolean;
  /** Whether to time a read through each member, and the disks of etcd members, which takes two seconds. */
  readonly timings?: boolean;
}

/** Observes the cluster once, and adds the facts that must be of one moment for all members. */
export async function gather(probe: Probe, { endpoints, hashes, timings }: GatherOptions): Promise<Facts> {
  const observer = new Observer(probe, endpoints, { triesEveryUrl: true, readsViews: true });
  const { facts, views, refusal } = await observer.observe();
  if (refusal !== undefined) throw refusal;
  const found = withRelayedFacts(facts.members, views ?? []).map((member) => {
    const view = views?.find((each) => each.member?.id === member.id);
    return { ...member, ...reportedFacts(view?.report, view?.condition) };
  });
  const leaderIndex = Math.max(0, ...found.map(({ status }) => status?.raftIndex ?? 0));
  const revision = Math.min(...found.flatMap(({ status }) => status?.header?.revision ?? []));
  const members = await Promise.all(
    found.map(async (member): Promise<MemberFacts> => {
      if (member.isRelayed) return member;
      if (member.status === undefined) return { ...member, metrics: muteEndpointOf(member)?.metrics };
      const at = respondingAt(member);
      const mayRead = !member.status.isLearner && member.status.leader !== 0n;
      const [later, page, hashed, read] = await Promise.all([
        probe.status(at),
        timings === true ? pagesTwice(probe, at) : probe.pages(at),
        hashes ? probe.hash(at, revision) : { hash: undefined },
        timings === true && mayRead ? probe.read(at) : undefined,
      ]);
      return { ...member, ...page, lag: lagOf(leaderIndex, later?.status), ...hashed, read };
    }),
  );
  const hasLeader = members.some(({ status }) => status !== undefined && status.leader !== 0n);
  return {
    nowMs: Date.now(),
    endpoints: facts.endpoints,
    members,
    isAuthEnabled: hasLeader ? await probe.isAuthEnabled() : undefined,
    ownCertificates: probe.ownCertificates(),
  };
}

async function pagesTwice(probe: Probe, endpoint: string) {
  const pages = await probe.pages(endpoint);
  const { metrics } = pages;
  if (metrics === undefined || metrics.sum('quoin_disk_wal_fsync_recent_seconds') !== undefined) return pages;
  await sleep(SECOND_READING_MS);
  return { ...pages, earlierMetrics: metrics, metrics: (await probe.metrics(endpoint)) ?? metrics };
}

/** Counts the entries that were committed at the first request and still unapplied at the second. */
function lagOf(leaderIndex: number, later: StatusResponse | undefined): number | undefined {
  return later === undefined ? undefined : Math.max(0, leaderIndex - later.raftAppliedIndex);
}
