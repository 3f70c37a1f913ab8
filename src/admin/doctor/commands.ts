/** Command lines that several findings advise, without the program's name. Everything that a member reports is quoted. */
import { shellWord } from '../../base/stdx/index.ts';
import { type Facts, leaderOf, type MemberFacts, nameOf, responding } from './facts.ts';

/** Defragmenting a larger file may outlast the default timeout of five seconds. */
const QUICK_DEFRAGMENTATION_BYTES_MAX = 100_000_000;
const LONG_TIMEOUT = ' --command-timeout=30m';

export function respondingAt({ id, endpoints }: MemberFacts): string {
  return endpoints.find(({ status }) => status?.header?.memberId === id)?.endpoint ?? 'ENDPOINT';
}

export function endpointsFlag(members: readonly MemberFacts[]): string {
  return `--endpoints=${shellWord(members.map(respondingAt).join(','))}`;
}

/**
 * The flag that sends a command to voters that work and are not being replaced, with a leading space. It is empty if all
 * given endpoints are such members.
 */
export function throughSoundMembers(facts: Facts, replaced: readonly MemberFacts[] = []): string {
  const sound = responding(facts).filter(
    (member) => !member.isLearner && member.status!.leader !== 0n && !replaced.includes(member),
  );
  const isSound = facts.endpoints.every(({ status }) =>
    sound.some(({ id }) => id === status?.header?.memberId),
  );
  return isSound || sound.length === 0 ? '' : ` ${endpointsFlag(sound)}`;
}

/** A snapshot is taken from one member alone. */
export function saveSnapshot(facts: Facts, from = leaderOf(facts), file = 'backup.db'): string {
  const member = from?.status === undefined ? responding(facts)[0] : from;
  return `snapshot save ${file} ${member === undefined ? '--endpoints=ENDPOINT' : endpointsFlag([member])}`;
}

export function addition(member: MemberFacts, through = ''): string {
  const name = shellWord(nameOf(member));
  const flags = `--peer-urls=${shellWord(member.peerUrls.join(','))}${member.isLearner ? ' --learner' : ''}${through}`;
  return member.name.startsWith('-') ? `member add ${flags} -- ${name}` : `member add ${name} ${flags}`;
}

/**
 * Replaces members by new ones with empty data directories. All are removed first, because a cluster refuses a new
 * member while another one is down.
 */
export function replacement(facts: Facts, members: readonly MemberFacts[]): string[] {
  const through = throughSoundMembers(facts, members);
  return [
    ...members.map(({ id }) => `member remove ${id.toString(16)}${through}`),
    ...members.map((member) => addition(member, through)),
  ];
}

/** Returns no command if the history is already compacted, because compacting it again would fail. */
export function compaction(facts: Facts, { isSlow = false } = {}): string[] {
  const members = responding(facts);
  const revision = Math.max(...members.map(({ status }) => status!.header?.revision ?? 0));
  const compacted = members.map(({ metrics }) => metrics?.sum('etcd_debugging_mvcc_compact_revision') ?? 0);
  if (Math.max(...compacted) >= revision) return [];
  return [
    `compaction ${revision} --physical${isSlow ? LONG_TIMEOUT : timeoutFlag(members)}${throughSoundMembers(facts)}`,
  ];
}

/** Names the members, because `--cluster` fails if one is down, is a learner, or advertises an unreachable URL. */
export function defragmentation(members: readonly MemberFacts[]): string {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return `defrag${timeoutFlag(voters)} ${endpointsFlag(voters)}`;
}

function timeoutFlag(members: readonly MemberFacts[]): string {
  const isLarge = members.some(({ status }) => status!.dbSize > QUICK_DEFRAGMENTATION_BYTES_MAX);
  return isLarge ? LONG_TIMEOUT : '';
}
