/** Fields of etcd's InternalRaftRequest. */
import { RequestKind } from '../../../rpc/wire/index.ts';

export const Field = {
  /** The field of an etcd v2 request. It holds a message only if the enclosing request is v3. */
  V2: 2,
  RANGE: 3,
  TXN: 6,
  COMPACTION: 7,
  LEASE_GRANT: 8,
  LEASE_REVOKE: 9,
  LEASE_CHECKPOINT: 11,
  HEADER: 100,
  AUTHENTICATE: 1012,
  USER_ADD: 1100,
  USER_CHANGE_PASSWORD: 1103,
  CLUSTER_VERSION: 1300,
  MEMBER_ATTRIBUTES: 1301,
  DOWNGRADE: 1302,
} as const;

/** The encoded tag of the header, with which Quoin's requests begin. */
export const HEADER_TAG = [0xa2, 0x06] as const;

/** The requests whose internal encoding is the same as etcd's. */
const SAME_BYTES: readonly (readonly [field: number, kind: RequestKind])[] = [
  [4, RequestKind.PUT],
  [5, RequestKind.DELETE_RANGE],
  [Field.COMPACTION, RequestKind.COMPACTION],
  [10, RequestKind.ALARM],
  [1000, RequestKind.AUTH_ENABLE],
  [1011, RequestKind.AUTH_DISABLE],
  [Field.USER_ADD, RequestKind.AUTH_USER_ADD],
  [1101, RequestKind.AUTH_USER_DELETE],
  [Field.USER_CHANGE_PASSWORD, RequestKind.AUTH_USER_CHANGE_PASSWORD],
  [1104, RequestKind.AUTH_USER_GRANT_ROLE],
  [1105, RequestKind.AUTH_USER_REVOKE_ROLE],
  [1200, RequestKind.AUTH_ROLE_ADD],
  [1201, RequestKind.AUTH_ROLE_DELETE],
  [1203, RequestKind.AUTH_ROLE_GRANT_PERMISSION],
  [1204, RequestKind.AUTH_ROLE_REVOKE_PERMISSION],
];

export const KIND_OF_FIELD: ReadonlyMap<number, RequestKind> = new Map(SAME_BYTES);
export const FIELD_OF_KIND: ReadonlyMap<RequestKind, number> = new Map(
  SAME_BYTES.map(([field, kind]) => [kind, field]),
);

/** Reads and tests, which have no effect. */
export const WITHOUT_EFFECT: ReadonlySet<number> = new Set([
  Field.RANGE,
  1013,
  1102,
  1106,
  1107,
  1202,
  1205,
  9900,
]);

/** The user under which members make their own requests. */
export const ROOT = 'root';
