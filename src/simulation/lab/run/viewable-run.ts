/** A run that can be looked at and wound back and forth, made by a script or by a simulation. */
import type { LabEvent, LabMark, MemberSpan, MessageTrack } from '../view/event-view.ts';
import type { OperationView } from '../view/operation-view.ts';
import type { LabView } from '../view/view.ts';

/** The run stops at whichever goal comes first. Without a goal it continues until no events are left. */
export interface RunGoal {
  /** All that happens up to this time has happened. */
  readonly ms?: number;
  /** This event has happened. */
  readonly event?: number;
  /** So many more events have happened. */
  readonly events?: number;
  /** Called after each event. */
  readonly pauseWhen?: ((view: LabView) => boolean) | undefined;
}

/** Which goal was reached; `over`: nothing is left to happen. */
export type RunStop = 'time' | 'event' | 'paused' | 'over';

/** Lists that only grow, in order of time. */
export interface RunHistory {
  readonly spans: readonly MemberSpan[];
  readonly marks: readonly LabMark[];
  readonly messages: readonly MessageTrack[];
  readonly operations: readonly OperationView[];
}

export interface ViewableRun {
  /** True if it takes actions. */
  readonly canAct: boolean;
  readonly eventCount: number;
  /** The oldest event whose view is still there. */
  readonly firstEvent: number;
  /** How far it has come; at or after its last event. */
  readonly timeMs: number;
  /** Fingerprint of all that happened. */
  readonly hash: string;
  view(): LabView;
  viewAt(event: number): LabView;
  /**
   * Moments within an event, before its own view: a member commits, applies and answers a client's change at the same
   * time, and counts the vote that makes it leader; each of these is one. Most events have none.
   */
  momentsOf(event: number): readonly LabView[];
  event(event: number): LabEvent;
  timeOfEvent(event: number): number;
  /** The last event at or before a time. */
  eventAt(ms: number): number;
  history(): RunHistory;
  step(): Promise<boolean>;
  runUntil(goal: RunGoal): Promise<RunStop>;
}
