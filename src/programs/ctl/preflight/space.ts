/**
 * What an in-place migration, or adding a Quoin member, means for the disks, the quota and etcd's alert on it. Only
 * sizes are read, and no values.
 */
import {
  type Facts,
  isQuoin,
  type MemberFacts,
  nameOf,
  quotaOf,
  repairShortage,
} from '../../../admin/doctor/index.ts';
import type { PreflightReport, Remark } from '../../tool/preflight-report.ts';
import {
  DATABASE_GROWTH,
  mayFireSizeAlert,
  repairRemark,
  sizeAlertRemark,
  smallDiskRemarks,
} from '../../tool/preflight-space.ts';

export function assessSpace(facts: Facts): Pick<PreflightReport, 'warnings' | 'needs'> {
  const members = facts.members.filter(({ status }) => status !== undefined);
  if (members.length === 0) return { warnings: [], needs: [] };
  // The pages of a Quoin member have already grown.
  const fileBytes = Math.max(
    ...members.map((member) => member.status!.dbSizeInUse * (isQuoin(member) ? 1 : DATABASE_GROWTH)),
  );
  const quotas = members.map(quotaOf);
  const limited = quotas.filter((bytes) => bytes > 0);
  const quotaBytes = Math.min(...(limited.length > 0 ? limited : quotas));
  const warnings = [...shortDisks(facts), ...members.flatMap(smallDisk)];
  const needs = [repairRemark(fileBytes / DATABASE_GROWTH, quotaBytes)];
  const alerts = mayFireSizeAlert(fileBytes, quotaBytes) ? warnings : needs;
  if (quotaBytes >= 0) alerts.push(sizeAlertRemark(fileBytes, quotaBytes));
  return { warnings, needs };
}

function shortDisks({ members }: Facts): Remark[] {
  return members
    .flatMap((member) => repairShortage(member) ?? [])
    .map(({ code, subjects, problem }) => ({ code, message: `${subjects.join(', ')}: ${problem}.` }));
}

/** etcd does not report its free space. */
function smallDisk(member: MemberFacts): Remark[] {
  const freeBytes = member.metrics?.sum('quoin_disk_free_bytes', { volume: 'data' });
  if (freeBytes === undefined) return [];
  const place = `The disk of ${nameOf(member)}`;
  return smallDiskRemarks(place, freeBytes + member.status!.dbSize, quotaOf(member), 'its quota');
}
