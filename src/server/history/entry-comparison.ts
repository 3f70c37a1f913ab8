/**
 * A voter whose disk was rolled back forgets its vote, so a term can have a second leader, whose entries pass for the first one's.
 * A member therefore compares the content of its last committed request with the log of each new leader.
 */
import {
  type AppendMessage,
  type Entry,
  type HeartbeatMessage,
  NOBODY,
  type RaftNode,
} from '../../raft/index.js';
import { crc32c } from '../../stdx/index.js';
import { COMPARED_ENTRY_STEPS_MAX, HELD_APPENDS_MAX } from '../limits.js';
import type { PeerNetwork } from '../peer-network.js';
import { ContradictionError, type MemberHistory } from './member-history.js';

export interface EntryComparisonParts {
  readonly node: Pick<RaftNode, 'term' | 'commitIndex' | 'lastIndex' | 'entryAt'>;
  readonly network: Pick<PeerNetwork, 'historyOf' | 'programOf' | 'questions'>;
  readonly history?: Pick<MemberHistory, 'isContradictedBy'> | undefined;
  /** Runs the work, and fails the member if it throws. */
  guard(work: () => void): void;
  isStopped(): boolean;
  /** Delivers a message that was held back. */
  receive(message: AppendMessage): void;
}

export class EntryComparison {
  readonly #parts: EntryComparisonParts;
  #leader = { from: NOBODY, term: 0 };
  /** Defined while the first leader is being asked. */
  #held: AppendMessage[] | undefined;
  #hasFollowed = false;

  constructor(parts: EntryComparisonParts) {
    this.#parts = parts;
  }

  /**
   * Called before Raft sees the message. Returns true if it is held back. Only the first leader's entries wait for the result,
   * because a start is when a member meets another branch, and a change of leader must stay fast.
   */
  holds(message: AppendMessage | HeartbeatMessage): boolean {
    const { from, term } = message;
    if (term < this.#parts.node.term) return false;
    if (from !== this.#leader.from || term !== this.#leader.term) this.#ask(from, term);
    if (message.kind !== 'append') return false;
    this.#hasFollowed ||= this.#held === undefined;
    if (this.#held !== undefined && this.#held.length < HELD_APPENDS_MAX) this.#held.push(message);
    return this.#held !== undefined;
  }

  #ask(from: bigint, term: number): void {
    const { network, history, guard, isStopped, receive } = this.#parts;
    const leader = { from, term };
    this.#leader = leader;
    this.#held = undefined;
    const { questions } = network;
    const entry = this.#lastRequest(term);
    if (entry === undefined || questions?.entryChecksum === undefined || network.programOf?.(from) === 'etcd')
      return;
    const own = crc32c(entry.data);
    if (!this.#hasFollowed) this.#held = [];
    questions.entryChecksum(from, entry.index, (theirs) => {
      if (isStopped()) return;
      guard(() => {
        const leaderHistory = network.historyOf?.(from);
        const needsProof = leaderHistory !== undefined && history?.isContradictedBy(leaderHistory) === true;
        if (theirs === own || (theirs === undefined && !needsProof)) return;
        const verdict = theirs === undefined ? 'cannot show that it has' : 'lacks';
        const text = `this member has committed an entry at index ${entry.index} that leader ${from.toString(16)} ${verdict}`;
        throw new ContradictionError(text, leaderHistory);
      });
      if (this.#leader !== leader) return;
      const held = this.#held ?? [];
      this.#held = undefined;
      for (const message of held) receive(message);
    });
  }

  /** Empty entries are the same in every log. Entries of the leader's own term must be its own even before they are committed. */
  #lastRequest(leaderTerm: number): Entry | undefined {
    const { node } = this.#parts;
    const last = node.entryAt(node.lastIndex)?.term === leaderTerm ? node.lastIndex : node.commitIndex;
    for (let step = 0; step < COMPARED_ENTRY_STEPS_MAX; step++) {
      const entry = node.entryAt(last - step);
      // Each founder writes the entries of term 1 itself, with the names that its own list has.
      if (entry === undefined || entry.term === 1) return undefined;
      if (entry.data.length > 0) return entry;
    }
    return undefined;
  }
}
