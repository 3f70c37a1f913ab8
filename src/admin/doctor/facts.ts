/** The facts about a cluster. The checks are functions of them. */
import type { FailureKind } from '../../base/platform/index.ts';
import type { MemberCondition, MemberReport, SlowRequest, StatusResponse } from '../../rpc/wire/index.ts';
import { Metrics } from './metrics/metrics.ts';

export interface Facts {
  readonly nowMs: number;
  /** In the order of `--endpoints`. Load balancers that the members advertise may follow. */
  readonly endpoints: readonly EndpointFacts[];
  /** As the cluster lists them. */
  readonly members: readonly MemberFacts[];
  /** Undefined if no member responded. */
  readonly isAuthEnabled: boolean | undefined;
  /** The files that this program was given. */
  readonly ownCertificates: readonly CertificateFacts[];
  /** Set if a member gathered the facts over its peer connections, and so has no second route to the others. */
  readonly seenFrom?: bigint | undefined;
}

/** The result of probing one address. */
export interface EndpointFacts {
  readonly endpoint: string;
  /**
   * `closed`: nothing listens, or the address is unreachable. `refused`: something listens, but the connection fails.
   * `silent`: no response came in time. `denied`: it requires authentication. `leaderless`: it requires authentication,
   * which is impossible without a leader. `not-serving`: its condition says that it starts, waits or repairs.
   */
  readonly state: 'answers' | 'closed' | 'refused' | 'silent' | 'denied' | 'leaderless' | 'not-serving';
  /** Why there is no status, for people. */
  readonly problem: string;
  /** The same for the checks, if it is known. `forbidden`: the credentials are valid, but lack a permission. */
  readonly failure?: FailureKind | 'forbidden' | undefined;
  readonly certificate: CertificateFacts | undefined;
  readonly status: StatusResponse | undefined;
  /** The round-trip time of the status request. */
  readonly answerMs?: number;
  /** Read only if the status has timed out or was turned away, because metrics need no authentication. */
  readonly metrics?: Metrics | undefined;
  /** What the process reports without authentication. */
  readonly condition?: MemberCondition | undefined;
}

export interface MemberFacts {
  readonly id: bigint;
  /** '' for one that was never started. */
  readonly name: string;
  readonly isLearner: boolean;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** The addresses at which it was looked for: those that were given, and those that it advertises. */
  readonly endpoints: readonly EndpointFacts[];
  /** From the first endpoint where it answers. */
  readonly status: StatusResponse | undefined;
  /** How many entries it has not applied that the leader had committed a moment before. */
  readonly lag: number | undefined;
  /** How far its clock is ahead of this machine's, to about a second. */
  readonly clockAheadMs: number | undefined;
  readonly metrics: Metrics | undefined;
  /** A reading from a few seconds before, for a member that does not report its recent disk latency. */
  readonly earlierMetrics?: Metrics | undefined;
  /** Its automatic actions, if it reports them. */
  readonly actions?: readonly { readonly action: string; readonly atMs: number; readonly message: string }[];
  readonly slowRequests?: readonly SlowRequest[] | undefined;
  /** Set if it responds to another member. While it is `starting`, it serves no clients. */
  readonly seenByPeer?: 'starting' | 'running';
  /** As the inspection service has it from the peer port. {@link conditionOf} also looks at its endpoints. */
  readonly condition?: MemberCondition | undefined;
  /** The flags on its command line; undefined if it does not report them. */
  readonly flags: ReadonlyMap<string, string> | undefined;
  /** The settings in its report. */
  readonly settings?: ReadonlyMap<string, string>;
  /** True if only a load balancer leads to it, so that all its facts are from its report. */
  readonly isRelayed?: boolean;
  /** A linearizable read through it, if one was tried. */
  readonly read?: ReadFacts | undefined;
  readonly hash: HashFacts | undefined;
  /** True if the user may not ask for the hash. */
  readonly isHashDenied?: boolean;
}

