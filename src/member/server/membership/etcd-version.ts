/**
 * The etcd version that a member reports to its peers. It is the cluster version, so that etcd members of that version
 * can still rejoin. Configuring a later version lets the cluster upgrade once all members have reached it.
 */
import type { StateMachine } from '../../../store/state-machine/index.ts';

/** The oldest etcd minor version that can share a cluster with Quoin members. */
export const MINOR_MIN = 5;

/** Returns `major.minor.patch`. `joined` is the cluster version that the peers reported when this member joined. */
export function etcdVersionOf(
  { version, downgrade }: Pick<StateMachine, 'version' | 'downgrade'>,
  wished: string | undefined,
  joined: string | undefined,
): string {
  const known = version.minor || minorOf(joined) || MINOR_MIN;
  // In a downgrade the cluster version is lowered first, and the members follow.
  const wish = downgrade.target.enabled ? 0 : minorOf(wished);
  return `3.${Math.max(known, wish)}.0`;
}

/**
 * True if the cluster version could rise again after a downgrade to `3.minor`. It rises only if every member wishes that, so
 * one that does not can accept the downgrade.
 */
export function wouldUndoDowngrade(wished: string | undefined, minor: number): boolean {
  return minor >= MINOR_MIN && minorOf(wished) > minor;
}

function minorOf(version: string | undefined): number {
  return Number(/^v?3\.(\d+)/.exec(version ?? '')?.[1] ?? 0);
}
