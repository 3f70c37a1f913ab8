/**
 * Messages between raft nodes (thesis figures 3.1 and 5.3, sections 3.10, 6.4 and 9.6). These are plain
 * values; `wire` encodes them. A message is immutable once it has left the node: it may wait in a queue while
 * the node continues.
 *
 * `term` is the sender's term, except in vote requests and their responses (the campaign's term) and in the
 * forwarded requests, which belong to no term and carry none.
 */
import type { ConfState, Entry, EntryKind, NodeId } from './entry.ts';

/**
 * The state machine's content up to and including `index`, and the configuration at that index (thesis 5.1).
 */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
  /** Opaque to raft; empty when the bytes travel on a stream of their own. */
  readonly data: Uint8Array;
}

/** An entry before the leader gives it index and term. */
export interface ProposedEntry {
  readonly kind: EntryKind;
  readonly data: Uint8Array;
}

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** AppendEntries. Without entries it moves the commit index or probes the follower's log. */
export interface AppendMessage extends Envelope {
  readonly kind: 'append';
  readonly term: number;
  readonly prevIndex: number;
  readonly prevTerm: number;
  /** The leader's commit index, not clamped to what the follower holds. */
  readonly commit: number;
  readonly entries: readonly Entry[];
  /** See {@link HeartbeatMessage.timestamp}. */
  readonly timestamp?: number;
}

/**
 * The response to an append or a snapshot. It is sent only after the data that it acknowledges is durable.
 */
export interface AppendResponseMessage extends Envelope {
  readonly kind: 'append-response';
  readonly term: number;
  /** Accepted: the last index known to match. Rejected: the `prevIndex` that did not match. */
  readonly index: number;
  readonly reject: boolean;
  /** Rejected: where the logs may meet, and the follower's term there; lets the leader skip whole terms. */
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/** RequestVote, or its dry run which changes no term (thesis 9.6). */
export interface VoteMessage extends Envelope {
  readonly kind: 'vote' | 'pre-vote';
  /** The term campaigned for; for a pre-vote one above the sender's own. */
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The present leader asked for this campaign (thesis 3.10), so its lease does not forbid the vote. */
  readonly transfer: boolean;
}

export interface VoteResponseMessage extends Envelope {
  readonly kind: 'vote-response' | 'pre-vote-response';
  /** Granted: the request's term, so that a pre-vote counts. Rejected: the voter's own term. */
  readonly term: number;
  readonly reject: boolean;
  /**
   * Set when a node that is not a voter in its own configuration rejects the request: the last entry that it
   * knows to be committed. Otherwise both are 0. The candidate may need this vote only because it does not
   * know that the voter's removal is committed; without these fields the cluster could be left with no node
   * that can win. A candidate with a higher commit index sends that back.
   */
  readonly commitIndex: number;
  readonly commitTerm: number;
}

/** Keeps the leader's authority, and confirms it for reads. Never waits behind bulk data. */
export interface HeartbeatMessage extends Envelope {
  readonly kind: 'heartbeat';
  readonly term: number;
  /** Not above what the follower is known to hold. */
  readonly commit: number;
  /** The latest round of read confirmation in this term; 0 if there was none. */
  readonly readRound: number;
  /**
   * The context that a leader of another implementation expects back, as a number; undefined if it sent none.
   */
  readonly echo?: bigint;
  /** The leader's log is durable up to here. Such a heartbeat gets no response. */
  readonly announced?: number;
  /** What the leader's monotonic clock showed when this left, in milliseconds. The network adds it, and Raft ignores it. */
  readonly timestamp?: number;
}

export interface HeartbeatResponseMessage extends Envelope {
  readonly kind: 'heartbeat-response';
  readonly term: number;
  /** The heartbeat's `readRound`. */
  readonly readRound: number;
  /** The heartbeat's `echo`. */
  readonly echo?: bigint;
  /** How far the follower has this leader's log on disk, or 0. A follower that takes no announcements does not say. */
  readonly durable?: number;
}

/** InstallSnapshot, for a follower whose next entry is compacted away. */
export interface SnapshotMessage extends Envelope {
  readonly kind: 'snapshot';
  readonly term: number;
  readonly snapshot: Snapshot;
}

/** Tells the receiver to campaign at once (thesis 3.10). */
export interface TimeoutNowMessage extends Envelope {
  readonly kind: 'timeout-now';
  readonly term: number;
}

/** Lets a leader recognize a batch that it has received before. Raft only carries it. */
export interface BatchSerial {
  /** A random number that names the proposer's process. */
  readonly run: number;
  /** It ascends from 1 within the run. */
  readonly number: number;
}

/** Tells the owner of a leader until when it may append each entry of a batch. Raft only carries it. */
export interface BatchDeadlines {
  /** The times are on the clock of this term's leader. */
  readonly term: number;
  /** In milliseconds, or Infinity for an entry without a deadline. */
  readonly times: readonly number[];
  /** The numbers by which the proposer knows the entries. */
  readonly requestIds: readonly number[];
}

/** Proposals that a follower forwards to the leader. */
export interface ProposeMessage extends Envelope {
  readonly kind: 'propose';
  readonly entries: readonly ProposedEntry[];
  /** If set, only the leader of this term may append the entries, and no node may relay them. */
  readonly boundTerm?: number;
  readonly serial?: BatchSerial;
  readonly deadlines?: BatchDeadlines | undefined;
}

/** A follower's request for a read index (thesis 6.4). */
export interface ReadIndexMessage extends Envelope {
  readonly kind: 'read-index';
  readonly context: bigint;
  /** The follower's term after its reads had begun. It is not called `term`, because it must not be compared like one. */
  readonly askedInTerm?: number;
}

export interface ReadIndexResponseMessage extends Envelope {
  readonly kind: 'read-index-response';
  readonly context: bigint;
  /** Meaningless if `reject`. */
  readonly index: number;
  /** If set, `index` is not committed yet, and the leader of this term only announces it. */
  readonly tentativeInTerm?: number;
  /**
   * The leader dropped the request, because it lost leadership or has too many waiting. The read may be
   * retried.
   */
  readonly reject: boolean;
}

/** A follower forwards a request to transfer leadership to `transferee`. */
export interface TransferLeaderMessage extends Envelope {
  readonly kind: 'transfer-leader';
  readonly transferee: NodeId;
}

export type Message =
  | AppendMessage
  | AppendResponseMessage
  | VoteMessage
  | VoteResponseMessage
  | HeartbeatMessage
  | HeartbeatResponseMessage
  | SnapshotMessage
  | TimeoutNowMessage
  | ProposeMessage
  | ReadIndexMessage
  | ReadIndexResponseMessage
  | TransferLeaderMessage;

export type MessageKind = Message['kind'];

/** The messages of a kind. */
export type MessageOf<K extends MessageKind, M extends Message = Message> = K extends MessageKind
  ? M extends Message
    ? K extends M['kind']
      ? M
      : never
    : never
  : never;
