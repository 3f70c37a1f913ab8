/**
 * Mutual exclusion. From a grant until the holder sends Unlock or Resign, its key is the oldest in the queue at every revision, unless
 * its lease has ended. Two holders that overlap in time have a revision in common, so they cannot both pass.
 */
import { decodeLatin1 } from '../../../base/stdx/index.ts';
import type { SimHost } from '../sim-host.ts';
import { demand } from '../violation.ts';
import { LEASE_KEYS } from './lease-keys.ts';
import type { Truth } from './truth.ts';

/** Only the lock and election services write the keys that begin like this. */
export const LOCK_KEYS = '!lock/';

export function isLockKey(key: Uint8Array): boolean {
  return decodeLatin1(key.subarray(0, LOCK_KEYS.length)) === LOCK_KEYS;
}

export interface LockGrant {
  readonly name: string;
  /** It has a key under LEASE_KEYS for as long as it lives. */
  readonly lease: bigint;
  /** The newest revision on any member at the grant, and when the holder sent its release. */
  readonly from: number;
  until: number;
}

export function checkLocks(truth: Truth, grants: readonly LockGrant[]): void {
  for (const { name, lease, from, until } of grants) {
    for (let revision = from; revision <= Math.min(until, truth.revision); revision++) {
      const state = truth.states[revision]!;
      if (!state.has(`${LEASE_KEYS}${lease}`)) break;
      const [first] = [...state]
        .filter(([key]) => key.startsWith(`${name}/`))
        .map(([, kv]) => kv)
        .sort((a, b) => a.createRevision - b.createRevision);
      demand(
        first?.lease === lease,
        () =>
          `lease ${lease} was granted ${name}, but at revision ${revision} ${first ? `lease ${first.lease} has it` : 'it is free'}`,
      );
    }
  }
}

/**
 * Returns a text that changes with any event that may lose the clean-up of an abandoned call: a restart, an election, a handover, a
 * broken connection or a change of members or of auth. Returns undefined while the cluster does not promise that clean-up.
 */
export function describeCalm(hosts: readonly SimHost[]): string | undefined {
  const facts: unknown[] = [];
  for (const { isAbsent, state, process, life, memberId } of hosts) {
    if (isAbsent && state === 'down') continue;
    if (state !== 'up' || process === undefined) return undefined;
    const { member, network } = process;
    const { cluster, alarms, auth } = member.machine;
    if (alarms.isAnyRaised || !member.hasLeader || member.raftStatus().transferee !== 0n) return undefined;
    facts.push(
      life,
      member.term,
      member.leader,
      auth.enabled,
      auth.revision,
      ...member.counters.handovers.values(),
    );
    for (const { id } of cluster.list()) {
      if (id === memberId) continue;
      if (network.connectedSince(id) === undefined || network.failover?.rewritesLocks?.(id) !== true)
        return undefined;
      facts.push(id, network.connectedSince(id));
    }
  }
  return facts.join();
}
