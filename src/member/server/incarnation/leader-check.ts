/**
 * Checks a leader's messages against this member's log before Raft sees them. Raft takes for granted that a leader has all
 * committed entries, which is false once disks have been rolled back or two clusters have met.
 */

import { DamageError } from '../../../base/stdx/index.ts';
import {
  type AppendMessage,
  type HeartbeatMessage,
  type Message,
  NOBODY,
  type NodeId,
  type RaftNode,
  type SnapshotMessage,
} from '../../../raft/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { PeerComparison } from '../maintenance/peer-comparison.ts';
import type { PeerNetwork } from '../peer-network.ts';
import { ContradictionError, type MemberIncarnation } from './member-incarnation.ts';

export interface LeaderCheckParts {
  readonly node: Pick<RaftNode, 'term' | 'commitIndex' | 'firstIndex' | 'lastIndex' | 'termAt'>;
  readonly machine: Pick<StateMachine, 'store'>;
  readonly network: Pick<PeerNetwork, 'incarnationOf'>;
  readonly incarnation?: MemberIncarnation | undefined;
  readonly comparison: Pick<PeerComparison, 'compareWith'>;
  /** Runs the work, and fails the member if it throws. */
  failOnThrow(work: () => void): void;
  isStopped(): boolean;
}

/** Unless it returns an error, each method throws if the member must not follow the sender. */
export class LeaderCheck {
  readonly #parts: LeaderCheckParts;
  #isComparing = false;
  #leading = { from: NOBODY, term: 0, instance: '' };

  constructor(parts: LeaderCheckParts) {
    this.#parts = parts;
  }

  /** For a member that leads. A term has two leaders only if a voter has forgotten its vote, or runs twice. */
  rival(message: Message): void {
    const { node, network, incarnation } = this.#parts;
    const isOfLeader = message.kind === 'append' || message.kind === 'heartbeat';
    if (incarnation === undefined || !isOfLeader || message.term !== node.term) return;
    const text = `member ${message.from.toString(16)} leads term ${message.term}, as this member does`;
    throw new ContradictionError(text, network.incarnationOf?.(message.from));
  }

  /** A member and its clone can both win a term. Their entries then differ, but have the same indexes and terms. */
  secondProcess(
    { from, term }: AppendMessage | HeartbeatMessage,
    instance: string,
  ): ContradictionError | undefined {
    const { node, network } = this.#parts;
    const known = this.#leading;
    if (term < node.term || term < known.term) return undefined;
    if (term > known.term || from !== known.from) this.#leading = { from, term, instance };
    if (instance === this.#leading.instance) return undefined;
    const text = `two processes lead term ${term} as member ${from.toString(16)}, so one of them is a clone`;
    return new ContradictionError(text, network.incarnationOf?.(from));
  }

  /** True if the member leads as another process. A read index may arrive before the heartbeat that would show that. */
  leadsElsewhere(member: NodeId, instance: string): boolean {
    const { from, term } = this.#leading;
    return member === from && term === this.#parts.node.term && instance !== this.#leading.instance;
  }

  /**
   * A heartbeat names only entries that its receiver has acknowledged, so it reveals writes that the disk has dropped. Returns
   * false if Raft must not see it.
   */
  heartbeat({ from, term, commit }: HeartbeatMessage): boolean {
    const { node, machine, network, incarnation, comparison, failOnThrow } = this.#parts;
    if (term < node.term || commit <= node.lastIndex) return true;
    const finding = `the write-ahead log ends at index ${node.lastIndex}, but this member has acknowledged index ${commit}`;
    const damage = new DamageError(
      'log',
      `${finding}: the disk has lost writes, or the data directory is an older copy`,
    );
    const theirs = network.incarnationOf?.(from);
    if (incarnation?.id !== undefined || theirs === undefined || machine.store.revision === 1) throw damage;
    // Data without a cluster incarnation is either an older copy from before an upgrade, or that of another cluster.
    // Only its keys can tell.
    if (this.#isComparing) return false;
    this.#isComparing = true;
    const text = `${finding}, and its data is not known to belong to the leader's cluster (incarnation ${theirs})`;
    comparison.compareWith(from, (isEqual) =>
      failOnThrow(() => {
        if (!this.#parts.isStopped()) throw isEqual === true ? damage : new ContradictionError(text, theirs);
      }),
    );
    return false;
  }

  append({ from, term, prevIndex, prevTerm, entries }: AppendMessage): void {
    const { node, incarnation } = this.#parts;
    if (incarnation === undefined || term < node.term) return;
    this.#entry(from, prevIndex, prevTerm);
    const overlap = Math.min(entries.length, node.commitIndex - prevIndex);
    for (let i = 0; i < overlap; i++) this.#entry(from, entries[i]!.index, entries[i]!.term);
  }

  snapshot({ from, term, snapshot }: SnapshotMessage): void {
    const { node, network, incarnation } = this.#parts;
    if (incarnation === undefined || term < node.term) return;
    this.#entry(from, snapshot.index, snapshot.term);
    const theirs = network.incarnationOf?.(from);
    // The leader has compacted the entries that showed the contradiction.
    if (snapshot.index > node.commitIndex && incarnation.isContradictedBy(theirs)) {
      const text = `a snapshot from leader ${from.toString(16)} would replace committed entries that the cluster was found to lack`;
      throw new ContradictionError(text, theirs);
    }
  }

  /** The leader's log has an entry of `term` at `index`. Terms never fall along a log. */
  #entry(leader: bigint, index: number, term: number): void {
    const { node, network } = this.#parts;
    const nearest = Math.max(Math.min(index, node.commitIndex), node.firstIndex - 1);
    const own = node.termAt(nearest)!;
    if (term === own || term === 0 || (index > nearest && term > own) || (index < nearest && term < own))
      return;
    throw new ContradictionError(
      `this member has committed index ${nearest} in term ${own}, but leader ${leader.toString(16)} has term ${term} at index ${index}`,
      network.incarnationOf?.(leader),
    );
  }
}
