/** quoinpb.Inspection: Quoin's own service for looking into a cluster. docs/reference/inspection.md describes it. */
import type { Empty } from './empty.ts';
import { bool, bytes, int64, int64Id, message, repeated, string, uint64Id } from './field.ts';
import { ResponseHeader } from './header.ts';
import { MessageType } from './message.ts';
import { Member } from './rpc-cluster.ts';
import { MemberCondition } from './rpc-condition.ts';
import { StatusResponse } from './rpc-maintenance.ts';
import { SlowRequest } from './rpc-slow-requests.ts';

export type ClusterRequest = Empty;
export const ClusterRequest: MessageType<ClusterRequest> = new MessageType('quoinpb.ClusterRequest', {});

export interface ClusterResponse {
  readonly header: ResponseHeader | undefined;
  readonly members: readonly MemberView[];
  readonly authEnabled: boolean;
}
export const ClusterResponse: MessageType<ClusterResponse> = new MessageType('quoinpb.ClusterResponse', {
  header: message(1, () => ResponseHeader),
  members: repeated(message(2, () => MemberView)),
  authEnabled: bool(3, 'auth_enabled'),
});

/** One member, as the responding member sees it. */
export interface MemberView {
  readonly member: Member | undefined;
  /** True if it answered on its peer port in time. */
  readonly reachable: boolean;
  /** Why it is not reachable. */
  readonly problem: string;
  /** The time since its last response, or -1 if there has been none. */
  readonly ageMs: number;
  /** Absent if it is not reachable, or runs etcd or an older Quoin. */
  readonly report: MemberReport | undefined;
  /** What a process says that gives no report, because it starts, waits or repairs. */
  readonly condition?: MemberCondition | undefined;
}
export const MemberView: MessageType<MemberView> = new MessageType('quoinpb.MemberView', {
  member: message(1, () => Member),
  reachable: bool(2),
  problem: string(3),
  ageMs: int64(4, 'age_ms'),
  report: message(5, () => MemberReport),
  condition: message(6, () => MemberCondition),
});

/** A member's own account of its state. */
export interface MemberReport {
  readonly status: StatusResponse | undefined;
  /** False while it starts or waits for a majority. */
  readonly serving: boolean;
  readonly wallTimeMs: number;
  readonly electionMs: number;
  /** A selection of its metrics, in Prometheus' text format. */
  readonly metrics: string;
  /** Its latest automatic actions, oldest first. */
  readonly actions: readonly AutomaticAction[];
  /** Empty unless it leads. */
  readonly followers: readonly FollowerProgress[];
  /** Absent for an older Quoin. */
  readonly condition?: MemberCondition | undefined;
  /** A sample of its recent slow requests, oldest first. A caller without the root role gets only its own. */
  readonly slowRequests?: readonly SlowRequest[];
  /** The settings that members should share, as `NAME=VALUE`. Empty for an older Quoin, and without the root role. */
  readonly settings?: readonly string[];
}
export const MemberReport: MessageType<MemberReport> = new MessageType('quoinpb.MemberReport', {
  status: message(1, () => StatusResponse),
  serving: bool(2),
  wallTimeMs: int64(3, 'wall_time_ms'),
  electionMs: int64(4, 'election_ms'),
  metrics: string(5),
  actions: repeated(message(6, () => AutomaticAction)),
  followers: repeated(message(7, () => FollowerProgress)),
  condition: message(8, () => MemberCondition),
  slowRequests: repeated(message(9, () => SlowRequest, 'slow_requests')),
  settings: repeated(string(10)),
});

export interface AutomaticAction {
  readonly action: string;
  /** Empty unless the caller has the root role. */
  readonly reason: string;
  readonly wallTimeMs: number;
}
export const AutomaticAction: MessageType<AutomaticAction> = new MessageType('quoinpb.AutomaticAction', {
  action: string(1),
  reason: string(2),
  wallTimeMs: int64(3, 'wall_time_ms'),
});

export interface FollowerProgress {
  readonly id: bigint;
  /** The committed entries that it has not acknowledged. */
  readonly behind: number;
}
export const FollowerProgress: MessageType<FollowerProgress> = new MessageType('quoinpb.FollowerProgress', {
  id: uint64Id(1),
  behind: int64(2),
});

