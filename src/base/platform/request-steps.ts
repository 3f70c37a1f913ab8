/** The steps in which a request spends its time. docs/guides/slow-requests.md explains each. */
export type Step =
  | 'receive'
  | 'queue'
  | 'auth'
  | 'election'
  | 'forward'
  | 'log-sync'
  | 'quorum'
  | 'backend'
  | 'apply'
  | 'read-index'
  | 'catch-up'
  | 'read'
  | 'lock'
  | 'send'
  | 'stall'
  | 'other';

/**
 * What a request does from a certain moment on. Three values are no steps: `handle` is the work of the request's own method,
 * and `propose` and `slices` are divided into steps later, if someone asks.
 */
export type Phase = Step | 'handle' | 'propose' | 'slices';

/** A request that keeps a record of its phases. */
export interface PhaseRecorder {
  /** `detail` is the request's ID for `propose`, the times of its entry for `apply`, and the first key for `read`. */
  enter?(phase: Phase, detail?: unknown): void;
}

/** One element of that record, which is a list from the newest phase to the oldest. */
export interface PhaseMark {
  readonly phase: Phase;
  readonly at: number;
  readonly detail: unknown;
  readonly previous: PhaseMark | undefined;
}
