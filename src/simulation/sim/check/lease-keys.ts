/** Keys under leases begin like this: no other client touches them, and they may be deleted without a request. */
import { decodeLatin1 } from '../../../base/stdx/index.ts';

export const LEASE_KEYS = '!lease/';

export function isLeaseKey(key: Uint8Array): boolean {
  return decodeLatin1(key.subarray(0, LEASE_KEYS.length)) === LEASE_KEYS;
}