export interface ReadFacts {
  readonly ms: number;
  /** '' if it has succeeded. */
  readonly problem: string;
}

export interface HashFacts {
  readonly hash: number;
  /** Hashes are comparable only if both the revision and the compact revision are equal. */
  readonly revision: number;
  readonly compactRevision: number;
}

export interface CertificateFacts {
  /** An endpoint, or a file. */
  readonly source: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Release 0.10 reports no list, and only root gets one. But the status and the metrics have a part of it. */
export function reportedSettings({
  settings = [],
  status,
  metrics,
}: MemberReport): ReadonlyMap<string, string> {
  if (settings.length > 0)
    return new Map(settings.map((each) => each.split(/=(.*)/s, 2) as [string, string]));
  const samples = new Metrics(metrics).samples('quoin_setting_info');
  const found = new Map(samples.map(({ labels }) => [labels['flag']!, labels['value']!]));
  return status?.dbSizeQuota ? found.set('quota-backend-bytes', String(status.dbSizeQuota)) : found;
}

/** The facts that only the inspection service has. `relayed` is the condition of a member that gives no report. */
export function reportedFacts(
  report: MemberReport | undefined,
  relayed: MemberCondition | undefined,
): Pick<MemberFacts, 'actions' | 'slowRequests' | 'seenByPeer' | 'condition' | 'settings'> {
  if (report === undefined) return relayed === undefined ? {} : { condition: relayed };
  const actions = report.actions.map(({ action, reason, wallTimeMs }) => ({
    action,
    atMs: wallTimeMs,
    message: reason,
  }));
  const { slowRequests, serving, condition } = report;
  return {
    actions,
    slowRequests,
    seenByPeer: serving ? 'running' : 'starting',
    condition,
    settings: reportedSettings(report),
  };
}

/** Undefined for etcd, and for a member that is down. Another process may have taken its address. */
export function conditionOf(member: MemberFacts): MemberCondition | undefined {
  const candidates = [member.condition, ...member.endpoints.map(({ condition }) => condition)];
  return candidates.find(
    (each) =>
      each !== undefined &&
      (each.memberId === member.id.toString(16) ||
        (each.phase !== 'serving' && [each.name, ''].includes(member.name))),
  );
}

/** An endpoint that gives no status, although its condition shows that the member is there. */
export function muteEndpointOf({
  id,
  status,
  endpoints,
}: Pick<MemberFacts, 'id' | 'status' | 'endpoints'>): EndpointFacts | undefined {
  if (status !== undefined) return undefined;
  return endpoints.find(({ condition }) => condition?.memberId === id.toString(16));
}

/** Undefined unless the member is known to run without serving clients. */
export function idlePhaseOf(member: MemberFacts): 'starting' | 'waiting' | 'repairing' | undefined {
  const phase = member.status === undefined ? conditionOf(member)?.phase : undefined;
  if (phase === 'starting' || phase === 'waiting' || phase === 'repairing') return phase;
  return member.seenByPeer === 'starting' ? 'starting' : undefined;
}

/** The name, or for a member without one its id. */
export function nameOf(member: MemberFacts): string {
  return member.name === '' ? member.id.toString(16) : member.name;
}

export function votersOf({ members }: Facts): readonly MemberFacts[] {
  return members.filter((member) => !member.isLearner);
}

export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;

export function quorumOf(facts: Facts): number {
  return majorityOf(votersOf(facts).length);
}

/** The members whose status is known. */
export function responding({ members }: Facts): readonly MemberFacts[] {
  return members.filter(({ status }) => status !== undefined);
}

/** True if the member was not asked, because its client URLs do not use TLS, so credentials must not be sent to them. */
export function isSkipped({ clientUrls, endpoints, seenByPeer }: MemberFacts, { seenFrom }: Facts): boolean {
  return (
    seenFrom === undefined && clientUrls.length > 0 && endpoints.length === 0 && seenByPeer !== 'starting'
  );
}

export function isQuoin({ metrics }: Pick<MemberFacts, 'metrics'>): boolean {
  return metrics?.sum('nodejs_version_info') !== undefined;
}

/** Undefined for etcd, and if the metrics cannot be read. */
export function quoinReleaseOf({ metrics }: MemberFacts): string | undefined {
  return metrics?.samples('quoin_build_info')[0]?.labels['version'];
}

/** The program and its release. Undefined if the metrics cannot be read, because Quoin's status looks like etcd's. */
export function releaseOf(member: MemberFacts): string | undefined {
  const release = quoinReleaseOf(member);
  if (release !== undefined) return `Quoin ${release}`;
  const version = member.metrics?.samples('etcd_server_version')[0]?.labels['server_version'];
  return version && `etcd ${version}`;
}

/** The form in which a status lists an alarm. An alarm for no member in particular has no ID. */
const ALARM = /(?:memberID:(\d+)\s+)?alarm:(\w+)/;

/** The IDs of the members for which this alarm is raised. They may be former members, or 0. */
export function alarmed({ members }: Facts, kind: 'NOSPACE' | 'CORRUPT'): bigint[] {
  const matches = members.flatMap(({ status }) => status?.errors ?? []).map((text) => ALARM.exec(text));
  return [...new Set(matches.flatMap((match) => (match?.[2] === kind ? [BigInt(match[1] ?? 0)] : [])))];
}

/**
 * True if the member responds, or is unreachable from here but connected to other members. A hung member keeps its
 * connections for a while, so they prove nothing about a silent one. A member that waits or repairs votes only if it
 * gives its peers a report.
 */
export function isAlive({ members }: Facts, member: MemberFacts): boolean {
  const { id, status, endpoints, seenByPeer } = member;
  const phase = idlePhaseOf(member);
  if (phase !== undefined) return phase === 'starting' || seenByPeer === 'starting';
  if (
    status !== undefined ||
    seenByPeer !== undefined ||
    endpoints.some(({ state }) => state === 'leaderless')
  )
    return true;
  const remote = { Remote: id.toString(16) };
  const isSeen = members.some(({ metrics }) => (metrics?.sum('etcd_network_active_peers', remote) ?? 0) > 0);
  return isSeen && endpoints.every(({ state }) => state !== 'silent');
}

/** The member that most others take for the leader. */
export function leaderOf({ members }: Facts): MemberFacts | undefined {
  const named = members.map(({ status }) => status?.leader ?? 0n).filter((id) => id !== 0n);
  const votes = (id: bigint): number => named.filter((each) => each === id).length;
  const [first] = [...new Set(named)].sort((a, b) => votes(b) - votes(a));
  return members.find(({ id }) => id === first);
}

/** A member's leader priority, as it or a peer reports it. Undefined if none of them knows priorities. */
export function priorityOf({ members }: Facts, member: MemberFacts): number | undefined {
  const remote = { Remote: member.id.toString(16) };
  return [member, ...members]
    .map(({ metrics }) => metrics?.sum('quoin_leader_priority', remote))
    .find((priority) => priority !== undefined);
}

/** The same, but undefined while all priorities are equal, so that views can leave them out. */
export function shownPriorityOf(facts: Facts, member: MemberFacts): number | undefined {
  const known = facts.members.flatMap((each) => priorityOf(facts, each) ?? []);
  return new Set(known).size > 1 ? priorityOf(facts, member) : undefined;
}

/** Seconds since the member's process began. */
export function uptimeOf({ nowMs }: Facts, { metrics }: MemberFacts): number | undefined {
  const start = metrics?.sum('process_start_time_seconds');
  return start === undefined ? undefined : Math.max(1, nowMs / 1000 - start);
}

export function hasQuorum(facts: Facts): boolean {
  return votersOf(facts).filter((member) => isAlive(facts, member)).length >= quorumOf(facts);
}
