/** The state with which a restored member began. All restored logs begin alike, so only this tells two snapshots apart. */

import { crc32c, encodeUtf8 } from '../../../base/stdx/index.ts';
import type { StateHash } from '../../../rpc/wire/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import type { Member } from '../../server/index.ts';

export interface RestoredState extends StateHash {
  /** The index at which the restored log begins. */
  readonly index: number;
  /** Covers leases and auth, which change without a new revision. */
  readonly otherHash: number;
}

export interface Restore {
  readonly state: RestoredState;
  /** The IDs of the members that were restored, in hexadecimal. */
  readonly members?: readonly string[];
  /**
   * Tells two restores of one snapshot apart. The first is a random token of this member, and the others are those of the peers that
   * it has admitted. The member ID stands for a peer that has no token.
   */
  readonly tokens: readonly string[];
}

export function isRestore(value: unknown): value is Restore {
  const { state, tokens } = (value ?? {}) as Partial<Restore>;
  return (
    Number.isSafeInteger(state?.revision) && Array.isArray(tokens) && /^[\w-]{1,64}$/.test(tokens[0] ?? '')
  );
}

/** True also for a member that is not listed. */
export const hasPublished = (member: ClusterMember | undefined): boolean => member?.clientUrls.length !== 0;

/** True if no leader has added to the restored log. */
export function isJustRestored(member: Member): boolean {
  const { applied, terms } = member.describe().outline;
  // A member of a newly bootstrapped cluster that has compacted its first entries has the same log, but no keys.
  const hasKeys = member.machine.store.revision > 1;
  return (
    member.beginsRestored && hasKeys && terms[0]?.term === 1 && member.raftStatus().lastIndex === applied
  );
}

export function restoredStateOf({ machine }: Member, keys: StateHash): RestoredState {
  const { auth, lessor, appliedIndex } = machine;
  let otherHash = crc32c(
    encodeUtf8(`${auth.enabled} ${auth.revision} ${auth.userNames()} ${auth.roleNames()}`),
  );
  // A sum does not depend on the order.
  for (const { id } of lessor.all()) otherHash = (otherHash + crc32c(encodeUtf8(`${id}`))) >>> 0;
  return { ...keys, index: appliedIndex, otherHash };
}

export function isSameState(a: RestoredState, b: RestoredState): boolean {
  return (['revision', 'compactRevision', 'hash', 'otherHash'] as const).every((name) => a[name] === b[name]);
}

/** True only if the two hashes can be compared. */
export function hashesDiffer(a: StateHash, b: StateHash): boolean {
  return a.revision === b.revision && a.compactRevision === b.compactRevision && a.hash !== b.hash;
}
