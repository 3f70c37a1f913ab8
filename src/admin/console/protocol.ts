/**
 * What the console's page and its server say to each other. Each call is a POST of JSON to `api/NAME`. Keys and values are
 * strings in which a byte that is not UTF-8 is a lone surrogate (stdx/lossless-text.ts). IDs are hexadecimal.
 * A `limit` is the number of rows that the page wants, which it raises when the user asks for more.
 */
import type { RecentSlowRequest } from '../doctor/index.ts';
import type { AdminCalls } from './admin-protocol.ts';
import type { Scope, TransferCalls } from './transfer-protocol.ts';

export type { RefusalReason } from '../../base/platform/index.ts';

export {
  type AccessChange,
  type Contender,
  type LeaseDetails,
  lockNameOf,
  lockoutBy,
  type Permission,
} from './admin-protocol.ts';
export {
  BATCH_KEYS_MAX,
  type Comparison,
  MOVE_KEYS_MAX,
  type MoveRow,
  type Rights,
  type Scanned,
  type ScanPlace,
  type Scope,
} from './transfer-protocol.ts';

type Empty = Record<string, never>;

export interface Calls extends AdminCalls, TransferCalls {
  hello: [Empty, { login: LoginKind }];
  login: [{ code: string } | { name: string; password: string }, { token: string }];
  logout: [Empty, Empty];
  /** A member may delay the response by up to `waitMs` while the state of the cluster stays the same. */
  overview: [{ sinceMs: number; waitMs: number }, Overview];

  children: [{ prefix: string; separator: string; start: string; limit: number }, ChildrenPage];
  search: [{ pattern: string; inValues: boolean; start: string; revision: number }, SearchPage];
  /** Those of the keys that do not exist now. */
  missing: [{ entries: { key: string }[] }, { keys: string[] }];
  get: [{ key: string; reveal: boolean }, { entry?: Entry }];
  /** `limit` counts the changes of each revision. */
  history: [
    Scope & { before: number; after: number; reveal: boolean; isBrief?: boolean; limit?: number },
    HistoryPage,
  ];
  /** The whole of a value that was cut. */
  valueAt: [{ key: string; revision: number; reveal: boolean }, Shown];
  /** With `isOneRevision`, only the revision that follows `revision` is undone. */
  planUndo: [
    /** With `isOneRevision`, all keys of the following revision are planned, unless `isNarrowed` keeps it to the scope. */
    Scope & {
      revision: number;
      detach: boolean;
      isOneRevision?: boolean;
      isNarrowed?: boolean;
      limit: number;
    },
    UndoPreview,
  ];
  usage: [{ prefix: string; separator: string; isFirst: boolean; limit: number }, UsageSoFar];
  writers: [{ after: number; depth: number }, { revision: number; changes: WrittenPrefix[] }];
  clients: [Empty, { members: string[]; clients: ClientRow[] }];
  watches: [{ limit: number }, Watches];
  leases: [{ limit: number }, { leases: LeaseRow[]; total: number }];
  access: [{ limit: number }, Access];
  explain: [{ user: string; access: 'read' | 'write'; key: string }, { grant?: GrantRow; roles: string[] }];

  applyUndo: [{ id: string; skipChanged: boolean }, UndoOutcome];
  /** With `stop`, the undo ends after the transaction in flight. `applied` is absent once it has ended. */
  followUndo: [{ id: string; stop: boolean }, { applied?: number }];
  compact: [{ revision: number }, Empty];
  defragment: [{ id: string }, Empty];
  disarm: [Empty, Empty];
  moveLeader: [{ id: string }, Empty];
  addLearner: [{ name: string; peerUrl: string }, { initialCluster: string }];
  promote: [{ id: string }, Empty];
  removeMember: [{ id: string }, Empty];
}

export type RequestOf<Name extends keyof Calls> = Calls[Name][0];
export type ResponseOf<Name extends keyof Calls> = Calls[Name][1];

export interface UndoOutcome {
  readonly outcome: 'done' | 'conflict' | 'stopped' | 'expired' | 'failed';
  readonly applied: number;
  /** The number of deletions among the applied changes. */
  readonly deleted: number;
  /** The keys that changed after the preview, and so were skipped or caused the conflict. Only the first are named. */
  readonly changed: { readonly count: number; readonly keys: readonly string[] };
  readonly failure?: Failure;
}

/** The body of every response whose status is not 200. */
export interface Failure {
  readonly code:
    | 'session'
    | 'proxy'
    | 'overview-only'
    | 'read-only'
    | 'denied'
    | 'compacted'
    | 'unavailable'
    | 'unknown-outcome'
    | 'invalid'
    | 'other';
  readonly message: string;
  /** Set for the failures that the page treats specially. */
  readonly reason?: 'TOO_LARGE' | 'USER_NOT_FOUND' | 'FUTURE_REVISION' | 'TOO_MANY_CHANGES' | undefined;
}

