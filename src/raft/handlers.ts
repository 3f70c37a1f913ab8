/**
 * The handler for each role and message kind. Terms have already been compared (see `terms.ts`), so any
 * message with a term has the current one.
 */
import { AssertionError } from '../base/stdx/index.ts';
import type { RaftCore } from './core.ts';
import type { Message, MessageKind, MessageOf } from './message.ts';
import { receiveAppend } from './receive/append.ts';
import { receiveAppendResponse } from './receive/append-response.ts';
import { receiveHeartbeat } from './receive/heartbeat.ts';
import { receiveHeartbeatResponse } from './receive/heartbeat-response.ts';
import { receiveReadIndex, receiveReadIndexResponse } from './receive/read-index.ts';
import { receiveSnapshot } from './receive/snapshot.ts';
import { receiveTimeoutNow } from './receive/timeout-now.ts';
import { transferLeader } from './receive/transfer-leader.ts';
import { receiveVote } from './receive/vote.ts';
import { receiveVoteResponse } from './receive/vote-response.ts';
import { becomeFollower, setLeader } from './roles/transition.ts';
import type { Role } from './update.ts';

/** Proposals, the one message with a result, are the same for every role: see `receive/propose.ts`. */
type HandledKind = Exclude<MessageKind, 'propose'>;
type Row = { readonly [K in HandledKind]: Receive<MessageOf<K>> };
type FromLeader = MessageOf<'append' | 'heartbeat' | 'snapshot'>;
type Receive<M> = (raft: RaftCore, message: M) => void;

const ignore = (): void => {};

/** Two leaders in one term would violate raft's election safety. */
const impossible = (): never => {
  throw new AssertionError('a leader hears no other leader of its term');
};

/** A follower that hears its leader waits another election time-out, even if it then rejects what it heard. */
function following<M extends FromLeader>(handler: Receive<M>): Receive<M> {
  return (raft, message) => {
    raft.electionElapsed = 0;
    setLeader(raft, message.from);
    handler(raft, message);
  };
}

/** A candidate that hears the leader of its term has lost (thesis 3.4). */
function giveWay<M extends FromLeader>(handler: Receive<M>): Receive<M> {
  return (raft, message) => {
    becomeFollower(raft, raft.term, message.from, 'leader-of-term');
    handler(raft, message);
  };
}

const anyRole = {
  vote: receiveVote,
  'pre-vote': receiveVote,
  'read-index': receiveReadIndex,
  'read-index-response': receiveReadIndexResponse,
  'transfer-leader': (raft: RaftCore, message: MessageOf<'transfer-leader'>) =>
    transferLeader(raft, message.transferee),
} as const;

const follower: Row = {
  ...anyRole,
  append: following(receiveAppend),
  heartbeat: following(receiveHeartbeat),
  snapshot: following(receiveSnapshot),
  'append-response': ignore,
  'heartbeat-response': ignore,
  'vote-response': ignore,
  'pre-vote-response': ignore,
  'timeout-now': receiveTimeoutNow,
};

const candidate: Row = {
  ...anyRole,
  append: giveWay(receiveAppend),
  heartbeat: giveWay(receiveHeartbeat),
  snapshot: giveWay(receiveSnapshot),
  'append-response': ignore,
  'heartbeat-response': ignore,
  'vote-response': receiveVoteResponse,
  'pre-vote-response': receiveVoteResponse,
  'timeout-now': ignore,
};

const leader: Row = {
  ...anyRole,
  append: impossible,
  heartbeat: impossible,
  snapshot: impossible,
  'append-response': receiveAppendResponse,
  'heartbeat-response': receiveHeartbeatResponse,
  'vote-response': ignore,
  'pre-vote-response': ignore,
  'timeout-now': ignore,
};

const HANDLERS: { readonly [R in Role]: Row } = {
  follower,
  'pre-candidate': candidate,
  candidate,
  leader,
};

export function handle(raft: RaftCore, message: MessageOf<HandledKind>): void {
  const handler = HANDLERS[raft.role][message.kind] as (raft: RaftCore, message: Message) => void;
  handler(raft, message);
}
