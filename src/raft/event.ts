/** Everything that can happen to a raft node. Time is a tick; nothing else moves it. */
import type { ConfChange } from './conf-change.ts';
import type { NodeId } from './entry.ts';
import type { BatchDeadlines, BatchSerial, Message, ProposedEntry } from './message.ts';
import type { AppendWork } from './update.ts';

export type RaftEvent =
  /** One unit of time has passed. */
  | { readonly kind: 'tick' }
  /** A message came from a peer (or, delivered one by one, an {@link AppendWork} response addressed to itself). */
  | { readonly kind: 'receive'; readonly message: Message }
  /**
   * Appends the batch at the leader, or forwards it to the leader. The arrays and bytes must not change afterwards. With
   * `isBound` it is appended in the current term or never, provided that the leader knows this rule.
   */
  | {
      readonly kind: 'propose';
      readonly entries: readonly ProposedEntry[];
      readonly isBound?: boolean;
      readonly serial?: BatchSerial | undefined;
      readonly deadlines?: BatchDeadlines | undefined;
    }
  /**
   * Proposes a conf change: as V1 (exactly one change, `auto`) if old readers must understand it, otherwise
   * as V2.
   */
  | { readonly kind: 'propose-conf-change'; readonly change: ConfChange; readonly v1: boolean }
  /** Starts an election (a pre-vote one if configured) as if the election time-out had passed. */
  | { readonly kind: 'campaign' }
  /** Messages to or from the peer may have been lost with a connection, so a candidate asks for its vote again. */
  | { readonly kind: 'report-reconnected'; readonly peer: NodeId }
  /**
   * Asks for an index at which a read is linearizable (thesis 6.4). `context` must be above every context this node
   * has used before; begin with a random or time-derived high part, so that it also differs from those of an earlier
   * run. The response comes in {@link Update.readStates} or {@link Update.readsDropped}.
   */
  | { readonly kind: 'read-index'; readonly context: bigint }
  /** The write of {@link Update.append} is durable. Acks may come late and in any order, also after a truncation. */
  | { readonly kind: 'persisted'; readonly append: AppendWork }
  /** The state machine has applied all committed entries up to `index`. */
  | { readonly kind: 'applied'; readonly index: number }
  /** The application knows that this entry is committed. It has no effect unless the log has the entry. */
  | { readonly kind: 'committed'; readonly index: number; readonly term: number }
  /** Hands the leadership to `to`; ignored if that is a learner, unknown, or this node itself. */
  | { readonly kind: 'transfer-leader'; readonly to: NodeId }
  /** A follower forgets its leader, so that it may grant pre-votes (not with lease reads). */
  | { readonly kind: 'forget-leader' }
  /** The owner is about to arrange an election itself. The randomized timeout is moved to at least `ticks`, within its range. */
  | { readonly kind: 'postpone-election'; readonly ticks: number }
  /** From now on in this term, a leader announces its durable index to these followers only. No choice is unsafe. */
  | { readonly kind: 'allow-announcements'; readonly followers: readonly NodeId[] }
  /** The last message to this peer was definitely lost. */
  | { readonly kind: 'report-unreachable'; readonly peer: NodeId }
  /**
   * The snapshot for this peer was sent or abandoned. The caller must report every snapshot message, because
   * the peer gets no entries until then, unless its ack arrives first.
   */
  | { readonly kind: 'report-snapshot'; readonly peer: NodeId; readonly ok: boolean };

/**
 * The outcome of an event. All but `ok` mean that it had no effect:
 * - `no-leader`: a proposal or read was dropped, no leader is known;
 * - `not-member`: this leader has been removed from the configuration;
 * - `transferring`: proposals are refused while the leadership is being handed over (thesis 3.10);
 * - `uncommitted-full`: {@link RaftConfig.uncommittedBytesMax} is reached;
 * - `forwarding-disabled`: this follower may not forward proposals;
 * - `other-term`: a forwarded proposal is bound to a term in which this node does not lead;
 * - `reads-full`: too many reads are waiting already;
 * - `unknown-peer`: a response from a node outside the configuration.
 */
export type StepResult =
  | 'ok'
  | 'no-leader'
  | 'not-member'
  | 'transferring'
  | 'uncommitted-full'
  | 'forwarding-disabled'
  | 'other-term'
  | 'reads-full'
  | 'unknown-peer';
