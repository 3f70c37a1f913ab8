/** A client's operation and its progress. */
export type OperationKind = 'put' | 'delete' | 'compare-and-put' | 'read' | 'serializable-read' | 'compact';

/**
 * The steps of a change are: received, held (only if the member had lost contact), repeated (only if it was lost with a leader), forwarded (only if
 * another member leads), appended, replicated, committed, applied, answered. Those of a linearizable read are:
 * received, asked-leader (only if another member leads), heartbeat-round, read-index, applied, answered. Those
 * of a serializable read are: received, answered.
 */
export type OperationStepName =
  | 'received'
  | 'held'
  | 'repeated'
  | 'forwarded'
  | 'appended'
  | 'replicated'
  | 'committed'
  | 'asked-leader'
  | 'heartbeat-round'
  | 'read-index'
  | 'applied'
  | 'answered';

export interface OperationStepView {
  readonly step: OperationStepName;
  /** When it was done; undefined: not yet. */
  readonly ms: number | undefined;
  readonly event: number | undefined;
}

export type OperationStatus = 'open' | 'answered' | 'refused' | 'lost';

export interface OperationView {
  /** Counts up from 1. */
  readonly id: number;
  readonly kind: OperationKind;
  readonly key: string;
  readonly value: string;
  /** The member that was asked. */
  readonly via: number;
  readonly calledMs: number;
  readonly calledEvent: number;
  readonly status: OperationStatus;
  readonly respondedMs: number | undefined;
  readonly respondedEvent: number | undefined;
  /** A read's value, `(none)` for an absent key, or an error message; empty while open. */
  readonly result: string;
  /** The revision in the response's header; 0 if there is none. */
  readonly revision: number;
  /** A read did not find its key. */
  readonly isAbsent: boolean;
  /** A read returned another value than that of the newest change that was acknowledged before it began. */
  readonly stale: boolean;
  /**
   * The role of the asked member, if it held the change back because it had not heard from a majority, or from its
   * leader.
   */
  readonly heldBy: 'leader' | 'follower' | undefined;
  /** True for as long as it does so. */
  readonly isHeld: boolean;
  /** How often a change was proposed again. */
  readonly repeats: number;
  /** The entry of a change; 0: none yet. */
  readonly index: number;
  readonly term: number;
  /**
   * The members that hold the entry durably or, for a read, that confirmed its round; and the number of
   * voters.
   */
  readonly copies: readonly number[];
  readonly voters: number;
  /** The index that a linearizable read waits for; 0: unknown yet. */
  readonly readIndex: number;
  /** The leader whose round of heartbeats confirms a read, and the commit index that it noted; 0: no round. */
  readonly roundLeader: number;
  readonly roundIndex: number;
  readonly steps: readonly OperationStepView[];
}