export interface ChildrenRequest {
  readonly prefix: Uint8Array;
  /** Keys are grouped up to its first occurrence after the prefix. Empty lists all keys. */
  readonly separator: Uint8Array;
  /** The `next` of the previous page, or any key to begin at. */
  readonly start: Uint8Array;
  /** 0 or anything above 1000 means 1000. */
  readonly limit: number;
  /** Reads the member's own state, which works without a leader and may be stale. */
  readonly serializable: boolean;
}
export const ChildrenRequest: MessageType<ChildrenRequest> = new MessageType('quoinpb.ChildrenRequest', {
  prefix: bytes(1),
  separator: bytes(2),
  start: bytes(3),
  limit: int64(4),
  serializable: bool(5),
});

export interface ChildrenResponse {
  readonly header: ResponseHeader | undefined;
  /** In key order. */
  readonly children: readonly Child[];
  /** Where the next page begins. Empty after the last page. */
  readonly next: Uint8Array;
  /** All keys with the prefix. */
  readonly total: number;
  /** True if the caller may read only a part of the range. The response covers that part. */
  readonly restricted: boolean;
}
export const ChildrenResponse: MessageType<ChildrenResponse> = new MessageType('quoinpb.ChildrenResponse', {
  header: message(1, () => ResponseHeader),
  children: repeated(message(2, () => Child)),
  next: bytes(3),
  total: int64(4),
  restricted: bool(5),
});

/** A key, or all keys with a common prefix. */
export interface Child {
  readonly key: Uint8Array;
  readonly isPrefix: boolean;
  readonly keys: number;
  /** The stored size of the current values with their keys. Children sets it only for single keys. */
  readonly bytes: number;
  /** The stored size of older values. Only Usage sets it. */
  readonly historyBytes: number;
  /** Only for single keys. */
  readonly modRevision: number;
}
export const Child: MessageType<Child> = new MessageType('quoinpb.Child', {
  key: bytes(1),
  isPrefix: bool(2, 'is_prefix'),
  keys: int64(3),
  bytes: int64(4),
  historyBytes: int64(5, 'history_bytes'),
  modRevision: int64(6, 'mod_revision'),
});

export interface SearchRequest {
  readonly prefix: Uint8Array;
  /** A substring of at most 256 bytes. `*` matches any bytes, and `\` escapes the next one. */
  readonly pattern: Uint8Array;
  /** Searches the values as well as the keys. */
  readonly inValues: boolean;
  /** By default ASCII letters match in either case. */
  readonly matchCase: boolean;
  /** The `next` of the previous page. */
  readonly start: Uint8Array;
  /** The `revision` of the first page, or 0 for the newest. */
  readonly revision: number;
  /** 0 or anything above 1000 means 1000. */
  readonly limit: number;
  /** Reads the member's own state, which works without a leader and may be stale. */
  readonly serializable: boolean;
}
export const SearchRequest: MessageType<SearchRequest> = new MessageType('quoinpb.SearchRequest', {
  prefix: bytes(1),
  pattern: bytes(2),
  inValues: bool(3, 'in_values'),
  matchCase: bool(4, 'match_case'),
  start: bytes(5),
  revision: int64(6),
  limit: int64(7),
  serializable: bool(8),
});

export interface SearchResponse {
  readonly header: ResponseHeader | undefined;
  /** In key order. A page may be empty although more follow. */
  readonly hits: readonly SearchHit[];
  /** Empty after the last page. */
  readonly next: Uint8Array;
  readonly revision: number;
  /** The keys that this page examined. */
  readonly scanned: number;
  /** All keys with the prefix. Only the first page sets it. */
  readonly total: number;
  /** True if the caller may read only a part of the range. The response covers that part. */
  readonly restricted: boolean;
}
export const SearchResponse: MessageType<SearchResponse> = new MessageType('quoinpb.SearchResponse', {
  header: message(1, () => ResponseHeader),
  hits: repeated(message(2, () => SearchHit)),
  next: bytes(3),
  revision: int64(4),
  scanned: int64(5),
  total: int64(6),
  restricted: bool(7),
});

export interface SearchHit {
  readonly key: Uint8Array;
  /** True if the key matches, and false if only its value does. */
  readonly inKey: boolean;
  /** The part of the value around the match. */
  readonly excerpt: Uint8Array;
}
export const SearchHit: MessageType<SearchHit> = new MessageType('quoinpb.SearchHit', {
  key: bytes(1),
  inKey: bool(2, 'in_key'),
  excerpt: bytes(3),
});

