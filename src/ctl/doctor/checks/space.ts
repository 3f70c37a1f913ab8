/** Databases near their quota, and files that are mostly empty. */
import { humanBytes } from '../../../tool/size.js';
import { answeringAt } from '../commands.js';
import { type Facts, leaderOf, type MemberFacts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';

const QUOTA_PART_MAX = 0.8;
/** Smaller files are not worth a defragmentation. */
const FREE_BYTES_MIN = 100_000_000;
const FREE_PART_MAX = 0.5;

export function checkSpace(facts: Facts): Finding[] {
  return [...nearQuota(facts), ...mostlyFree(facts)];
}

/** 0 if it is not known. */
export function quotaOf({ status, metrics }: MemberFacts): number {
  return status?.dbSizeQuota || (metrics?.sum('etcd_server_quota_backend_bytes') ?? 0);
}

/** etcd counts the file size against the quota; Quoin counts only the part in use. */
function countedBytes({ status, metrics }: MemberFacts): number {
  const isQuoin = metrics?.sum('nodejs_version_info') !== undefined;
  return (isQuoin ? status?.dbSizeInUse : status?.dbSize) ?? 0;
}

function nearQuota(facts: Facts): Finding[] {
  const isFull = (text: string): boolean => text.includes('NOSPACE');
  if (facts.members.some(({ status }) => status?.errors.some(isFull))) return [];
  const near = facts.members.filter((member) => countedBytes(member) > quotaOf(member) * QUOTA_PART_MAX);
  const known = near.filter((member) => quotaOf(member) > 0);
  const [first] = known;
  if (first === undefined) return [];
  const part = Math.round((100 * countedBytes(first)) / quotaOf(first));
  const revision = leaderOf(facts)?.status?.header?.revision ?? 'REVISION';
  return [
    {
      severity: 'warning',
      code: 'quota-nearly-used',
      subjects: known.map(nameOf),
      problem: `the database uses ${humanBytes(countedBytes(first))}, ${part}% of its quota of ${humanBytes(quotaOf(first))}`,
      reason: 'When it is full, the cluster refuses writes.',
      remedy: 'Raise --quota-backend-bytes on all members, or compact and defragment:',
      commands: [`compaction ${revision} --physical`, 'defrag --cluster'],
    },
  ];
}

function mostlyFree({ members }: Facts): Finding[] {
  const free = ({ status }: MemberFacts): number => (status?.dbSize ?? 0) - (status?.dbSizeInUse ?? 0);
  const found = members.filter(
    (member) => free(member) > FREE_BYTES_MIN && free(member) > member.status!.dbSize * FREE_PART_MAX,
  );
  const [first] = found;
  if (first === undefined) return [];
  return [
    {
      severity: 'warning',
      code: 'database-fragmented',
      subjects: found.map(nameOf),
      problem: `${humanBytes(free(first))} of the ${humanBytes(first.status!.dbSize)} of the database file are free`,
      reason: 'The free pages occupy disk space, and etcd counts them towards the quota.',
      remedy: 'Defragment one member at a time. An etcd member serves no requests while it defragments:',
      commands: found.map((member) => `defrag --endpoints=${answeringAt(member)}`),
    },
  ];
}
