/**
 * Cluster and member IDs follow from the settings, so they recur: after a restore, after `--force-new-cluster`, and
 * when members start without their volumes. The identity of a cluster incarnation does
 * not recur. This is what a running member needs to know about its own incarnation.
 */
import type { Entry } from '../../../raft/index.ts';

/** Only a restored member keeps peers out in this way. */
export interface AdmittedPeers {
  /** While this is true, only vetted peers are admitted, and no report of this member's removal is believed. */
  readonly isVetting: boolean;
  /** The peers that were admitted, but may have begun with another state. The member does not publish itself through them. */
  readonly unconfirmed: readonly bigint[];
  /** Calls back when {@link unconfirmed} has been emptied, and when the vetting has ended. */
  onVetting(listener: () => void): void;
  isVetted(peer: bigint): boolean;
  /** False for a peer that is not vetted, or that may belong to the cluster from before a restore. No message passes then. */
  admits(peer: bigint): boolean;
  /** False during the vetting if another process was vetted under this ID. */
  admitsInstance(peer: bigint, instance: string): boolean;
  /**
   * True for an unknown ID while a member of a restore is kept out. Its messages are accepted only if it reports an
   * incarnation.
   */
  isUnlisted(peer: bigint): boolean;
}

export interface MemberIncarnation {
  /** Undefined while the member has none. */
  readonly id: string | undefined;
  /** Tells this opening of the member from every other, and from a clone. */
  readonly instance: string;
  readonly peers: AdmittedPeers;
  /**
   * True only if the other incarnation is known to differ from this one. An unknown incarnation does not count as
   * different.
   */
  differsFrom(other: string | undefined): boolean;
  /**
   * True if a start with `--force-new-cluster` has removed the member. It may still serve the earlier incarnation, and
   * is not told to stop.
   */
  hasSplitOff(member: bigint): boolean;
  /** True if a leader of that incarnation has contradicted this member's log, and the member has not caught up since. */
  isContradictedBy(other: string | undefined): boolean;
  /**
   * A member's publication was applied. `isFirst` is true for the first one in a cluster that this member has
   * bootstrapped.
   */
  notePublication(entry: Entry, isFirst: boolean, revision: number): void;
  /** Reports a peer of another incarnation, or a second process with a member's ID. */
  noteConflict(kind: 'history' | 'twin', text: string): void;
}

/** The leader lacks what this member has committed. The member must stop, and nothing may replace its files. */
export class ContradictionError extends Error {
  override readonly name = 'ContradictionError';
  readonly leaderIncarnation: string | undefined;

  constructor(message: string, leaderIncarnation: string | undefined) {
    super(message);
    this.leaderIncarnation = leaderIncarnation;
  }
}

/** A record in the archive that a restore has replaced this cluster. */
export interface Replacement {
  readonly id: string;
  /** A sentence that says when and where. */
  readonly text: string;
}

/** The member stops taking part, because its cluster has been replaced. */
export class ReplacedError extends Error {
  override readonly name = 'ReplacedError';
  readonly replacement: Replacement;

  constructor(replacement: Replacement) {
    super(replacement.text);
    this.replacement = replacement;
  }
}
