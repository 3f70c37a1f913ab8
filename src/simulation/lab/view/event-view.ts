import type { LabTraceEvent } from './failover-event.ts';

export type LabEventCause =
  'start' | 'message' | 'timer' | 'disk' | 'client' | 'snapshot' | 'action' | 'member';

/** One line of the core's trace: what a member decided, and why. */
export interface TraceLine {
  readonly member: number;
  readonly term: number;
  readonly kind: LabTraceEvent['kind'];
  /** `m1@3 became leader: votes-won`. */
  readonly text: string;
  /** The same as values by name, members by number, for texts in other languages: `role`, `reason`, `lastIndex`. */
  readonly values: TraceValues;
}

export type TraceValues = Readonly<Record<string, string | number>>;

/** One step of a run: the smallest piece of it that changes the picture. */
export interface LabEvent {
  readonly event: number;
  readonly timeMs: number;
  readonly cause: LabEventCause;
  /** Where it happened; 0: nowhere in particular. */
  readonly member: number;
  /** The id of the delivered message; 0 if there is none. */
  readonly message: number;
  /** The description of an action. */
  readonly action: string;
  readonly lines: readonly TraceLine[];
}

/** Events that get a mark on the time line. */
export type MarkKind =
  | 'election'
  | 'leader'
  | 'step-down'
  | 'crash'
  | 'restart'
  | 'pause'
  | 'resume'
  | 'partition'
  | 'heal'
  | 'commit'
  | 'snapshot'
  | 'membership'
  | 'violation';

export interface LabMark {
  readonly event: number;
  readonly timeMs: number;
  readonly kind: MarkKind;
  readonly member: number;
}

/** A period in which a member kept one state, role and term. The member's next span ends it. */
export interface MemberSpan {
  readonly member: number;
  readonly fromMs: number;
  readonly fromEvent: number;
  readonly state: string;
  readonly role: string;
  readonly term: number;
}

/** A message's whole journey, for the space-time diagram. */
export interface MessageTrack {
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly term: number;
  readonly sentMs: number;
  readonly sentEvent: number;
  readonly arrivesMs: number;
  readonly fate: 'flying' | 'delivered' | 'lost';
  /** 0 while it flies. */
  readonly endEvent: number;
}
