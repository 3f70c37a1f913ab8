/** Tells apart three reasons for a missing majority: it is down, it is out of reach, or it rejects the observer. */
import {
  type EndpointFacts,
  type Facts,
  hasQuorum,
  idlePhaseOf,
  isAlive,
  type MemberFacts,
  quorumOf,
  votersOf,
} from './facts.ts';
import { isLoopback } from './hosts.ts';

export interface Rejection {
  /** `permission`: the credentials are valid, but some versions of etcd report their status only to the root role. */
  readonly kind: 'login' | 'permission' | 'certificate';
  readonly problem: string;
}

export function rejectionAt({ state, problem, failure, certificate }: EndpointFacts): Rejection | undefined {
  if (state === 'denied') return { kind: failure === 'forbidden' ? 'permission' : 'login', problem };
  // A server that rejects a client certificate may close the connection without saying why.
  const isTls =
    state === 'refused' && (certificate !== undefined || failure === 'untrusted' || failure === 'tls');
  return isTls ? { kind: 'certificate', problem } : undefined;
}

export function rejectionBy({ endpoints, status }: MemberFacts): Rejection | undefined {
  return status === undefined ? endpoints.map(rejectionAt).find(Boolean) : undefined;
}

/** Defined if the state of the cluster is unknown because running members reject the observer. */
export function rejectionOf(facts: Facts): Rejection | undefined {
  if (hasQuorum(facts) || facts.endpoints.some(({ state }) => state === 'leaderless')) return undefined;
  const voters = votersOf(facts);
  const alive = voters.filter((member) => isAlive(facts, member));
  const rejections = voters.flatMap((member) => (alive.includes(member) ? [] : (rejectionBy(member) ?? [])));
  if (alive.length === 0) return rejections[0] ?? facts.endpoints.map(rejectionAt).find(Boolean);
  return alive.length + rejections.length >= quorumOf(facts) ? rejections[0] : undefined;
}

/** True if the host responded that nothing listens. Silence and routing errors say nothing about the process. */
export function isVacant({ state, failure }: EndpointFacts): boolean {
  return state === 'closed' && (failure === 'refused' || failure === 'no-socket');
}

export function isKnownDown({ seenFrom }: Facts, member: MemberFacts): boolean {
  const { name, endpoints, peerUrls } = member;
  if (name === '' || idlePhaseOf(member) !== undefined) return true;
  // A member learns the state of the others from their peer URLs.
  if (seenFrom !== undefined) return endpoints.length > 0 && endpoints.every(isVacant);
  // A loopback address is the observer's own host, or a tunnel, so it says nothing about a member on another host.
  const isLocal = peerUrls.every((url) => isLoopback(url) || url.startsWith('unix'));
  return endpoints.every(isVacant) && endpoints.some(({ endpoint }) => isLocal || !isLoopback(endpoint));
}

/** True if no majority responds, but one may still be serving out of the observer's reach. */
export function mayBeCutOff(facts: Facts): boolean {
  if (votersOf(facts).length === 0 || hasQuorum(facts)) return false;
  const notIdle = votersOf(facts).filter((member) => isAlive(facts, member) || !idlePhaseOf(member));
  if (notIdle.length < quorumOf(facts)) return false;
  // A member drops its leader within two election timeouts of losing the majority.
  if (facts.seenFrom === undefined && facts.members.some(({ status }) => status?.leader)) return true;
  const unknown = votersOf(facts).filter((member) => !isAlive(facts, member) && !isKnownDown(facts, member));
  return unknown.length >= quorumOf(facts);
}