/** The page also uses this table, to tell the server's errors from a proxy's. */
export const HTTP_STATUS: Readonly<Record<Failure['code'], number>> = {
  session: 401,
  proxy: 403,
  'overview-only': 403,
  'read-only': 403,
  denied: 403,
  compacted: 410,
  unavailable: 503,
  'unknown-outcome': 504,
  invalid: 400,
  other: 409,
};

/** `impossible`: the console listens beyond loopback, and the cluster has no users. */
export type LoginKind = 'code' | 'password' | 'impossible';

/** `name` is derived from the members. `id` is empty until one has responded. */
export interface ClusterName {
  readonly name: string;
  readonly id: string;
  /** The client address through which the console reaches the cluster. */
  readonly address: string;
}

/** In the last three, the console does not know whether the cluster serves. */
export type ClusterState =
  | 'healthy'
  | 'attention'
  | 'at-risk'
  | 'alarm'
  | 'electing'
  | 'stopped'
  | 'unreachable'
  | 'cut-off'
  | 'refused';

export interface Overview {
  readonly nowMs: number;
  readonly identity: ClusterName;
  readonly state: ClusterState;
  /** Set in the state `refused`. */
  readonly rejection?:
    | { readonly kind: 'login' | 'permission' | 'certificate'; readonly problem: string }
    | undefined;
  readonly voters: number;
  readonly aliveVoters: number;
  /** Those among them whose disk is not stalled. Only these can keep the cluster going if another fails. */
  readonly storingVoters: number;
  readonly quorum: number;
  readonly revision: number;
  readonly compactRevision: number;
  readonly electionMs: number;
  readonly alarms: readonly string[];
  readonly members: readonly MemberRow[];
  readonly findings: readonly FindingRow[];
  /** Only those after the request's `sinceMs`. */
  readonly samples: readonly Sample[];
  /** Newest first. */
  readonly events: readonly ClusterEvent[];
  /** Newest first. A user without the root role gets only their own. */
  readonly slowRequests: readonly RecentSlowRequest[];
  /** Absent for a user without the root role, and while no member responds. */
  readonly backup?: BackupState | undefined;
  /** The member that serves the page, if one does. */
  readonly servedBy?: string | undefined;
  /** Set while keys are read from one member's local replica, which may be old. */
  readonly staleFrom?: { readonly name: string; readonly revision: number } | undefined;
  readonly authEnabled?: boolean | undefined;
  /** True if the cluster lacks the inspection service. */
  readonly usesRanges: boolean;
  /** `quoinctl` with the environment variables that connect it to this cluster. */
  readonly program: string;
  readonly session: {
    readonly user?: string | undefined;
    readonly mayWrite: boolean;
    readonly isRoot: boolean;
    /** The password was checked without a majority. */
    readonly isOverviewOnly: boolean;
  };
}

/** A figure that a member does not report is absent. */
export interface MemberRow {
  readonly id: string;
  readonly name: string;
  readonly state:
    | 'leader'
    | 'follower'
    | 'no-leader'
    | 'starting'
    | 'waiting'
    | 'repairing'
    | 'unstarted'
    | 'refused'
    | 'down';
  readonly isLearner: boolean;
  /** The voters that would still store writes together if this member stopped. */
  readonly votersWithout: number;
  /** True if it passes messages between members that cannot reach each other. */
  readonly isRelay: boolean;
  /** The members that it cannot reach directly, and their relays, by name. */
  readonly detours: readonly { readonly to: string; readonly via: readonly string[] }[];
  readonly program?: 'quoin' | 'etcd' | undefined;
  /** Quoin's release. */
  readonly release?: string | undefined;
  readonly version?: string | undefined;
  /** Its leader priority, unless all are equal. */
  readonly priority?: number | undefined;
  /** When it last responded, if it is down and has been seen. */
  readonly lastSeenMs?: number | undefined;
  readonly behind?: number | undefined;
  readonly syncMs?: number | undefined;
  readonly fileBytes?: number | undefined;
  readonly usedBytes?: number | undefined;
  /** The bytes that count against the quota. */
  readonly countedBytes?: number | undefined;
  readonly quotaBytes?: number | undefined;
  readonly watchers?: number | undefined;
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
  readonly consoleUrl?: string | undefined;
  /** True if the console can send requests to this member in particular. */
  readonly isAddressable: boolean;
}

export interface FindingRow {
  readonly severity: 'error' | 'warning' | 'note';
  readonly code: string;
  readonly variant?: string;
  readonly subjects: readonly string[];
  readonly problem: string;
  readonly reason: string;
  readonly remedy: string;
  /** Whole command lines. */
  readonly commands: readonly string[];
}

export interface Sample {
  readonly atMs: number;
  /** Empty without a leader, and absent if that is not known. */
  readonly leader?: string | undefined;
  readonly requestsPerSecond?: number | undefined;
  readonly revisionsPerSecond?: number | undefined;
  readonly p99Ms?: number | undefined;
}

export interface ClusterEvent {
  readonly atMs: number;
  readonly kind:
    | 'down'
    | 'up'
    | 'leader'
    | 'no-leader'
    | 'added'
    | 'removed'
    | 'alarm'
    | 'disarmed'
    | 'action';
  /** A member or an alarm. */
  readonly name: string;
  readonly action?: string;
  readonly reason?: string;
}