export interface UsageRequest {
  readonly prefix: Uint8Array;
  readonly separator: Uint8Array;
  /** The `next` of the previous page. */
  readonly start: Uint8Array;
  /** The `revision` of the first page, or 0 for the newest. */
  readonly revision: number;
  /** Reads the member's own state, which works without a leader and may be stale. */
  readonly serializable: boolean;
}
export const UsageRequest: MessageType<UsageRequest> = new MessageType('quoinpb.UsageRequest', {
  prefix: bytes(1),
  separator: bytes(2),
  start: bytes(3),
  revision: int64(4),
  serializable: bool(5),
});

export interface UsageResponse {
  readonly header: ResponseHeader | undefined;
  /** The prefixes in key order. One may continue on the next page, and then appears on both. */
  readonly children: readonly Child[];
  /** The sum of the keys that have no separator after the prefix. */
  readonly direct: Child | undefined;
  /** The ten largest keys of this page. */
  readonly largest: readonly Child[];
  /** Empty after the last page. */
  readonly next: Uint8Array;
  readonly revision: number;
  /** All keys with the prefix. Only the first page sets it. */
  readonly total: number;
  /** True if the caller may read only a part of the range. The response covers that part. */
  readonly restricted: boolean;
}
export const UsageResponse: MessageType<UsageResponse> = new MessageType('quoinpb.UsageResponse', {
  header: message(1, () => ResponseHeader),
  children: repeated(message(2, () => Child)),
  direct: message(3, () => Child),
  largest: repeated(message(4, () => Child)),
  next: bytes(5),
  revision: int64(6),
  total: int64(7),
  restricted: bool(8),
});

export interface HistoryRequest {
  /** With range_end, as in a RangeRequest. */
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  /** Only revisions below this one. 0 means no bound. */
  readonly before: number;
  /** Only revisions above this one. */
  readonly after: number;
  /** The most revisions. 0 or anything above 1000 means 1000. */
  readonly limit: number;
  /** The most changes listed for one revision. 0 or anything above 1000 means 1000. */
  readonly changesLimit: number;
  /** Values are cut to this length. 0 omits them. */
  readonly valueBytes: number;
  /** Reads the member's own state, which works without a leader and may be stale. */
  readonly serializable: boolean;
}
export const HistoryRequest: MessageType<HistoryRequest> = new MessageType('quoinpb.HistoryRequest', {
  key: bytes(1),
  rangeEnd: bytes(2, 'range_end'),
  before: int64(3),
  after: int64(4),
  limit: int64(5),
  changesLimit: int64(6, 'changes_limit'),
  valueBytes: int64(7, 'value_bytes'),
  serializable: bool(8),
});

export interface HistoryResponse {
  readonly header: ResponseHeader | undefined;
  /** Newest first. A page may be empty although more follow. */
  readonly revisions: readonly RevisionChanges[];
  /** The `before` of the next page, or 0 after the last page. */
  readonly next: number;
  /** The oldest readable revision, or 0 if nothing was compacted. */
  readonly compactRevision: number;
  /** True if the caller may read only a part of the range. The response covers that part. */
  readonly restricted: boolean;
  /** Every revision without a time is older than this. 0 if the member records no times yet. */
  readonly timesSinceMs: number;
}
export const HistoryResponse: MessageType<HistoryResponse> = new MessageType('quoinpb.HistoryResponse', {
  header: message(1, () => ResponseHeader),
  revisions: repeated(message(2, () => RevisionChanges)),
  next: int64(3),
  compactRevision: int64(4, 'compact_revision'),
  restricted: bool(5),
  timesSinceMs: int64(6, 'times_since_ms'),
});

/** The changes that one revision made within the range. */
export interface RevisionChanges {
  readonly revision: number;
  /** About when this member applied it, or 0 if that was before the member started. */
  readonly wallTimeMs: number;
  readonly puts: number;
  readonly deletes: number;
  /** The last changes of the revision, up to the limit, in their order. */
  readonly changes: readonly KeyChange[];
  /** The longest prefix of all its changed keys. */
  readonly commonPrefix: Uint8Array;
  /** The user whose request made it, if this member still knows. A caller without the root role gets only their own name. */
  readonly user: string;
}
export const RevisionChanges: MessageType<RevisionChanges> = new MessageType('quoinpb.RevisionChanges', {
  revision: int64(1),
  wallTimeMs: int64(2, 'wall_time_ms'),
  puts: int64(3),
  deletes: int64(4),
  changes: repeated(message(5, () => KeyChange)),
  commonPrefix: bytes(6, 'common_prefix'),
  user: string(7),
});

