/**
 * A cluster after an event. Views never change, and unchanged parts are the same objects from one view to the
 * next, so that drawing code compares by reference.
 */
import type { MemberView } from './member-view.ts';
import type { MessageView } from './message-view.ts';
import type { OperationView } from './operation-view.ts';

/** A direction of a link through which nothing passes. */
export interface CutView {
  readonly from: number;
  readonly to: number;
}

/** A rule that was broken. */
export interface ViolationView {
  /** The event after which it was detected. */
  readonly event: number;
  readonly timeMs: number;
  readonly invariant: InvariantName;
  readonly members: readonly number[];
  /** The entry it concerns; 0: none in particular. */
  readonly index: number;
  readonly message: string;
}

export const INVARIANT_NAMES = [
  'election-safety',
  'log-matching',
  'leader-completeness',
  'state-machine-safety',
  'commit-by-quorum',
  'kept-promises',
  'linearizability',
  'member-state',
] as const;

export type InvariantName = (typeof INVARIANT_NAMES)[number];

export interface LabView {
  /** The event's number; 0 before the first. */
  readonly event: number;
  /** Simulated. */
  readonly timeMs: number;
  /** Fingerprint of all that happened so far, 16 hexadecimal digits. */
  readonly hash: string;
  /** By number, absent ones included: `members[i].id === i + 1`. */
  readonly members: readonly MemberView[];
  /** Under way. */
  readonly messages: readonly MessageView[];
  readonly cuts: readonly CutView[];
  /** All so far, oldest first. */
  readonly operations: readonly OperationView[];
  readonly violations: readonly ViolationView[];
  /**
   * The error of a change of the members or the leader since the last action, or empty. It makes no event of its own,
   * because shared links count events.
   */
  readonly refusedChange: string;
}
