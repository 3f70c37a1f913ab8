/** etcd-io/raft's names of messages and of followers' states. */
import type { MessageKind } from './message.ts';
import type { ProgressStatus } from './status.ts';

const STATE_NAMES = { probe: 'StateProbe', replicate: 'StateReplicate', snapshot: 'StateSnapshot' } as const;

export const MESSAGE_NAMES: Readonly<Record<MessageKind, string>> = {
  append: 'MsgApp',
  'append-response': 'MsgAppResp',
  vote: 'MsgVote',
  'vote-response': 'MsgVoteResp',
  'pre-vote': 'MsgPreVote',
  'pre-vote-response': 'MsgPreVoteResp',
  heartbeat: 'MsgHeartbeat',
  'heartbeat-response': 'MsgHeartbeatResp',
  snapshot: 'MsgSnap',
  'timeout-now': 'MsgTimeoutNow',
  propose: 'MsgProp',
  'read-index': 'MsgReadIndex',
  'read-index-response': 'MsgReadIndexResp',
  'transfer-leader': 'MsgTransferLeader',
};

export function describeProgress(p: ProgressStatus): string {
  let out = `${STATE_NAMES[p.state]} match=${p.match} next=${p.next}`;
  if (p.learner) out += ' learner';
  if (p.paused) out += ' paused';
  if (p.pendingSnapshot > 0) out += ` pendingSnap=${p.pendingSnapshot}`;
  if (!p.recentActive) out += ' inactive';
  if (p.inflightMessages > 0) out += ` inflight=${p.inflightMessages}${p.inflightFull ? '[full]' : ''}`;
  return out;
}
