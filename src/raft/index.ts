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
export type { ConfChange, ConfChangeStep, ConfChangeTransition, ConfChangeType } from './conf-change.ts';
export { isLeaveJoint } from './conf-change.ts';
export { decodeConfChange, encodeConfChange } from './confchange/codec.ts';
export { sameConfState } from './confchange/conf-state.ts';
export type { RaftConfig, ReadOnlyMode } from './config.ts';
export { DEFAULT_RAFT_CONFIG } from './config.ts';
export type { RaftCore } from './core.ts';
export type { ConfState, Entry, HardState, NodeId } from './entry.ts';
export { EMPTY_CONF_STATE, EMPTY_HARD_STATE, EntryKind, NOBODY } from './entry.ts';
export { etcdLogLines } from './etcd-logging.ts';
export type { RaftEvent, StepResult } from './event.ts';
export { assertStep } from './invariants.ts';
export { entryBytes } from './log/entry-bytes.ts';
export { MemoryStorage } from './log/memory-storage.ts';
export type { LogStorage } from './log/storage.ts';
export type {
  AppendMessage,
  AppendResponseMessage,
  BatchDeadlines,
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
} from './message.ts';
export { RaftNode } from './node.ts';
export type { ProgressState, ProgressStatus, RaftStatus } from './status.ts';
export type { LogPointers, LogPosition, RoleReason, TraceEvent } from './trace.ts';
export { formatConfState, formatProgress, formatTrace } from './trace.ts';
export type { AppendAck, AppendWork, ReadState, Role, SoftState, Update } from './update.ts';
