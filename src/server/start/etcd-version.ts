/**
 * The release of etcd's for which a member passes among others: the cluster's own, so that members of it can still come back.
 * A wish for a later one lets the cluster rise once all its members are as far.
 */
import type { StateMachine } from '../../state-machine/index.js';

/** The oldest etcd whose members can be in one cluster with Quoin's. */
export const MINOR_MIN = 5;

/** `major.minor.patch`. `joined` is what the others said of the cluster when this member came. */
export function etcdVersionOf(
  { version, downgrade }: Pick<StateMachine, 'version' | 'downgrade'>,
  wished: string | undefined,
  joined: string | undefined,
): string {
  const known = version.minor || minorOf(joined) || MINOR_MIN;
  // On the way down the cluster's version falls first, and its members follow.
  const wish = downgrade.target.enabled ? 0 : minorOf(wished);
  return `3.${Math.max(known, wish)}.0`;
}

function minorOf(version: string | undefined): number {
  return Number(/^v?3\.(\d+)/.exec(version ?? '')?.[1] ?? 0);
}