export type BackupState =
  | { readonly isOn: false }
  | {
      readonly isOn: true;
      readonly uploader?: string | undefined;
      /** The age of the last moment that was uploaded. */
      readonly lagMs: number;
      /** 0 if there has been none. */
      readonly baseAtMs: number;
      readonly verifiedAtMs: number;
      /** A finding has the cause. */
      readonly isUnrestorable: boolean;
      readonly isFailing: boolean;
      readonly isDamaged: boolean;
    };

export interface ChildRow {
  readonly key: string;
  readonly isPrefix: boolean;
  readonly keys: number;
  readonly bytes: number;
  readonly historyBytes: number;
  readonly modRevision: number;
}

export interface ChildrenPage {
  readonly children: readonly ChildRow[];
  readonly next: string;
  readonly total: number;
  readonly revision: number;
  readonly restricted: boolean;
}

export interface SearchPage {
  readonly hits: readonly { readonly key: string; readonly excerpt: string }[];
  readonly next: string;
  readonly revision: number;
  readonly scanned: number;
  readonly total: number;
  readonly restricted: boolean;
}

/** A value, or its beginning. */
export interface Shown {
  /** Absent if it is masked. */
  readonly text?: string | undefined;
  readonly size: number;
  readonly isCut: boolean;
  /** A revision at which `valueAt` finds all of it. */
  readonly revision?: number;
}

export interface Entry {
  readonly value: Shown;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease?: { readonly id: string; readonly ttl: number | undefined } | undefined;
}

export interface ChangeRow {
  readonly key: string;
  readonly kind: 'create' | 'change' | 'delete';
  /** Also absent if it is compacted. */
  readonly before?: Shown | undefined;
  readonly after?: Shown | undefined;
}

export interface RevisionRow {
  readonly revision: number;
  /** 0 if it is not known. */
  readonly atMs: number;
  /** Empty if it is not known, or not for this user to see. */
  readonly user: string;
  readonly puts: number;
  readonly deletes: number;
  readonly commonPrefix: string;
  /** The last few. */
  readonly changes: readonly ChangeRow[];
}

export interface HistoryPage {
  readonly revisions: readonly RevisionRow[];
  readonly next: number;
  readonly revision: number;
  readonly compactRevision: number;
  readonly restricted: boolean;
  /** Every change without a time is older than this. */
  readonly timesSinceMs: number;
}

export type WrittenPrefix = [prefix: string, changes: number, users: string[]];

/** The totals of one user on one connection to one member. */
export interface ClientRow {
  readonly member: string;
  readonly address: string;
  readonly user: string;
  readonly requests: number;
}

export interface UndoPreview {
  readonly id: string;
  readonly counts: Readonly<Record<ChangeRow['kind'], number>>;
  /** The first `limit`. */
  readonly changes: readonly ChangeRow[];
  readonly transactions: number;
  /** The number of keys whose lease has ended. */
  readonly leasesGone: number;
  /** The number of keys that have a lease now, and had none then. */
  readonly leasesDropped: number;
  /** The keys that an undo of one revision leaves alone, with the first few of them. */
  readonly changedSince: { readonly count: number; readonly keys: readonly string[] };
  readonly mayMissDeletions: boolean;
  readonly leftOut?: LeftOutPreview | undefined;
}

/** What the undone revisions did outside the scope; see `LeftOut`. Lists of revisions have the form `4, 7-9`. */
export interface LeftOutPreview {
  readonly revisions: string;
  readonly onlyRevision?: number | undefined;
  readonly count: number;
  readonly deletes: number;
  /** The first few. */
  readonly keys: readonly string[];
  readonly sameRename: string;
  readonly isRestricted: boolean;
  readonly isComplete: boolean;
}

export interface UsageSoFar {
  readonly prefixes: readonly ChildRow[];
  readonly otherCount: number;
  readonly others: ChildRow;
  readonly direct: ChildRow;
  readonly whole: ChildRow;
  readonly largest: readonly ChildRow[];
  readonly total: number;
  readonly isDone: boolean;
  readonly restricted: boolean;
}

export interface KeyRangeRow {
  readonly key: string;
  readonly kind: 'key' | 'prefix' | 'range' | 'from' | 'all';
  readonly end: string;
}

export interface Watches {
  readonly member: string;
  readonly ranges: readonly (KeyRangeRow & { watchers: number; behind: number; address: string })[];
  readonly watchers: number;
  readonly rangeCount: number;
}

export interface LeaseRow {
  readonly id: string;
  readonly grantedTtl: number;
  readonly keys: number;
  readonly key: string;
}

export interface GrantRow extends KeyRangeRow {
  readonly role: string;
  readonly reads: boolean;
  readonly writes: boolean;
}

/** A user without the root role sees only their own name and roles. */
export interface Access {
  readonly users: readonly { readonly name: string; readonly roles: readonly string[] }[];
  readonly roles: readonly { readonly name: string; readonly grants: readonly GrantRow[] }[];
  readonly userCount: number;
  readonly roleCount: number;
}
