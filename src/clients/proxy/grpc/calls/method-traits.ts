/** Which methods are safe to retry, and which must go to the leader. */

import { ByteReader, EMPTY_BYTES, Status } from '../../../../base/stdx/index.ts';
import { StatusResponse } from '../../../../rpc/wire/index.ts';
import {
  AUTH_METHODS,
  CLUSTER_METHODS,
  ELECTION_METHODS,
  HEALTH_METHODS,
  KV_METHODS,
  LEASE_METHODS,
  LOCK_METHODS,
  MAINTENANCE_METHODS,
  reasonOf,
} from '../../../client/index.ts';
import type { ForwardedStream } from './stream-forward.ts';
import type { ForwardedCall } from './unary-forward.ts';

const SERVICES = [
  AUTH_METHODS,
  CLUSTER_METHODS,
  ELECTION_METHODS,
  HEALTH_METHODS,
  KV_METHODS,
  LEASE_METHODS,
  LOCK_METHODS,
  MAINTENANCE_METHODS,
];

type Traits = Pick<ForwardedCall, 'path' | 'isRepeatable' | 'isOpenEnded' | 'isForLeader'>;

const KNOWN = new Map(
  SERVICES.flatMap((methods) => Object.values(methods)).map((method) => [method.path, method]),
);

/**
 * One proxy address hides several members. `etcdctl move-leader` finds the leader's endpoint by its status,
 * and only the leader can transfer leadership.
 */
const FOR_LEADER: Readonly<Record<string, ForwardedCall['isForLeader']>> = {
  '/etcdserverpb.Maintenance/Status': ({ code }, message, start, end) => {
    if (code !== Status.OK) return false;
    const { header, leader } = StatusResponse.decode(message, start, end);
    return leader === header?.memberId;
  },
  '/etcdserverpb.Maintenance/MoveLeader': ({ code, message }) => reasonOf(code, message) !== 'NOT_LEADER',
};

/** Returns field 2 of a response, which follows its header. */
function leaderIn(message: Uint8Array): Uint8Array {
  const reader = new ByteReader(message);
  while (!reader.done) {
    const tag = reader.tag();
    if (tag >>> 3 === 2) return reader.bytes();
    reader.skip(tag);
  }
  return EMPTY_BYTES;
}

/** For streams that report a state and its changes, extracts the state from a message. */
const STATES: Readonly<Record<string, ForwardedStream['stateIn']>> = {
  '/v3electionpb.Election/Observe': leaderIn,
  '/grpc.health.v1.Health/Watch': (message) => message,
};

export function stateOf(path: string): ForwardedStream['stateIn'] {
  return STATES[path];
}

export function traitsOf(path: string): Traits {
  const { isRepeatable = false, isOpenEnded = false } = KNOWN.get(path) ?? {};
  return { path, isRepeatable, isOpenEnded, isForLeader: FOR_LEADER[path] };
}
