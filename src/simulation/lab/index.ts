/**
 * The engine of the Raft Lab, whose page is in `web/lab`. It runs real members in the simulator, applies the user's
 * actions to them, and describes the cluster after each event. Runs are deterministic, so a link that contains a script
 * replays its run.
 *
 * - `script` defines the actions, and how a script is validated and encoded as a link.
 * - `world` builds the simulated cluster, `act` performs the actions, and `client` sends the requests.
 * - `view` describes members, logs and messages for the page, and `record` records what has happened.
 * - `mutant` breaks parts of a member on purpose, to show why they are needed.
 *
 * Start with `script/script.ts` and `run/lab-run.ts`.
 */
export { QUOIN_VERSION } from '../../rpc/wire/index.js';
export { Operator } from './act/operator.js';
export {
  ACTIONS_MAX,
  EVENTS_KEPT_MAX,
  KEYS_SHOWN,
  LOG_ENTRIES_SHOWN,
  MEMBERS_MAX,
  SIZE_MAX,
  SIZE_MIN,
  TITLE_CHARS_MAX,
} from './limits.js';
export { describeAction } from './run/describe-action.js';
export { LabRun } from './run/lab-run.js';
export { SimRun, type SimRunOptions } from './run/sim-run.js';
export type { RunGoal, RunHistory, RunStop, ViewableRun } from './run/viewable-run.js';
export type { LabAction, LabActionKind } from './script/action.js';
export {
  decodeFragment,
  encodeScript,
  encodeSimLink,
  type LabLink,
  LinkError,
  NewerLinkError,
  OutdatedLinkError,
  type Place,
  type RunEnd,
} from './script/link.js';
export { MUTANT_NAMES, type MutantName } from './script/mutant-name.js';
export { RANDOM_SCRIPT_MS, randomScript } from './script/random-script.js';
export {
  DEFAULT_LAB_OPTIONS,
  type LabOptions,
  type LabScript,
  labScript,
  type TimedAction,
} from './script/script.js';
export { assertScript, ScriptError } from './script/validate.js';
export type {
  LabEvent,
  LabEventCause,
  LabMark,
  MarkKind,
  MemberSpan,
  MessageTrack,
  TraceLine,
  TraceValues,
} from './view/event-view.js';
export type {
  ConfigurationView,
  EntryView,
  KeyView,
  MemberState,
  MemberView,
  ProgressView,
  TimerView,
} from './view/member-view.js';
export type { MessageField, MessageView } from './view/message-view.js';
export type {
  OperationKind,
  OperationStatus,
  OperationStepName,
  OperationStepView,
  OperationView,
} from './view/operation-view.js';
export {
  type CutView,
  INVARIANT_NAMES,
  type InvariantName,
  type LabView,
  type ViolationView,
} from './view/view.js';
export { LabWorld } from './world/lab-world.js';
