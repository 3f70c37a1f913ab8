/**
 * Decides whether a member without data may use an id. If the id has run before, the others rely on its votes and
 * acknowledgements, and an empty member that votes under it can make the cluster lose acknowledged writes. Only the
 * peers can tell, and their silence proves nothing.
 */

import { includesUrl } from '../../../base/stdx/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import { BootstrapError } from './bootstrap-error.ts';
import type { CancellableWait } from './cancellable-wait.ts';
import {
  isRunning,
  type PeerPoller,
  type PeerResponse,
  type PeerResponses,
  type RunningResponse,
  responseAt,
  responseOf,
} from './peer-poller.ts';

export interface Identity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
}

/** Either the id has run, or it never has, or the member must wait for the given reason. */
export type Verdict = 'ran' | 'never-ran' | { readonly waitsFor: string };

export const quorumOf = (voters: number): number => Math.floor(voters / 2) + 1;

export const votersOf = ({ cluster }: RunningResponse): ClusterMember[] =>
  cluster.members.filter(({ isLearner }) => !isLearner);

export const lists = ({ cluster }: RunningResponse, id: bigint): boolean =>
  cluster.members.some((member) => member.id === id);

/** A member announces its client URLs when it runs for the first time. A joiner has no members at first. */
export function hasHistory({ cluster: { members }, report }: RunningResponse): boolean {
  return (
    report?.hasHistory === true ||
    members.length === 0 ||
    members.some(({ clientUrls }) => clientUrls.length > 0)
  );
}

function knowsRunOf({ cluster, report }: RunningResponse, id: bigint): boolean {
  // A member votes and acknowledges entries a moment before its announcement is committed.
  if (report?.heardFrom?.includes(id.toString(16)) === true) return true;
  return cluster.members.some((member) => member.id === id && member.clientUrls.length > 0);
}

export function runningIn(responses: PeerResponses, clusterId: bigint): RunningResponse[] {
  return [...responses.values()].filter(isRunning).filter(({ cluster }) => cluster.clusterId === clusterId);
}

/** True if the peer is about to create this cluster, or has created it and nothing has happened since. */
function isFresh(response: PeerResponse | undefined, clusterId: bigint): boolean {
  if (isRunning(response)) return response.cluster.clusterId === clusterId && !hasHistory(response);
  return response?.report?.founds === clusterId.toString(16);
}

/**
 * Returns the other initial members that have not confirmed that the cluster is new. A process confirms this only once,
 * because an outdated DNS record may lead to it in place of the member that has the data.
 */
export function unconfirmed(
  founders: readonly ClusterMember[],
  responses: PeerResponses,
  { clusterId, memberId }: Identity,
  ownInstance?: string,
): ClusterMember[] {
  const counted = new Set([ownInstance]);
  return founders.filter(({ id, peerUrls }) => {
    if (id === memberId) return false;
    const response = responseAt(responses, peerUrls);
    const instance = response?.report?.instance;
    if (instance !== undefined && counted.has(instance)) return true;
    counted.add(instance);
    return !isFresh(response, clusterId);
  });
}

const RESTORE_REMEDY =
  'Too few members have been restored. Stop this member, move its data directory away, restore the same snapshot for it with the same token and revision flags, and start it again. Once a majority has been restored, the others join';

/** Says why fewer than `needed` of the other voters in `view` have confirmed. */
function waitingForVoters(
  poller: PeerPoller,
  responses: PeerResponses,
  { cluster, report }: RunningResponse,
  others: readonly ClusterMember[],
  needed: number,
): string {
  const missing = others.filter((voter) => responseOf(responses, cluster.clusterId, voter) === undefined);
  const empty = missing.filter(({ peerUrls }) => {
    const condition = responseAt(responses, peerUrls)?.report?.condition;
    return condition?.phase === 'waiting' && condition.memberId === undefined;
  });
  const silent = missing.filter(({ peerUrls }) => responseAt(responses, peerUrls) === undefined);
  const rest = missing.filter((voter) => !empty.includes(voter) && !silent.includes(voter));
  const groups = {
    'not running': silent,
    'also waiting without data': empty,
    'responding, but not as a started member of this cluster': rest,
  };
  const details = Object.entries(groups).map(([label, voters]) =>
    voters.length === 0 ? '' : `; ${label}: ${poller.describe(responses, voters)}`,
  );
  const reason = `${needed} voters must confirm that this member has never run${details.join('')}`;
  // Once the cluster has served, the snapshot is outdated.
  const isUnusedRestore =
    report?.isRestored === true && cluster.members.every(({ clientUrls }) => clientUrls.length === 0);
  return isUnusedRestore && others.length - empty.length < needed ? `${reason}. ${RESTORE_REMEDY}` : reason;
}

