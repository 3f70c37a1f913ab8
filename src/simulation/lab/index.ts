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
export { QUOIN_VERSION } from '../../rpc/wire/index.ts';
export { Operator } from './act/operator.ts';
export {
  ACTIONS_MAX,
  EVENTS_KEPT_MAX,
  KEYS_SHOWN,
  LOG_ENTRIES_SHOWN,
  MEMBERS_MAX,
  SIZE_MAX,
  SIZE_MIN,
  TITLE_CHARS_MAX,
} from './limits.ts';
export { describeAction } from './run/describe-action.ts';
export { LabRun } from './run/lab-run.ts';
export { SimRun, type SimRunOptions } from './run/sim-run.ts';
export type { RunGoal, RunHistory, RunStop, ViewableRun } from './run/viewable-run.ts';
export type { LabAction, LabActionKind } from './script/action.ts';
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
} from './script/link.ts';
export { MUTANT_NAMES, type MutantName } from './script/mutant-name.ts';
export { RANDOM_SCRIPT_MS, randomScript } from './script/random-script.ts';
export {
  DEFAULT_LAB_OPTIONS,
  type LabOptions,
  type LabScript,
  labScript,
  type TimedAction,
} from './script/script.ts';
export { assertScript, ScriptError } from './script/validate.ts';
export type {
  LabEvent,
  LabEventCause,
  LabMark,
  MarkKind,
  MemberSpan,
  MessageTrack,
  TraceLine,
  TraceValues,
} from './view/event-view.ts';
export type {
  ConfigurationView,
  EntryView,
  KeyView,
  MemberState,
  MemberView,
  ProgressView,
  TimerView,
} from './view/member-view.ts';
export type { MessageField, MessageView } from './view/message-view.ts';
export type {
  OperationKind,
  OperationStatus,
  OperationStepName,
  OperationStepView,
  OperationView,
} from './view/operation-view.ts';
export { refusalKindOf } from './view/refusal.ts';
export {
  type CutView,
  INVARIANT_NAMES,
  type InvariantName,
  type LabView,
  type ViolationView,
} from './view/view.ts';
export { LabWorld } from './world/lab-world.ts';
