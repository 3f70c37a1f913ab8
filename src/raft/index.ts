/**
 * The Raft consensus algorithm, modelled on etcd-io/raft. It has no clock and does no I/O: the caller passes events to
 * `RaftNode.step`, and `RaftNode.takeUpdate` returns what to store, send and apply. "Thesis" in the comments refers to
 * Diego Ongaro's dissertation, "Consensus: Bridging Theory and Practice".
 *
 * - `handlers.ts` chooses the handler for each role and kind of message. The handlers are in `receive`.
 * - `election.ts`, `roles`, `leader` and `reads` implement elections, replication and linearizable reads.
 * - `log` holds the entries, and `progress` tracks how far each follower has replicated them.
 * - `confchange` and `quorum` implement membership changes and joint consensus.
 *
 * Start with `node.ts`, and then read `update.ts`, which states the order in which the caller must do the work.
 */
export type { ConfChange, ConfChangeStep, ConfChangeTransition, ConfChangeType } from './conf-change.js';
export { isLeaveJoint } from './conf-change.js';
export { decodeConfChange, encodeConfChange } from './confchange/codec.js';
export { sameConfState } from './confchange/conf-state.js';
export type { RaftConfig, ReadOnlyMode } from './config.js';
export { DEFAULT_RAFT_CONFIG } from './config.js';
export type { RaftCore } from './core.js';
export type { ConfState, Entry, HardState, NodeId } from './entry.js';
export { EMPTY_CONF_STATE, EMPTY_HARD_STATE, EntryKind, NOBODY } from './entry.js';
export { etcdLogLines } from './etcd-logging.js';
export type { RaftEvent, StepResult } from './event.js';
export { assertStep } from './invariants.js';
export { entryBytes } from './log/entry-bytes.js';
export { MemoryStorage } from './log/memory-storage.js';
export type { LogStorage } from './log/storage.js';
export type {
  AppendMessage,
  AppendResponseMessage,
  BatchSerial,
  HeartbeatMessage,
  HeartbeatResponseMessage,
  Message,
  MessageKind,
  MessageOf,
  ProposedEntry,
  ProposeMessage,
  ReadIndexMessage,
  ReadIndexResponseMessage,
  Snapshot,
  SnapshotMessage,
  TimeoutNowMessage,
  TransferLeaderMessage,
  VoteMessage,
  VoteResponseMessage,
} from './message.js';
export { RaftNode } from './node.js';
export type { ProgressState, ProgressStatus, RaftStatus } from './status.js';
export type { LogPointers, LogPosition, RoleReason, TraceEvent } from './trace.js';
export { formatConfState, formatProgress, formatTrace } from './trace.js';
export type { AppendAck, AppendWork, ReadState, Role, SoftState, Update } from './update.js';
