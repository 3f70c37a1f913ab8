/** What the members count towards their quota, and what would free some of it. */
import { bytesText } from '../../base/platform/index.ts';
import { compaction, defragmentation } from './commands.ts';
import { type Facts, type MemberFacts, responding } from './facts.ts';
import type { Finding } from './finding.ts';

const QUOTA_USED = 'quoin_quota_used_bytes';
/** etcd's default, assumed for a member that does not report its quota. */
const QUOTA_BYTES_DEFAULT = 2 ** 31;
export const QUOTA_PART_MAX = 0.8;
/**
 * A step that frees less than this share of the quota is not advised. With less free space than this, a disarmed alarm
 * would soon be raised again.
 */
const ROOM_PART_MIN = 0.02;
const MIB = 2 ** 20;

type Sizes = Pick<MemberFacts, 'status' | 'metrics'>;

/** 0 if it is not known, and negative if there is none. */
export function quotaOf({ status, metrics }: Sizes): number {
  return status?.dbSizeQuota || (metrics?.sum('etcd_server_quota_backend_bytes') ?? 0);
}

/** What counts towards the quota. Quoin reports it, and etcd counts the file. */
export function countedBytes({ status, metrics }: Sizes): number {
  return metrics?.sum(QUOTA_USED) ?? status?.dbSize ?? 0;
}

const limitOf = (member: MemberFacts): number => quotaOf(member) || QUOTA_BYTES_DEFAULT;

export function isTight(member: MemberFacts, bytes: number): boolean {
  return limitOf(member) > 0 && bytes > limitOf(member) * QUOTA_PART_MAX;
}

/** Undefined for etcd. */
function reclaimable({ metrics }: MemberFacts, by: 'compaction' | 'defragmentation'): number | undefined {
  return metrics?.sum('quoin_quota_reclaimable_bytes', { by });
}

/** True if old revisions take most of the counted bytes. For a member that does not report them, their number decides. */
export function isMostlyHistory(member: MemberFacts): boolean {
  const bytes = reclaimable(member, 'compaction');
  if (bytes !== undefined) return bytes > countedBytes(member) / 2;
  const figure = (name: string) => member.metrics?.sum(`etcd_debugging_mvcc_${name}`);
  const revisions = (member.status?.header?.revision ?? 0) - Math.max(0, figure('compact_revision') ?? 0);
  return revisions > 2 * (figure('keys_total') ?? Number.POSITIVE_INFINITY);
}

/** A member that does not report it may have the setting in a file or an environment variable. */
export function hasAutoCompaction({ metrics, flags }: MemberFacts): boolean {
  const reported = metrics?.sum('quoin_auto_compaction_enabled');
  if (reported !== undefined) return reported === 1;
  return !['', '0'].includes(flags?.get('auto-compaction-retention') ?? '');
}

export const AUTO_COMPACTION_ADVICE =
  'start the members with --auto-compaction-retention, for example 1h, which discards revisions older than that';

/** The compaction command, unless it would discard the history and free next to nothing on these members. */
export function usefulCompaction(facts: Facts, members: readonly MemberFacts[]): string[] {
  const isUseful = (member: MemberFacts): boolean =>
    (reclaimable(member, 'compaction') ?? Number.POSITIVE_INFINITY) >= limitOf(member) * ROOM_PART_MIN;
  return members.some(isUseful) ? compaction(facts) : [];
}

/** The sentences that must precede a compaction command. */
export function compactionNote(members: readonly MemberFacts[]): string {
  const discards =
    'A compaction keeps the current value of every key and discards all old revisions, which can then no longer be read or watched.';
  if (!members.some(isMostlyHistory)) return discards;
  const prevention = members.every(hasAutoCompaction)
    ? 'shorten --auto-compaction-retention, or raise --quota-backend-bytes'
    : AUTO_COMPACTION_ADVICE;
  return `Old revisions take most of the space. To keep that from happening again, ${prevention}. ${discards}`;
}

/** Leaves out the members whose disk has no space for the new file, because the command would fail there. */
function defragmentationWithRoom(facts: Facts): string[] {
  const hasRoom = (member: MemberFacts): boolean => {
    const free = member.metrics?.sum('quoin_disk_free_bytes', { volume: 'data' });
    const keptPart = 1 - (reclaimable(member, 'compaction') ?? 0) / Math.max(1, countedBytes(member));
    return free === undefined || free > member.status!.dbSizeInUse * keptPart + 8 * MIB;
  };
  const members = responding(facts).filter((member) => !member.isLearner && hasRoom(member));
  return members.length > 0 ? [defragmentation(members)] : [];
}

function largerQuota(tight: readonly MemberFacts[]): string {
  const bytes = Math.ceil((2 * Math.max(...tight.map(countedBytes))) / MIB) * MIB;
  return `restart the members one at a time with a larger quota, such as --quota-backend-bytes=${bytes} (${bytesText(bytes)})`;
}

export interface Relief extends Pick<Finding, 'remedy' | 'commands' | 'variant'> {
  /** False if the data fills the quota even after the commands have run. */
  readonly makesRoom: boolean;
}

/** What frees space on these members. No command deletes a key. The remedy ends with the sentence that introduces the commands. */
export function relief(facts: Facts, tight: readonly MemberFacts[]): Relief {
  const defragment = defragmentationWithRoom(facts);
  if (!tight.some((member) => isTight(member, member.status!.dbSizeInUse))) {
    const remedy = 'Much of the file is free, but etcd counts all of it. Defragment it';
    return { variant: 'fragmented', remedy, commands: defragment, makesRoom: true };
  }
  const compact = usefulCompaction(facts, tight);
  const leftBytes = (member: MemberFacts): number =>
    countedBytes(member) -
    (compact.length > 0 ? (reclaimable(member, 'compaction') ?? countedBytes(member)) : 0) -
    (defragment.length > 0 ? (reclaimable(member, 'defragmentation') ?? countedBytes(member)) : 0);
  const makesRoom = tight.every((member) => leftBytes(member) < limitOf(member) * (1 - ROOM_PART_MIN));
  const lasting = `If the data keeps growing, ${largerQuota(tight)}.`;
  if (compact.length > 0 && makesRoom) {
    const remedy = `${lasting} ${compactionNote(tight)} Compact${defragment.length > 0 ? ' and defragment' : ''}`;
    return { remedy, commands: [...compact, ...defragment], makesRoom };
  }
  // etcd frees the pages of a compaction with its next writes, and the alarm allows none.
  const mayShrink = (member: MemberFacts): boolean =>
    (reclaimable(member, 'defragmentation') ?? Number.POSITIVE_INFINITY) >= limitOf(member) * ROOM_PART_MIN;
  if (makesRoom && defragment.length > 0 && tight.some(mayShrink)) {
    const remedy = `${lasting} A compaction would free little, but partly empty pages may still count. Defragment the database`;
    return { variant: 'compacted', remedy, commands: defragment, makesRoom };
  }
  const remedy = `The current values take the space, so a compaction would not help. To accept more data, ${largerQuota(tight)}`;
  return { variant: 'live-data', remedy, commands: [], makesRoom };
}
