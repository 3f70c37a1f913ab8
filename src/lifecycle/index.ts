export { Autopilot, type AutopilotParts } from './autopilot/autopilot.js';
export { Enrolment, type ProposalTarget, type SendProposal } from './autopilot/enrolment.js';
export { type AutopilotSettings, urlsOf, wantedOf } from './autopilot/settings.js';
export { SpaceKeeper } from './autopilot/space-keeper.js';
export { Closing } from './closing.js';
export type { Condition, Conflict } from './condition.js';
export type { Copy, CopyNote, CopyStore } from './copies.js';
export {
  clearDamageMark,
  DAMAGE_MARK_NAME,
  damageMarkText,
  readDamageMark,
  writeDamageMark,
} from './repair/damage-mark.js';
export { RepairImpossibleError } from './repair/remedy.js';
export { Repair } from './repair/repair.js';
export {
  type BootstrapOptions,
  type BootstrapPorts,
  type Bootstrapped,
  bootstrapMember,
  type NetworkIdentity,
  type RaftChoices,
} from './start/bootstrap.js';
export { BootstrapError } from './start/bootstrap-error.js';
export { type FirstStart, firstStart, type Waiting } from './start/first-start.js';
export { OwnReport, parseReport, REPORT_HEADER } from './start/member-report.js';
export { AbandonedError, Patience } from './start/patience.js';
export { PeerSurvey } from './start/peer-survey.js';
