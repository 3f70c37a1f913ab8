/** Observes the input and output of the raft node in one member process. */
import {
  type Entry,
  type Message,
  type ProposedEntry,
  type RaftCore,
  type RaftEvent,
  RaftNode,
  type StepResult,
  type Update,
} from '../../../raft/index.ts';
import type { WrappedNode } from '../../sim/index.ts';

export interface ProbeListener {
  /** Proposals of this member; as a leader it has appended them from `firstIndex` on. */
  proposed(probe: NodeProbe, entries: readonly ProposedEntry[], firstIndex: number, isBound: boolean): void;
  /** A leader has appended what a follower forwarded. */
  appendedForwarded(probe: NodeProbe, entries: readonly ProposedEntry[], firstIndex: number): void;
  readAsked(probe: NodeProbe, context: bigint): void;
  /** Called when a follower's read request reaches the leader. */
  readReceived(probe: NodeProbe, context: bigint): void;
  readConfirmed(probe: NodeProbe, context: bigint, index: number): void;
  readDropped(probe: NodeProbe, context: bigint): void;
  /** The member knows that these entries are committed, and is about to apply them. */
  committed(probe: NodeProbe, entries: readonly Entry[]): void;
}

export class NodeProbe {
  /** The machine's number. */
  readonly member: number;
  readonly core: RaftCore;
  /** Hexadecimal. */
  readonly raftId: string;
  lastTickMs: number;
  readonly #listener: ProbeListener;
  readonly #now: () => number;

  constructor(member: number, node: WrappedNode, now: () => number, listener: ProbeListener) {
    this.member = member;
    this.core = RaftNode.coreOf(node);
    this.raftId = node.id.toString(16);
    this.#now = now;
    this.lastTickMs = now();
    this.#listener = listener;
    node.wrap({
      after: (event, result, lastIndex) => this.#stepped(event, result, lastIndex),
      update: (update) => {
        this.#updated(update);
        return update;
      },
    });
  }

  #stepped(event: RaftEvent, result: StepResult, lastIndex: number): void {
    switch (event.kind) {
      case 'tick':
        this.lastTickMs = this.#now();
        return;
      case 'propose':
        if (result === 'ok')
          this.#listener.proposed(this, event.entries, lastIndex + 1, event.isBound === true);
        return;
      case 'read-index':
        if (result === 'ok') this.#listener.readAsked(this, event.context);
        return;
      case 'receive':
        return this.#received(event.message, result, lastIndex);
      default:
        return;
    }
  }

  #received(message: Message, result: StepResult, lastIndex: number): void {
    if (message.kind === 'propose' && result === 'ok' && this.core.isLeader) {
      this.#listener.appendedForwarded(this, message.entries, lastIndex + 1);
    } else if (message.kind === 'read-index' && this.core.isLeader) {
      this.#listener.readReceived(this, message.context);
    }
  }

  #updated({ readStates, readsDropped, committedEntries }: Update): void {
    if (committedEntries.length > 0) this.#listener.committed(this, committedEntries);
    for (const { context, index } of readStates) this.#listener.readConfirmed(this, context, index);
    for (const context of readsDropped) this.#listener.readDropped(this, context);
  }
}
