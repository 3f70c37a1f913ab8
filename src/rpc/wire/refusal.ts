import { Status } from '../../base/stdx/index.ts';

/**
 * Why a request was refused: a closed set, each with the gRPC code and the text that etcd's clients know it by
 * (clients map errors by text, so texts are part of the contract).
 *
 * A reason is a deterministic outcome: every member that applies the same entry reaches the same one. Whatever else
 * goes wrong in the state machine is a bug or a broken disk and stops the member, since members would diverge.
 */
export interface Refusal {
  /** gRPC status code. */
  readonly code: number;
  readonly message: string;
}

export const Reason = {
  EMPTY_KEY: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: key is not provided' },
  KEY_NOT_FOUND: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: key not found' },
  VALUE_PROVIDED: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: value is provided' },
  LEASE_PROVIDED: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: lease is provided' },
  TOO_MANY_OPS: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: too many operations in txn request' },
  DUPLICATE_KEY: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: duplicate key given in txn request' },
  INVALID_SORT: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: invalid sort option' },
  TOO_LARGE: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: request is too large' },
  INVALID_CLIENT_API_VERSION: {
    code: Status.INVALID_ARGUMENT,
    message: 'etcdserver: invalid client api version',
  },
  COMPACTED: { code: Status.OUT_OF_RANGE, message: 'etcdserver: mvcc: required revision has been compacted' },
  FUTURE_REVISION: {
    code: Status.OUT_OF_RANGE,
    message: 'etcdserver: mvcc: required revision is a future revision',
  },
  NO_SPACE: { code: Status.RESOURCE_EXHAUSTED, message: 'etcdserver: mvcc: database space exceeded' },
  CORRUPT: { code: Status.DATA_LOSS, message: 'etcdserver: corrupt cluster' },
  UNKNOWN_METHOD: { code: Status.UNKNOWN, message: 'etcdserver: unknown method' },
  LEASE_EXISTS: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: lease already exists' },
  LEASE_TTL_TOO_LARGE: { code: Status.OUT_OF_RANGE, message: 'etcdserver: too large lease TTL' },
  LEASE_NOT_FOUND: { code: Status.NOT_FOUND, message: 'etcdserver: requested lease not found' },
  TOO_MANY_REQUESTS: { code: Status.UNKNOWN, message: 'etcdserver: too many requests' },
  NO_LEADER: { code: Status.UNAVAILABLE, message: 'etcdserver: no leader' },
  STOPPED: { code: Status.UNAVAILABLE, message: 'etcdserver: server stopped' },
  ROOT_USER_MISSING: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: root user does not exist' },
  ROOT_ROLE_MISSING: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: root user does not have root role',
  },
  USER_EXISTS: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: user name already exists' },
  USER_EMPTY: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: user name is empty' },
  USER_NOT_FOUND: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: user name not found' },
  ROLE_EXISTS: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: role name already exists' },
  ROLE_EMPTY: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: role name is empty' },
  ROLE_NOT_FOUND: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: role name not found' },
  ROLE_NOT_GRANTED: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: role is not granted to the user',
  },
  PERMISSION_NOT_GRANTED: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: permission is not granted to the role',
  },
  PERMISSION_NOT_GIVEN: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: permission not given' },
  PERMISSION_DENIED: { code: Status.PERMISSION_DENIED, message: 'etcdserver: permission denied' },
  AUTH_FAILED: {
    code: Status.INVALID_ARGUMENT,
    message: 'etcdserver: authentication failed, invalid user ID or password',
  },
  AUTH_NOT_ENABLED: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: authentication is not enabled',
  },
  INVALID_AUTH_TOKEN: { code: Status.UNAUTHENTICATED, message: 'etcdserver: invalid auth token' },
  INVALID_AUTH_MANAGEMENT: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: invalid auth management' },
  AUTH_OLD_REVISION: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: revision of auth store is old' },
  NO_PASSWORD_USER: {
    code: Status.UNKNOWN,
    message: 'auth: authentication failed, password was given for no password user',
  },
  VERIFY_ONLY_KEY: { code: Status.UNKNOWN, message: 'auth: token signing attempted with verify-only key' },
  PASSWORD_TOO_LONG: { code: Status.UNKNOWN, message: 'bcrypt: password length exceeds 72 bytes' },
  NOT_LEADER: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: not leader' },
  MEMBER_EXISTS: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: member ID already exist' },
  PEER_URL_EXISTS: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: Peer URLs already exists' },
  MEMBER_BAD_URLS: { code: Status.INVALID_ARGUMENT, message: 'etcdserver: given member URLs are invalid' },
  MEMBER_NOT_FOUND: { code: Status.NOT_FOUND, message: 'etcdserver: member not found' },
  MEMBER_NOT_LEARNER: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: can only promote a learner member',
  },
  LEARNER_NOT_READY: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: can only promote a learner member which is in sync with leader',
  },
  TOO_MANY_LEARNERS: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: too many learner members in cluster',
  },
  NOT_ENOUGH_STARTED: {
    code: Status.UNKNOWN,
    message: 'etcdserver: re-configuration failed due to not enough started members',
  },
  UNHEALTHY: { code: Status.UNAVAILABLE, message: 'etcdserver: unhealthy cluster' },
  DOWNGRADE_BAD_FORMAT: {
    code: Status.INVALID_ARGUMENT,
    message: 'etcdserver: wrong downgrade target version format',
  },
  DOWNGRADE_BAD_TARGET: {
    code: Status.INVALID_ARGUMENT,
    message: 'etcdserver: invalid downgrade target version',
  },
  DOWNGRADE_IN_PROGRESS: {
    code: Status.FAILED_PRECONDITION,
    message: 'etcdserver: cluster has a downgrade job in progress',
  },
  NOT_FOR_LEARNER: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: rpc not supported for learner' },
  /** etcd's Go client makes up this text itself, and repeats even a write after it. A member that is cut off uses it too. */
  DISK_STALLED: { code: Status.UNAVAILABLE, message: 'there is no connection available' },
  BAD_TRANSFEREE: { code: Status.FAILED_PRECONDITION, message: 'etcdserver: bad leader transferee' },
  TIMEOUT_LEADER_FAILED: {
    code: Status.UNAVAILABLE,
    message: 'etcdserver: request timed out, possibly due to previous leader failure',
  },
  TIMEOUT_CONNECTION_LOST: {
    code: Status.UNAVAILABLE,
    message: 'etcdserver: request timed out, possibly due to connection lost',
  },
  TIMEOUT_TRANSFER: {
    code: Status.UNKNOWN,
    message: 'etcdserver: request timed out, leader transfer took too long',
  },
  TIMEOUT: { code: Status.UNAVAILABLE, message: 'etcdserver: request timed out' },
  DEADLINE_EXCEEDED: { code: Status.DEADLINE_EXCEEDED, message: 'context deadline exceeded' },
} as const satisfies Record<string, Refusal>;

const REASONS_BY_TEXT = new Map<string, Refusal>(Object.values(Reason).map((each) => [each.message, each]));

/** Returns the {@link Reason} that a call's status stands for, so that it can be compared by identity. Any other status is kept. */
export function refusalFrom(code: number, message: string): Refusal {
  const reason = REASONS_BY_TEXT.get(message);
  return reason?.code === code ? reason : { code, message };
}
