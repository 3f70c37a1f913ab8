/** The memory that `preflight` says a store will need. The sizes are those of docs/reference/memory.md. */
import { memoryNeededFor } from '../../base/memory/index.ts';
import type { Remark } from './preflight-report.ts';

const KEY_BYTES = 140;
const REVISION_BYTES = 16;
/** A lease with one key. */
const LEASE_BYTES = 612;

export function dataBytesOf(
  counts: Readonly<Record<'keys' | 'keyBytes' | 'revisions' | 'leases', number>>,
): number {
  const { keys, keyBytes, revisions, leases } = counts;
  return keys * KEY_BYTES + keyBytes + Math.max(0, revisions - keys) * REVISION_BYTES + leases * LEASE_BYTES;
}

/** `basis` says what the figure includes. */
export function memoryRemark(dataBytes: number, basis: string): Remark {
  const mebibytes = memoryNeededFor(dataBytes) / 2 ** 20;
  return { code: 'memory', message: `Memory: at least ${mebibytes} MiB for each Quoin member, ${basis}.` };
}