/** Judges an id in a cluster that has been running. */
export async function judgeId(
  poller: PeerPoller,
  responses: PeerResponses,
  self: Identity,
): Promise<Verdict> {
  const { clusterId, memberId } = self;
  const running = runningIn(responses, clusterId);
  if (running.some((response) => knowsRunOf(response, memberId))) return 'ran';
  let waitsFor = 'no running peer lists this member';
  for (const view of running.filter((response) => lists(response, memberId))) {
    const voters = votersOf(view);
    const others = voters.filter(({ id }) => id !== memberId);
    const witnesses = others
      .flatMap((voter) => responseOf(responses, clusterId, voter) ?? [])
      .filter((response) => lists(response, memberId));
    // This many voters include one from every majority that may have committed the member's announcement.
    const needed = voters.length - quorumOf(voters.length) + 1;
    if (witnesses.length < needed) {
      waitsFor = waitingForVoters(poller, responses, view, others, needed);
      continue;
    }
    // Fewer than a majority cannot commit anything without this member, so their lists are as current as they get.
    if (witnesses.length < quorumOf(voters.length)) return 'never-ran';
    const current = await poller.current(witnesses);
    if (current === undefined) return { waitsFor: 'the other members have no leader' };
    return knowsRunOf(current, memberId) ? 'ran' : 'never-ran';
  }
  return { waitsFor };
}

/** Judges the id of an initial member. If the cluster has never run, a majority of the initial members may bootstrap it. */
async function judgeFounder(
  poller: PeerPoller,
  responses: PeerResponses,
  self: Identity,
  founders: readonly ClusterMember[],
): Promise<Verdict> {
  const { clusterId, memberId } = self;
  const running = runningIn(responses, clusterId);
  if (running.some((response) => hasHistory(response) || knowsRunOf(response, memberId))) {
    const current = running.some((response) => lists(response, memberId))
      ? undefined
      : await poller.current(running);
    if (current === undefined || lists(current, memberId)) return judgeId(poller, responses, self);
    throw new BootstrapError(
      `member ${memberId.toString(16)} has been permanently removed from the cluster: add it again, and start it with --initial-cluster-state=existing`,
    );
  }
  const own = founders.find(({ id }) => id === memberId)!.peerUrls;
  const strangers = [...responses.values()]
    .filter(isRunning)
    .filter((response) => !running.includes(response));
  // A member that was added later computes other ids from its settings than the cluster has.
  const former = strangers.find(({ cluster }) =>
    cluster.members.some(
      ({ peerUrls, clientUrls }) => clientUrls.length > 0 && includesUrl(own, peerUrls[0]!),
    ),
  );
  if (former !== undefined) {
    return {
      waitsFor: `cluster ID mismatch: ${former.cluster.peerUrl} belongs to a cluster in which a member with this peer URL has already been bootstrapped`,
    };
  }
  const missing = unconfirmed(founders, responses, self);
  const quorum = quorumOf(founders.length);
  if (founders.length - missing.length >= quorum) return 'never-ran';
  return { waitsFor: waitingForFounders(poller, responses, self, quorum, missing) };
}

export function waitingForFounders(
  poller: PeerPoller,
  responses: PeerResponses,
  { clusterId }: Identity,
  needed: number,
  missing: readonly ClusterMember[],
): string {
  const differing = missing.filter(({ peerUrls }) => {
    const response = responseAt(responses, peerUrls);
    const id = response?.cluster?.clusterId.toString(16) ?? response?.report?.founds;
    return id !== undefined && id !== clusterId.toString(16);
  });
  const mismatch =
    differing.length === 0
      ? ''
      : `; cluster ID mismatch, because these members have a different --initial-cluster or --initial-cluster-token: ${poller.describe(responses, differing)}`;
  return `a new cluster needs ${needed} members that confirm that it is new; missing: ${poller.describe(responses, missing)}${mismatch}`;
}

export function alreadyBootstrapped(id: bigint): BootstrapError {
  return new BootstrapError(
    `member ${id.toString(16)} has already been bootstrapped: if its data is lost, remove it from the cluster and add it again`,
  );
}

/** Resolves with the last responses once the peers have confirmed that the id has never run. `members` includes this member. */
export async function confirmNeverRan(
  self: Identity,
  members: readonly ClusterMember[],
  isFounder: boolean,
  poller: PeerPoller,
  waits: CancellableWait,
): Promise<PeerResponses> {
  const own = members.find(({ id }) => id === self.memberId)!.peerUrls;
  const others = members.flatMap(({ peerUrls }) => peerUrls).filter((url) => !includesUrl(own, url));
  for (;;) {
    const responses = await poller.explore(others, own);
    const verdict = await (isFounder
      ? judgeFounder(poller, responses, self, members)
      : judgeId(poller, responses, self));
    if (verdict === 'never-ran') return responses;
    if (verdict === 'ran') throw alreadyBootstrapped(self.memberId);
    await waits.waitBecause(verdict.waitsFor);
  }
}