export interface KeyChange {
  readonly key: Uint8Array;
  /** Absent if the key was deleted. */
  readonly current: KeyState | undefined;
  /** Absent if the key was created, or if its previous value is compacted. */
  readonly previous: KeyState | undefined;
}
export const KeyChange: MessageType<KeyChange> = new MessageType('quoinpb.KeyChange', {
  key: bytes(1),
  current: message(2, () => KeyState),
  previous: message(3, () => KeyState),
});

export interface KeyState {
  /** Cut to `value_bytes`. */
  readonly value: Uint8Array;
  /** The length of the whole value. */
  readonly size: number;
  readonly modRevision: number;
  /** 1 if this change created the key. */
  readonly version: number;
  readonly lease: bigint;
}
export const KeyState: MessageType<KeyState> = new MessageType('quoinpb.KeyState', {
  value: bytes(1),
  size: int64(2),
  modRevision: int64(3, 'mod_revision'),
  version: int64(4),
  lease: int64Id(5),
});

export interface WatchesRequest {
  /** The most ranges. 0 means 100. */
  readonly limit: number;
}

export const WatchesRequest: MessageType<WatchesRequest> = new MessageType('quoinpb.WatchesRequest', {
  limit: int64(1),
});

export interface WatchesResponse {
  readonly header: ResponseHeader | undefined;
  /** Those that lag most, then those with most watchers. */
  readonly ranges: readonly WatchedRange[];
  /** All of this member's watchers. */
  readonly watchers: number;
  readonly rangeCount: number;
}
export const WatchesResponse: MessageType<WatchesResponse> = new MessageType('quoinpb.WatchesResponse', {
  header: message(1, () => ResponseHeader),
  ranges: repeated(message(2, () => WatchedRange)),
  watchers: int64(3),
  rangeCount: int64(4, 'range_count'),
});

export interface WatchedRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly watchers: number;
  /** How many revisions the slowest watcher lags. */
  readonly behind: number;
  /** The slowest watcher's address. */
  readonly address: string;
}
export const WatchedRange: MessageType<WatchedRange> = new MessageType('quoinpb.WatchedRange', {
  key: bytes(1),
  rangeEnd: bytes(2, 'range_end'),
  watchers: int64(3),
  behind: int64(4),
  address: string(5),
});

export type LeasesRequest = Empty;
export const LeasesRequest: MessageType<LeasesRequest> = new MessageType('quoinpb.LeasesRequest', {});

export interface LeasesResponse {
  readonly header: ResponseHeader | undefined;
  /** At most 100: those with most keys. */
  readonly leases: readonly LeaseSummary[];
  readonly total: number;
}
export const LeasesResponse: MessageType<LeasesResponse> = new MessageType('quoinpb.LeasesResponse', {
  header: message(1, () => ResponseHeader),
  leases: repeated(message(2, () => LeaseSummary)),
  total: int64(3),
});

export interface LeaseSummary {
  readonly id: bigint;
  readonly grantedTtl: number;
  readonly keys: number;
  /** One of its keys. */
  readonly key: Uint8Array;
}
export const LeaseSummary: MessageType<LeaseSummary> = new MessageType('quoinpb.LeaseSummary', {
  id: int64Id(1),
  grantedTtl: int64(2, 'granted_ttl'),
  keys: int64(3),
  key: bytes(4),
});

export type ClientsRequest = Empty;
export const ClientsRequest: MessageType<ClientsRequest> = new MessageType('quoinpb.ClientsRequest', {});

export interface ClientsResponse {
  readonly header: ResponseHeader | undefined;
  /** At most 2,000. */
  readonly clients: readonly ClientLoad[];
}
export const ClientsResponse: MessageType<ClientsResponse> = new MessageType('quoinpb.ClientsResponse', {
  header: message(1, () => ResponseHeader),
  clients: repeated(message(2, () => ClientLoad)),
});

/** The totals of one user on one connection. */
export interface ClientLoad {
  readonly address: string;
  /** Empty without authentication. */
  readonly user: string;
  readonly requests: number;
  /** An estimate of the member's time. */
  readonly costMicroseconds: number;
  readonly delayed: number;
  readonly refused: number;
}
export const ClientLoad: MessageType<ClientLoad> = new MessageType('quoinpb.ClientLoad', {
  address: string(1),
  user: string(2),
  requests: int64(3),
  costMicroseconds: int64(4, 'cost_microseconds'),
  delayed: int64(5),
  refused: int64(6),
});
