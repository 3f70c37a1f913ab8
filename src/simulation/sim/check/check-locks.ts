/**
 * Mutual exclusion. From a grant until the holder sends Unlock or Resign, its key is the oldest in the queue at every revision, unless
 * its lease has ended. Two holders that overlap in time have a revision in common, so they cannot both pass.
 */
import { decodeLatin1 } from '../../../base/stdx/index.js';
import { demand } from '../violation.js';
import { LEASE_KEYS } from './lease-keys.js';
import type { Truth } from './truth.js';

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
