/** How a storage quota relates to the disk. The server and the tools that plan for it share these figures. */

/** The pages in use may reach this multiple of the quota, however few bytes their records have. That bounds the disk. */
export const PAGES_PER_QUOTA_MAX = 1.5;

const RESERVE_SHARE = 1 / 8;
/** Two of the log's largest segments. */
const RESERVE_BYTES_MAX = 128 * 1024 * 1024;

/** Returns the disk space that a member reserves for writes in progress, a compaction and the log. */
export function diskReserveFor(quotaBytes: number): number {
  return Math.min(quotaBytes * RESERVE_SHARE, RESERVE_BYTES_MAX);
}

/** The largest quota whose pages and reserve fit into this much disk space. */
export function quotaFitting(diskBytes: number): number {
  const small = diskBytes / (PAGES_PER_QUOTA_MAX + RESERVE_SHARE);
  return Math.floor(Math.max(small, (diskBytes - RESERVE_BYTES_MAX) / PAGES_PER_QUOTA_MAX));
}
