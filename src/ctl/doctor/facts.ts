/** The facts about a cluster. The checks are functions of them. */
import type { StatusResponse } from '../../wire/index.js';
import type { Metrics } from '../metrics/metrics.js';

export interface Facts {
  readonly nowMs: number;
  /** In the order of `--endpoints`. */
  readonly endpoints: readonly EndpointFacts[];
  /** As the cluster lists them. */
  readonly members: readonly MemberFacts[];
  /** Undefined if no member responded. */
  readonly isAuthEnabled: boolean | undefined;
  /** The files that this program was given. */
  readonly ownCertificates: readonly CertificateFacts[];
}

/** The result of probing one address. */
export interface EndpointFacts {
  readonly endpoint: string;
  /**
   * `closed`: nothing listens, or the address is unreachable. `refused`: something listens, but the
   * connection fails. `silent`: it accepts connections but does not respond. `denied`: it requires a login.
   */
  readonly state: 'answers' | 'closed' | 'refused' | 'silent' | 'denied';
  /** Why there is no status. */
  readonly problem: string;
  readonly certificate: CertificateFacts | undefined;
  readonly status: StatusResponse | undefined;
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
  /** The flags on its command line; undefined if it does not report them. */
  readonly flags: ReadonlyMap<string, string> | undefined;
  readonly hash: HashFacts | undefined;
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

/** The name, or for a member without one its id. */
export function nameOf(member: MemberFacts): string {
  return member.name === '' ? member.id.toString(16) : member.name;
}

export function votersOf({ members }: Facts): readonly MemberFacts[] {
  return members.filter((member) => !member.isLearner);
}

export function quorumOf(facts: Facts): number {
  return Math.floor(votersOf(facts).length / 2) + 1;
}

/** True if the member responds, or is unreachable from here but connected to other members. */
export function isAlive({ members }: Facts, { id, status, endpoints }: MemberFacts): boolean {
  if (status !== undefined) return true;
  const remote = { Remote: id.toString(16) };
  const isSeen = members.some(({ metrics }) => (metrics?.sum('etcd_network_active_peers', remote) ?? 0) > 0);
  return isSeen && endpoints.every(({ state }) => state === 'closed');
}

/** The member that most others take for the leader. */
export function leaderOf({ members }: Facts): MemberFacts | undefined {
  const named = members.map(({ status }) => status?.leader ?? 0n).filter((id) => id !== 0n);
  const votes = (id: bigint): number => named.filter((each) => each === id).length;
  const [first] = [...new Set(named)].sort((a, b) => votes(b) - votes(a));
  return members.find(({ id }) => id === first);
}

/** Seconds since the member's process began. */
export function uptimeOf({ nowMs }: Facts, { metrics }: MemberFacts): number | undefined {
  const start = metrics?.sum('process_start_time_seconds');
  return start === undefined ? undefined : Math.max(1, nowMs / 1000 - start);
}
