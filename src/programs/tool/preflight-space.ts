/** What both kinds of preflight say about the disk, and about etcd's alert on the size of the file. */
import { bytesText, quotaFitting } from '../../base/platform/index.ts';
import type { Remark } from './preflight-report.ts';

/** Quoin's database can be this much larger than the part of etcd's that is in use. */
export const DATABASE_GROWTH = 1.5;
/** A repair keeps the damaged database, stores a snapshot, and builds a new database from it. */
const REPAIR_COPIES = 3;
const OTHER_FILES_BYTES = 1e9;
/** The threshold of `etcdDatabaseQuotaLowSpace` in etcd's monitoring mixin. */
const ETCD_ALERT_PART = 0.95;
const REPLACEMENT =
  "It measures the file, which Quoin's quota does not count. Replace it with QuoinQuotaNearlyUsed from Quoin's rules.yaml.";

/** The disk that a member needs to repair what etcd stores in `etcdBytes`, without its log. */
export function repairBytes(etcdBytes: number): number {
  return REPAIR_COPIES * DATABASE_GROWTH * etcdBytes;
}

/** `quotaBytes` is 0 if it is not known, and negative if there is none. */
export function repairRemark(etcdBytes: number, quotaBytes: number): Remark {
  const total = (bytes: number): string => bytesText(repairBytes(bytes) + OTHER_FILES_BYTES);
  const full = quotaBytes > 0 ? `, and ${total(quotaBytes)} with a full quota` : '';
  return {
    code: 'disk-for-repair',
    message: `Disk size: a repair fits into ${total(etcdBytes)} with the present data${full}.`,
  };
}

export function mayFireSizeAlert(fileBytes: number, quotaBytes: number): boolean {
  return quotaBytes > 0 && fileBytes > quotaBytes * ETCD_ALERT_PART;
}

/** `fileBytes` is the most that Quoin's file may take. */
export function sizeAlertRemark(fileBytes: number, quotaBytes: number): Remark {
  let outlook = `may fire if the quota is below ${bytesText(fileBytes / ETCD_ALERT_PART)}`;
  if (quotaBytes > 0) {
    outlook = mayFireSizeAlert(fileBytes, quotaBytes)
      ? `may fire although the data fits, because Quoin's file may take ${bytesText(fileBytes)}`
      : 'should stay quiet with the present data, but may fire long before the quota is full';
  }
  return { code: 'size-alert', message: `etcd's alert etcdDatabaseQuotaLowSpace ${outlook}. ${REPLACEMENT}` };
}

/**
 * A warning if `diskBytes`, the disk space for the database in `place`, cannot hold a full quota. `quota` names that in
 * the message.
 */
export function smallDiskRemarks(
  place: string,
  diskBytes: number,
  quotaBytes: number,
  quota: string,
): Remark[] {
  const fittingBytes = quotaFitting(diskBytes);
  if (fittingBytes >= quotaBytes) return [];
  return [
    {
      code: 'disk-too-small-for-quota',
      message: `${place} has enough space for a quota of ${bytesText(fittingBytes)}, and ${quota} is ${bytesText(quotaBytes)}. Quoin's file can grow to 1.5 times the quota, so writes may stop sooner. Enlarge the disk, or set --quota-backend-bytes to at most ${fittingBytes}.`,
    },
  ];
}
