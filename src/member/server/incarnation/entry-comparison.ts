/**
 * A voter whose disk was rolled back forgets its vote, so a term can have a second leader, whose entries pass for the first one's.
 * A member therefore compares the content of the last request that it seems to share with each new leader.
 */

import { crc32c } from '../../../base/stdx/index.ts';
import type { AppendMessage, Entry, HeartbeatMessage, RaftNode } from '../../../raft/index.ts';
import { COMPARED_ENTRY_STEPS_MAX, HELD_APPENDS_MAX } from '../limits.ts';
import type { EntryDigest, PeerNetwork } from '../peer-network.ts';
import { ContradictionError, type MemberIncarnation } from './member-incarnation.ts';

export interface EntryComparisonParts {
  readonly node: Pick<RaftNode, 'term' | 'commitIndex' | 'lastIndex' | 'entryAt' | 'termAt'>;
  readonly network: Pick<PeerNetwork, 'incarnationOf' | 'programOf' | 'queries'>;
  readonly incarnation?: Pick<MemberIncarnation, 'isContradictedBy'> | undefined;
  /** Runs the work, and fails the member if it throws. */
  failOnThrow(work: () => void): void;
  isStopped(): boolean;
  /** Delivers a message that was held back. */
  receive(message: AppendMessage): void;
}

interface Leader {
  readonly from: bigint;
  readonly term: number;
  /** The last request that was compared. */
  comparedIndex: number;
  /** True once an append has shown where the two logs meet. */
  isMatched: boolean;
  /** Defined while a comparison is in progress. */
  held: AppendMessage[] | undefined;
}

export class EntryComparison {
  readonly #parts: EntryComparisonParts;
  #leader: Leader | undefined;

  constructor(parts: EntryComparisonParts) {
    this.#parts = parts;
  }

  /**
   * Called before Raft sees the message. Returns true if it is held back. Entries wait for the result, which costs a change of
   * leader one round trip: once a request is appended, it is the last one, and no later comparison sees the difference before it.
   */
  holds(message: AppendMessage | HeartbeatMessage): boolean {
    const { from, term, kind } = message;
    if (term < this.#parts.node.term) return false;
    let leader = this.#leader;
    if (leader === undefined || from !== leader.from || term !== leader.term) {
      leader = this.#leader = { from, term, comparedIndex: 0, isMatched: false, held: undefined };
      this.#compare(leader, message);
    } else if (kind === 'append' && !leader.isMatched && leader.held === undefined)
      this.#compare(leader, message);
    if (kind !== 'append' || leader.held === undefined) return false;
    if (leader.held.length < HELD_APPENDS_MAX) leader.held.push(message);
    return true;
  }

  #compare(leader: Leader, message: AppendMessage | HeartbeatMessage): void {
    const { node, network, failOnThrow, isStopped, receive } = this.#parts;
    // Raft assumes that the leader has the same committed entries, entries of its term, and entries up to a matching prevIndex.
    let shared = node.termAt(node.lastIndex) === leader.term ? node.lastIndex : node.commitIndex;
    if (message.kind === 'append' && message.prevIndex >= node.commitIndex) {
      leader.isMatched = node.termAt(message.prevIndex) === message.prevTerm;
      if (leader.isMatched) shared = Math.max(shared, message.prevIndex);
    }
    const { queries } = network;
    if (queries?.entryDigest === undefined || network.programOf?.(leader.from) === 'etcd') return;
    const entry = this.#lastRequest(shared);
    if (entry === undefined || entry.index <= leader.comparedIndex) return;
    const held: AppendMessage[] = [];
    leader.comparedIndex = entry.index;
    leader.held = held;
    const own = { index: entry.index, term: entry.term, checksum: crc32c(entry.data) };
    const isCommitted = entry.index <= node.commitIndex;
    queries.entryDigest(leader.from, entry.index, (theirs) => {
      if (isStopped()) return;
      // A leader that was deposed meanwhile may have replaced an entry that is not committed. Term 0 is the end of a leader's log.
      const isReplaced = theirs !== undefined && (theirs.term || leader.term) !== own.term;
      if (isCommitted || !isReplaced) failOnThrow(() => this.#judge(leader.from, own, theirs));
      leader.held = undefined;
      if (this.#leader === leader) for (const each of held) receive(each);
    });
  }

  #judge(from: bigint, own: EntryDigest & { readonly index: number }, theirs: EntryDigest | undefined): void {
    const { network, incarnation } = this.#parts;
    const leaderIncarnation = network.incarnationOf?.(from);
    const needsProof =
      leaderIncarnation !== undefined && incarnation?.isContradictedBy(leaderIncarnation) === true;
    if (theirs === undefined ? !needsProof : theirs.checksum === own.checksum) return;
    const verdict = theirs === undefined ? 'cannot show that it has' : 'lacks';
    const text = `this member has committed an entry at index ${own.index} that leader ${from.toString(16)} ${verdict}`;
    throw new ContradictionError(text, leaderIncarnation);
  }

  /** Skips empty entries, which are the same in every log. */
  #lastRequest(last: number): Entry | undefined {
    for (let step = 0; step < COMPARED_ENTRY_STEPS_MAX; step++) {
      const entry = this.#parts.node.entryAt(last - step);
      // Each initial member writes the entries of term 1 itself, with the names that its own list has.
      if (entry === undefined || entry.term === 1) return undefined;
      if (entry.data.length > 0) return entry;
    }
    return undefined;
  }
}
