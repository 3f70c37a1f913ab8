/**
 * Decides when a member may start, when it must stop, and how it recovers. The folder `server` implements a running
 * member; this folder covers the time before and between its runs, and the automatic maintenance that steers it.
 *
 * Start with `supervisor.ts`, which opens and closes the member, and then read `recovery.ts`. The subfolders are
 * `start/` (bootstrapping, joining and restarting), `repair/` (replacing damaged files with data from peers),
 * `autopilot/` (keeping the membership in line with the desired members), `space/` (automatic defragmentation and
 * disarming NOSPACE), `withdrawal/` (a member stops serving for lack of memory), `replacement/` (a
 * cluster stops serving because a restore has replaced it) and `incarnation/`.
 *
 * Two names in the code need a definition. A "history" is a cluster incarnation: it tells apart separate clusters that
 * have the same cluster ID, as after a restore or `--force-new-cluster`. A "copy" is a preserved data directory in
 * `copies/`.
 */

export { REPORT_HEADER } from '../server/index.ts';
export type { ProposalTarget, SendProposal } from './autopilot/enrolment.ts';
export { isSilent } from './autopilot/evidence.ts';
export { JOIN_MARK_NAME, joinMarkText } from './autopilot/join-mark.ts';
export { type ArchiveEvidence, obstacleToFounding, obstacleToJoining } from './autopilot/obstacles.ts';
export type { AutopilotSettings } from './autopilot/settings.ts';
export { Closing } from './closing.ts';
export type { Condition, Conflict } from './condition.ts';
export type { Copy, CopyNote, CopyStore } from './copies.ts';
export {
  INCARNATION_NAME,
  type IncarnationRecord,
  readIncarnation,
  writeIncarnation,
} from './incarnation/incarnation-file.ts';
export type { Opening, StartPorts } from './opening.ts';
export { askPeer, askRevisionAges } from './peer-report.ts';
export type { DatabaseVolume, IdlePorts, MemberFiles, PeerClient } from './ports.ts';
export { PresenceFile } from './presence-file.ts';
export { clearDamageMark, DAMAGE_MARK_NAME, damageMarkText, readDamageMark } from './repair/damage-mark.ts';
export { lastRevision } from './repair/last-write.ts';
export type { ReplacementRecords } from './replacement/records.ts';
export {
  type BootstrapOptions,
  type BootstrapPorts,
  type Bootstrapped,
  bootstrapMember,
  type NetworkIdentity,
  type RaftChoices,
} from './start/bootstrap.ts';
export { BootstrapError } from './start/bootstrap-error.ts';
export { AbandonedError, CancellableWait } from './start/cancellable-wait.ts';
export { type FirstStart, firstStart, foundingOf, type Waiting } from './start/first-start.ts';
export { type HeldSecrets, type OwnReport, parseReport, tokenHash } from './start/member-report.ts';
export {
  isRunning,
  PeerPoller,
  type PeerResponse,
  type PeerResponses,
  type RunningResponse,
} from './start/peer-poller.ts';
export { raisedTerm, restoredLogStart } from './start/restored-log.ts';
export { type ServerEnd, Supervisor, type SupervisorPorts, type SupervisorSettings } from './supervisor.ts';
export { foreignLogText } from './ways-out.ts';
