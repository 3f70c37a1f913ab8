/** A user's permissions, read through etcd's API. */

import { clipSpans, type KeySpan } from '../../base/stdx/index.ts';
import type { CallOptions } from '../../clients/client/index.ts';
import { PermissionType } from '../../rpc/wire/index.ts';
import { PermissionSet, ROOT } from '../../store/auth/index.ts';
import type { InspectedRpcs } from './ports.ts';

export interface Grant {
  readonly role: string;
  readonly reads: boolean;
  readonly writes: boolean;
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

const ZERO = Uint8Array.of(0);

/** The root role appears as a grant of all keys. */
export async function grantsOfRole(
  rpc: InspectedRpcs,
  role: string,
  options?: CallOptions,
): Promise<Grant[]> {
  if (role === ROOT) return [{ role, reads: true, writes: true, key: ZERO, rangeEnd: ZERO }];
  const { perm } = await rpc.auth.roleGet({ role }, options);
  return perm.map(({ permType, key, rangeEnd }) => ({
    role,
    reads: permType === PermissionType.READ || permType === PermissionType.READWRITE,
    writes: permType === PermissionType.WRITE || permType === PermissionType.READWRITE,
    key,
    rangeEnd,
  }));
}

export async function grantsOfUser(
  rpc: InspectedRpcs,
  name: string,
  options?: CallOptions,
): Promise<Grant[]> {
  const { roles } = await rpc.auth.userGet({ name }, options);
  return (await Promise.all(roles.map((role) => grantsOfRole(rpc, role, options)))).flat();
}

export function readableSpans(grants: readonly Grant[], span: KeySpan): KeySpan[] {
  return clipSpans(new PermissionSet(grants.filter(({ reads }) => reads)).spans, span);
}

export function writableSpans(grants: readonly Grant[], span: KeySpan): KeySpan[] {
  return clipSpans(new PermissionSet(grants.filter(({ writes }) => writes)).spans, span);
}

/** Returns the first grant that allows the access to a key, or undefined if none does. */
export function decidingGrant(
  grants: readonly Grant[],
  access: 'read' | 'write',
  key: Uint8Array,
): Grant | undefined {
  return grants.find(
    (grant) =>
      (access === 'read' ? grant.reads : grant.writes) &&
      new PermissionSet([grant]).coversKey(key, 0, key.length),
  );
}
