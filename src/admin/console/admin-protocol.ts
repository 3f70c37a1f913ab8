/** The calls about leases, locks, users and roles. A lease's ID is hexadecimal, and may be negative. */
export interface AdminCalls {
  lease: [{ id: string; limit: number }, { lease?: LeaseDetails }];
  /** The names of the locks and elections that have a contender among the first `limit` of `total` leases. */
  locks: [{ limit: number }, { names: string[]; total: number }];
  /** Those who hold and wait for a lock or an election, the holder first. */
  lock: [{ name: string; limit: number }, { queue: Contender[]; total: number }];
  /** Nothing is revoked if the lease's keys are no longer those of `digest`, unless `force` is set. */
  revokeLease: [{ id: string; digest: string; force?: boolean }, { succeeded: boolean; deleted: number }];
  changeAccess: [AccessChange, Record<string, never>];
}

/** The name of the lock or election, if the key has the form that etcd's recipe gives to a contender. */
export function lockNameOf(key: string, leaseId: string): string | undefined {
  return key.endsWith(`/${leaseId}`) ? key.slice(0, -leaseId.length - 1) : undefined;
}

export interface LeaseDetails {
  readonly ttl: number;
  readonly grantedTtl: number;
  /** The first `limit`. */
  readonly keys: readonly string[];
  readonly total: number;
  readonly digest: string;
}

export interface Contender {
  readonly key: string;
  /** Its beginning. Absent if it is masked. */
  readonly value?: string | undefined;
  readonly createRevision: number;
  readonly lease?: { readonly id: string; readonly ttl: number | undefined } | undefined;
}

export type Permission = 'read' | 'write' | 'readwrite';

export type AccessChange =
  | { action: 'add-user' | 'set-password'; user: string; password: string }
  | { action: 'delete-user'; user: string }
  | { action: 'grant-role' | 'revoke-role'; user: string; role: string }
  | { action: 'add-role' | 'delete-role'; role: string }
  | { action: 'grant-permission'; role: string; permission: Permission; key: string; isPrefix: boolean }
  | { action: 'revoke-permission'; role: string; key: string; end: string };

export interface Actor {
  readonly user: string | undefined;
  /** True if the console logs in with a password that it was given at its start. */
  readonly hasFixedPassword: boolean;
  readonly authEnabled: boolean | undefined;
}

/** Says whom a change would lock out. The page explains it, and the server enforces it. */
export function lockoutBy(
  { action, user, role }: { readonly action: string; readonly user?: string; readonly role?: string },
  actor: Actor,
): 'root' | 'self' | 'console' | undefined {
  if (actor.authEnabled === false) return undefined;
  if (action === 'delete-role') return role === 'root' ? 'root' : undefined;
  if (action === 'set-password') return actor.hasFixedPassword && user === actor.user ? 'console' : undefined;
  if (action !== 'delete-user' && !(action === 'revoke-role' && role === 'root')) return undefined;
  return user === 'root' ? 'root' : user === actor.user ? 'self' : undefined;
}
