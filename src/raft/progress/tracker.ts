/** The configuration in force, with the progress of each of its members and the votes of the present election. */
import { assert } from '../../base/stdx/index.ts';
import { compareIds } from '../confchange/conf-state.ts';
import type { ConfState, NodeId } from '../entry.ts';
import { jointIndex, jointVote } from '../quorum/joint.ts';
import type { VoteResult } from '../quorum/majority.ts';
import { majorityVote } from '../quorum/majority.ts';
import { Inflights } from './inflights.ts';
import { Progress } from './progress.ts';

export interface VoteTally {
  readonly granted: number;
  readonly rejected: number;
  readonly result: VoteResult;
}

/** Members by id: the progress to keep, or null for one that has to be created. */
export type TrackedNodes = ReadonlyMap<NodeId, Progress | null>;

export class Tracker {
  readonly #inflightMessagesMax: number;
  readonly #inflightBytesMax: number;
  readonly #inflightMessagesMaxOf: ((id: NodeId) => number) | undefined;
  confState: ConfState;
  /** All members by ascending id: the order in which they are sent to. */
  members: readonly Progress[] = [];
  #byId = new Map<NodeId, Progress>();
  #incoming: readonly Progress[] = [];
  #outgoing: readonly Progress[] = [];
  readonly #votes = new Map<NodeId, boolean>();
  readonly #scratchIncoming: number[] = [];
  readonly #scratchOutgoing: number[] = [];

  constructor(
    confState: ConfState,
    inflightMessagesMax: number,
    inflightBytesMax: number,
    inflightMessagesMaxOf?: (id: NodeId) => number,
  ) {
    this.#inflightMessagesMaxOf = inflightMessagesMaxOf;
    this.#inflightMessagesMax = inflightMessagesMax;
    this.#inflightBytesMax = inflightBytesMax;
    this.confState = confState;
  }

  get(id: NodeId): Progress | null {
    return this.#byId.get(id) ?? null;
  }

  tracked(): TrackedNodes {
    return this.#byId;
  }

  /**
   * Switches to `confState`. A new member is probed from the last entry on: usually it has no entries, which
   * one rejection and its hint reveal. It counts as active, so that check-quorum does not depose the leader
   * because of it.
   */
  switchTo(confState: ConfState, nodes: TrackedNodes, lastIndex: number): void {
    const next = new Map<NodeId, Progress>();
    for (const id of [...nodes.keys()].sort(compareIds)) {
      let progress = nodes.get(id) ?? null;
      if (progress === null) {
        progress = new Progress(id, Math.max(lastIndex, 1), this.#newInflights(id));
        progress.recentActive = true;
      }
      next.set(id, progress);
    }
    this.confState = confState;
    this.#byId = next;
    this.members = [...next.values()];
    for (const progress of this.members) progress.learner = confState.learners.includes(progress.id);
    this.#incoming = this.#half(confState.voters);
    this.#outgoing = this.#half(confState.votersOutgoing);
  }

  /** Starts all progress afresh, as a node does whenever its role or term changes. */
  resetProgress(self: NodeId, lastIndex: number): void {
    const nodes = new Map<NodeId, Progress>();
    for (const { id } of this.members) {
      const progress = new Progress(id, lastIndex + 1, this.#newInflights(id));
      if (id === self) progress.match = lastIndex;
      nodes.set(id, progress);
    }
    this.switchTo(this.confState, nodes, lastIndex);
  }

  #newInflights(id: NodeId): Inflights {
    const raisedMax = (): number => this.#inflightMessagesMaxOf?.(id) ?? 0;
    return new Inflights(this.#inflightMessagesMax, this.#inflightBytesMax, raisedMax);
  }

  #half(ids: readonly NodeId[]): readonly Progress[] {
    return ids.map((id) => {
      const progress = this.#byId.get(id);
      assert(progress !== undefined, 'every voter is tracked');
      return progress;
    });
  }

  get joint(): boolean {
    return this.#outgoing.length > 0;
  }

  isVoter(id: NodeId): boolean {
    const { voters, votersOutgoing } = this.confState;
    return voters.includes(id) || votersOutgoing.includes(id);
  }

  /** True if `id` alone decides. */
  isOnlyVoter(id: NodeId): boolean {
    return this.#incoming.length === 1 && this.#outgoing.length === 0 && this.#incoming[0]!.id === id;
  }

  /** The voters of both halves, each once, ascending. */
  voterIds(): readonly NodeId[] {
    const { voters, votersOutgoing } = this.confState;
    if (votersOutgoing.length === 0) return voters;
    return [...new Set([...voters, ...votersOutgoing])].sort(compareIds);
  }

  /** The highest index that is durable on a quorum. */
  committedIndex(): number {
    const incoming = this.#scratchIncoming;
    const outgoing = this.#scratchOutgoing;
    incoming.length = 0;
    outgoing.length = 0;
    for (const progress of this.#incoming) incoming.push(progress.match);
    for (const progress of this.#outgoing) outgoing.push(progress.match);
    return jointIndex(incoming, outgoing);
  }

  /** The latest read-confirmation round that a quorum has answered. */
  confirmedReadRound(): number {
    return jointIndex(
      this.#incoming.map((progress) => progress.readRound),
      this.#outgoing.map((progress) => progress.readRound),
    );
  }

  /** True if the members heard from since the last check are a quorum (check-quorum, thesis 6.2). */
  quorumActive(): boolean {
    return this.#isQuorum(({ recentActive }) => recentActive);
  }

  /** True if these two nodes alone are a quorum. Neither need be a voter. */
  areQuorum(a: NodeId, b: NodeId): boolean {
    return this.#isQuorum(({ id }) => id === a || id === b);
  }

  #isQuorum(counts: (progress: Progress) => boolean): boolean {
    const half = (members: readonly Progress[]): VoteResult => {
      let counted = 0;
      for (const progress of members) if (counts(progress)) counted++;
      return majorityVote(members.length, counted, members.length - counted);
    };
    return jointVote(half(this.#incoming), half(this.#outgoing)) === 'won';
  }

  /** The responses in the current campaign, by voter. */
  get votes(): ReadonlyMap<NodeId, boolean> {
    return this.#votes;
  }

  clearVotes(): void {
    this.#votes.clear();
  }

  /** Only a voter's first response counts; later ones are ignored. */
  recordVote(id: NodeId, granted: boolean): void {
    if (!this.#votes.has(id)) this.#votes.set(id, granted);
  }

  tallyVotes(): VoteTally {
    let granted = 0;
    let rejected = 0;
    for (const progress of this.members) {
      // Only voters are asked, but a learner may have responded while it was still a voter.
      if (progress.learner) continue;
      const vote = this.#votes.get(progress.id);
      if (vote === true) granted++;
      else if (vote === false) rejected++;
    }
    return {
      granted,
      rejected,
      result: jointVote(this.#voteOf(this.#incoming), this.#voteOf(this.#outgoing)),
    };
  }

  #voteOf(members: readonly Progress[]): VoteResult {
    let granted = 0;
    let rejected = 0;
    for (const progress of members) {
      const vote = this.#votes.get(progress.id);
      if (vote === true) granted++;
      else if (vote === false) rejected++;
    }
    return majorityVote(members.length, granted, rejected);
  }
}
