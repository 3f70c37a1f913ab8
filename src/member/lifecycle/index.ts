/**
 * Decides when a member may start, when it must stop, and how it recovers. The folder `server` implements a running
 * member; this folder covers the time before and between its runs, and the automatic maintenance that steers it.
 *
 * Start with `supervisor.ts`, which opens and closes the member, and then read `recovery.ts`. The subfolders are
 * `start/` (bootstrapping, joining and restarting), `repair/` (replacing damaged files with data from peers),
 * `autopilot/` (keeping the membership in line with the desired members), `space/` (automatic defragmentation and
 * disarming NOSPACE), `withdrawal/` (a member stops serving for lack of memory) and `incarnation/`.
 *
 * Two names in the code need a definition. A "history" is a cluster incarnation: it tells apart separate clusters that
 * have the same cluster ID, as after a restore or `--force-new-cluster`. A "copy" is a preserved data directory in
 * `copies/`.
 */

export type { ProposalTarget, SendProposal } from './autopilot/enrolment.js';
export { isSilent } from './autopilot/evidence.js';
export { JOIN_MARK_NAME, joinMarkText } from './autopilot/join-mark.js';
export type { AutopilotSettings } from './autopilot/settings.js';
export { Closing } from './closing.js';
export type { Condition, Conflict } from './condition.js';
export type { Copy, CopyNote, CopyStore } from './copies.js';
export {
  INCARNATION_NAME,
  type IncarnationRecord,
  readIncarnation,
  writeIncarnation,
} from './incarnation/incarnation-file.js';
export type { Opening, StartPorts } from './opening.js';
export { askPeer, askRevisionAges } from './peer-report.js';
export type { DatabaseVolume, IdlePorts, MemberFiles, PeerClient } from './ports.js';
export { PresenceFile } from './presence-file.js';
export { clearDamageMark, DAMAGE_MARK_NAME, damageMarkText, readDamageMark } from './repair/damage-mark.js';
export { lastRevision } from './repair/last-write.js';
export {
  type BootstrapOptions,
  type BootstrapPorts,
  type Bootstrapped,
  bootstrapMember,
  type NetworkIdentity,
  type RaftChoices,
} from './start/bootstrap.js';
export { BootstrapError } from './start/bootstrap-error.js';
export { AbandonedError, CancellableWait } from './start/cancellable-wait.js';
export { type FirstStart, firstStart, type Waiting } from './start/first-start.js';
export { type OwnReport, parseReport, REPORT_HEADER, tokenHash } from './start/member-report.js';
export {
  isRunning,
  PeerPoller,
  type PeerResponse,
  type PeerResponses,
  type RunningResponse,
} from './start/peer-poller.js';
export { raisedTerm, restoredLogStart } from './start/restored-log.js';
export { type ServerEnd, Supervisor, type SupervisorPorts, type SupervisorSettings } from './supervisor.js';
export { foreignLogText } from './ways-out.js';
