/**
 * Linearizable reads without the log (thesis 6.4). A leader notes its commit index as a read arrives, makes
 * sure by a round of heartbeats that it still led after that, and then answers with the noted index.
 *
 * Rounds are numbered within a term. All reads that arrive between two updates share one round, whose number
 * travels in the heartbeats and comes back in their responses; a round that a quorum has answered confirms
 * every earlier one. Since a number is never used twice in a term and responses of other terms are dropped,
 * an old response cannot release a new read.
 */
import { assert } from '../../base/stdx/index.ts';
import type { NodeId } from '../entry.ts';
import { WAITING_READS_MAX } from '../limits.ts';
import type { ReadState } from '../update.ts';

/** A read this leader was asked to confirm. */
export interface WaitingRead {
  /** The asking node: this one, or the follower that forwarded the request. */
  readonly from: NodeId;
  readonly context: bigint;
  /** The highest index that any node may have committed when it was asked. */
  readonly index: number;
  /** Confirmed once a quorum has answered this round. */
  readonly round: number;
}

/** A read that came before this leader had committed an entry of its term. */
export interface PostponedRead {
  readonly from: NodeId;
  readonly context: bigint;
}

export class ReadQueue {
  /** Ascending by round. */
  #waiting: WaitingRead[] = [];
  #postponed: PostponedRead[] = [];
  /** Reads sent to the leader: those of the present and of the previous election time-out. */
  #forwarded = new Set<bigint>();
  #forwardedBefore = new Set<bigint>();
  #forwardedTicks = 0;
  /** The forwarded reads whose index is not committed yet. It may never be, so the owner must not wait for it. */
  #tentative: ReadState[] = [];
  /** The last round whose heartbeats were sent in this term. */
  round = 0;
  /** Reads wait for a round that has not begun. */
  roundWanted = false;
  /** The round of the oldest read that a quorum has confirmed, but that waits to learn what a follower has committed; or 0. */
  blockedRound = 0;
  #lastContext = 0n;

  /** For the next update. */
  states: ReadState[] = [];
  dropped: bigint[] = [];

  get full(): boolean {
    const forwarded = this.#forwarded.size + this.#forwardedBefore.size;
    return this.#waiting.length + this.#postponed.length + forwarded >= WAITING_READS_MAX;
  }

  /** Checks that a context of this node is new. */
  useContext(context: bigint): void {
    assert(context > this.#lastContext, 'read contexts ascend');
    this.#lastContext = context;
  }

  wait(from: NodeId, context: bigint, index: number): void {
    this.#waiting.push({ from, context, index, round: this.round + 1 });
    this.roundWanted = true;
  }

  postpone(from: NodeId, context: bigint): void {
    this.#postponed.push({ from, context });
  }

  takePostponed(): readonly PostponedRead[] {
    const postponed = this.#postponed;
    this.#postponed = [];
    return postponed;
  }

  get hasPostponed(): boolean {
    return this.#postponed.length > 0;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Begins the round that reads are waiting for, if any; its heartbeats leave now. */
  beginRound(): void {
    if (!this.roundWanted) return;
    this.roundWanted = false;
    this.round++;
  }

  /** A quorum has answered `round`: takes the reads this confirms, up to the first that is not covered. */
  takeConfirmed(round: number, isCovered: (read: WaitingRead) => boolean): readonly WaitingRead[] {
    const waiting = this.#waiting;
    let count = 0;
    while (count < waiting.length && waiting[count]!.round <= round && isCovered(waiting[count]!)) count++;
    const next = waiting[count]?.round ?? 0;
    this.blockedRound = next <= round ? next : 0;
    return count === 0 ? [] : this.#waiting.splice(0, count);
  }

  /** Called when leadership ends. Removes and returns all unconfirmed reads, and resets the round counter. */
  takeAll(): readonly PostponedRead[] {
    const all: PostponedRead[] = [...this.#waiting, ...this.#postponed];
    this.#waiting = [];
    this.#postponed = [];
    this.round = 0;
    this.blockedRound = 0;
    this.roundWanted = false;
    return all;
  }

  forward(context: bigint): void {
    this.#forwarded.add(context);
  }

  /** True if the forwarded read was still waiting for a response. Only the first response counts. */
  takeForwarded(context: bigint): boolean {
    return this.#forwarded.delete(context) || this.#forwardedBefore.delete(context);
  }

  holdTentative(context: bigint, index: number): void {
    this.#tentative.push({ context, index });
  }

  /** Confirms the reads whose tentative index is now committed, and forgets those that have ended otherwise. */
  releaseTentative(committed: number): void {
    if (this.#tentative.length === 0) return;
    this.#tentative = this.#tentative.filter((read) => {
      if (read.index <= committed && this.takeForwarded(read.context)) this.states.push(read);
      return this.#isForwarded(read.context);
    });
  }

  #isForwarded(context: bigint): boolean {
    return this.#forwarded.has(context) || this.#forwardedBefore.has(context);
  }

  /** The leader changed: the forwarded reads cannot be answered any more. */
  dropForwarded(): void {
    this.dropped.push(...this.#forwardedBefore, ...this.#forwarded);
    this.#forwardedBefore.clear();
    this.#forwarded.clear();
  }

  /**
   * Drops forwarded reads after one to two times `ticksMax`, assuming that the request or response was lost.
   */
  tickForwarded(ticksMax: number): void {
    if (++this.#forwardedTicks < ticksMax) return;
    this.#forwardedTicks = 0;
    if (this.#forwardedBefore.size > 0) this.dropped.push(...this.#forwardedBefore);
    this.#forwardedBefore = this.#forwarded;
    this.#forwarded = new Set();
  }
}
