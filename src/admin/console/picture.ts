/** Sums up one observation of the cluster: its state in one word, and a row for each member. */
import {
  alarmed,
  countedBytes,
  detoursOf,
  diagnose,
  type Facts,
  type Finding,
  idlePhaseOf,
  isAlive,
  isIndispensableRelay,
  isQuoin,
  leaderOf,
  type MemberFacts,
  mayBeCutOff,
  nameOf,
  quoinReleaseOf,
  quorumOf,
  quotaOf,
  recentSyncSeconds,
  rejectionBy,
  rejectionOf,
  restoreFaultOf,
  shownPriorityOf,
  storingVotersOf,
  votersOf,
  votersWithout,
} from '../doctor/index.ts';
import type { BackupState, ClusterState, MemberRow } from './protocol.ts';
import type { Observation } from './source.ts';

export interface Picture extends Observation {
  readonly state: ClusterState;
  readonly aliveVoters: number;
  /** Those among them whose disk is not stalled. */
  readonly storingVoters: number;
  /** Undefined unless it is alive and has a majority. */
  readonly leader: MemberFacts | undefined;
  readonly revision: number;
  readonly alarms: readonly string[];
  readonly findings: readonly Finding[];
  /** The member from whose local replica keys are read, while linearizable reads are not possible. */
  readonly staleSource: MemberFacts | undefined;
}

export function pictureOf(observation: Observation): Picture {
  const { self } = observation;
  const facts = { ...observation.facts, seenFrom: self };
  const rejection = observation.rejection ?? rejectionOf(facts);
  const alive = votersOf(facts).filter((member) => isAlive(facts, member));
  const aliveVoters = alive.length;
  const named = leaderOf(facts);
  const leader = named && isAlive(facts, named) && aliveVoters >= quorumOf(facts) ? named : undefined;
  // The page explains a rejection once, and not for each member.
  const findings = diagnose(facts).filter(({ code }) => !rejection || code.startsWith('certificate-'));
  const storingVoters = storingVotersOf(facts).length;
  const alarms = (['CORRUPT', 'NOSPACE'] as const).filter((kind) => alarmed(facts, kind).length > 0);
  const [newest] = facts.members.filter(({ status }) => status).sort((a, b) => revisionOf(b) - revisionOf(a));
  const own = facts.members.find(({ id }) => id === self);
  const isCurrent =
    leader !== undefined && (own === undefined || (Boolean(own.status?.leader) && !own.isLearner));
  const state = rejection
    ? 'refused'
    : stateOf(facts, findings, { aliveVoters, storingVoters, leader, alarms });
  const staleSource = isCurrent ? undefined : (own ?? newest);
  return {
    ...observation,
    rejection,
    state,
    aliveVoters,
    storingVoters,
    leader,
    revision: revisionOf(newest),
    alarms,
    findings,
    staleSource,
  };
}

export function revisionOf(member: MemberFacts | undefined): number {
  return (
    member?.status?.header?.revision ?? member?.metrics?.sum('etcd_debugging_mvcc_current_revision') ?? 0
  );
}

function stateOf(
  facts: Facts,
  findings: readonly Finding[],
  {
    aliveVoters,
    storingVoters,
    leader,
    alarms,
  }: Pick<Picture, 'aliveVoters' | 'storingVoters' | 'leader' | 'alarms'>,
): ClusterState {
  if (mayBeCutOff(facts)) return 'cut-off';
  if (!facts.members.some((member) => isAlive(facts, member) || idlePhaseOf(member) !== undefined))
    return 'unreachable';
  if (aliveVoters < quorumOf(facts)) return 'stopped';
  if (leader === undefined) return 'electing';
  if (alarms.length > 0) return 'alarm';
  if (storingVoters === quorumOf(facts) && storingVoters < votersOf(facts).length) return 'at-risk';
  const detours = detoursOf(facts);
  if (facts.members.some((member) => isIndispensableRelay(facts, detours, member))) return 'at-risk';
  return findings.some(({ variant }) => variant !== 'past') ? 'attention' : 'healthy';
}

/** True if the picture says nothing about the cluster's leader and alarms. */
export function isBlind({ state }: Picture): boolean {
  return state === 'unreachable' || state === 'cut-off' || state === 'refused';
}

export function memberStateOf({ facts, leader }: Picture, member: MemberFacts): MemberRow['state'] {
  const phase = idlePhaseOf(member);
  if (phase !== undefined) return phase;
  if (!isAlive(facts, member) && rejectionBy(member) !== undefined) return 'refused';
  if (!isAlive(facts, member)) return member.name === '' ? 'unstarted' : 'down';
  if (member === leader) return 'leader';
  return leader === undefined || member.status?.leader === 0n ? 'no-leader' : 'follower';
}

export function rowOf(picture: Picture, member: MemberFacts): Omit<MemberRow, 'isAddressable'> {
  const { id, isLearner, status, metrics, lag, clientUrls, peerUrls } = member;
  const medianSeconds = metrics?.histogram('etcd_disk_wal_fsync_duration_seconds').quantile(0.5);
  const syncSeconds = recentSyncSeconds(member) ?? medianSeconds;
  const isOpaque = metrics === undefined && member.seenByPeer !== undefined;
  const detours = detoursOf(picture.facts);
  return {
    ...{ id: id.toString(16), name: nameOf(member), state: memberStateOf(picture, member) },
    ...{ isLearner, clientUrls, peerUrls },
    votersWithout: votersWithout(picture.facts, detours, member),
    isRelay: detours.some(({ relays }) => relays.includes(member)),
    detours: detours
      .filter(({ ends }) => ends.includes(member))
      .map(({ ends, relays }) => ({
        to: nameOf(ends.find((end) => end !== member)!),
        via: relays.map(nameOf),
      })),
    program: isQuoin(member) ? 'quoin' : metrics !== undefined || isOpaque ? 'etcd' : undefined,
    version: status?.version,
    release: quoinReleaseOf(member),
    priority: shownPriorityOf(picture.facts, member),
    behind: picture.leader && lag,
    syncMs: syncSeconds === undefined ? undefined : syncSeconds * 1000,
    fileBytes: status?.dbSize,
    usedBytes: status?.dbSizeInUse,
    countedBytes: status && countedBytes(member),
    quotaBytes: quotaOf(member) > 0 ? quotaOf(member) : undefined,
    watchers: metrics?.sum('etcd_debugging_mvcc_watcher_total'),
  };
}

export function backupOf({ facts }: Picture): BackupState {
  const figure = ({ metrics }: MemberFacts, name: string) => metrics?.sum(`quoin_backup_${name}`);
  const members = facts.members.filter((member) => figure(member, 'lag_seconds') !== undefined);
  if (members.length === 0) return { isOn: false };
  const uploader = members.find((member) => figure(member, 'uploader') === 1);
  const latestMs = (name: string): number =>
    1000 * Math.max(...members.map((member) => figure(member, name) ?? 0));
  return {
    isOn: true,
    uploader: uploader && nameOf(uploader),
    lagMs: 1000 * Math.min(...members.map((member) => figure(member, 'lag_seconds')!)),
    baseAtMs: latestMs('base_timestamp_seconds'),
    verifiedAtMs: latestMs('verified_timestamp_seconds'),
    isUnrestorable: restoreFaultOf(facts) !== undefined,
    isFailing: members.some((member) => figure(member, 'failing') === 1),
    isDamaged: members.some((member) => figure(member, 'damaged') === 1),
  };
}
