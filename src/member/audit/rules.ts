/** What is recorded of each RPC. A rule names fields one by one, so that no value, password, hash or token gets into a line. */
import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import { Status } from '../../rpc/transport/index.ts';
import * as wire from '../../rpc/wire/index.ts';
import { type Access, type Branches, type Coverage, deleteOf, putOf, writeOf } from './accesses.ts';
import { bytesField, idField, textField } from './fields.ts';
import type { ResponseReader } from './response-reader.ts';

/** What a request is about. */
export interface Subject {
  readonly access?: Access | Branches | undefined;
  /** Further fields of the line. */
  readonly fields?: string;
  /** The user who logs in. */
  readonly user?: string;
  /** True if this request only asks, although others of its method make changes. */
  readonly isQuery?: boolean;
  /** True for a transaction above {@link RuleContext.txnItemsMax}. */
  readonly isTooLarge?: true;
}

export interface RuleContext {
  readonly coverage: Coverage;
  /** A larger transaction is refused, and is not decoded. */
  readonly txnItemsMax: () => number;
}

export interface Rule {
  /** An `action` always gets a line. A `read` gets one if it is covered or denied, and a `query`, which reveals no value, if it is denied. */
  readonly kind: 'action' | 'read' | 'query';
  /** Throws MalformedError. Returns undefined for a message of a stream that starts nothing. */
  readonly describe?: (request: Uint8Array, context: RuleContext) => Subject | undefined;
  /** Further fields, from the response. */
  readonly result?: (response: ResponseReader) => string;
  /** True if the first response has no header with the revision. */
  readonly lacksHeader?: true;
  /** True for the errors that can follow a change, in addition to those that leave any outcome open. */
  readonly failsLate?: (code: number) => boolean;
}

/** Texts are not checked for UTF-8, because a password may be any bytes. */
function rule<T>(
  kind: Rule['kind'],
  type: wire.MessageType<T>,
  describe: (request: T, coverage: Coverage) => Subject | undefined,
): Rule {
  return {
    kind,
    describe: (bytes, { coverage }) => describe(type.decodeUnchecked(bytes, 0, bytes.length), coverage),
  };
}

const action = <T>(type: wire.MessageType<T>, fieldsOf: (request: T) => string): Rule =>
  rule('action', type, (request) => ({ fields: fieldsOf(request) }));

const write = <T>(type: wire.MessageType<T>, accessOf: (request: T) => Access): Rule =>
  rule('action', type, (request) => ({ access: accessOf(request) }));

const read = <T>(type: wire.MessageType<T>, accessOf: (request: T, coverage: Coverage) => Access): Rule =>
  rule('read', type, (request, coverage) => ({ access: accessOf(request, coverage) }));

const ACTION: Rule = { kind: 'action' };
const QUERY: Rule = { kind: 'query' };

const FIELD_DELETED = 2;
const SLASH = 0x2f;
const queueOf = (name: Uint8Array): Uint8Array => {
  const prefix = new Uint8Array(name.length + 1).fill(SLASH);
  prefix.set(name);
  return prefix;
};

/** The key is put first, perhaps with a new lease, and the call can fail in any way while it waits. */
const candidacy = <T extends { name: Uint8Array; lease: bigint }>(type: wire.MessageType<T>): Rule => ({
  ...write(type, ({ name, lease }) =>
    writeOf('put', bytesField('prefix', queueOf(name)) + idField('lease', lease)),
  ),
  failsLate: () => true,
});

/** A member repeats such a change by itself, and may get an error because its first attempt has succeeded. */
const changeOfMembers = <T>(type: wire.MessageType<T>, fieldsOf: (request: T) => string): Rule => ({
  ...action(type, fieldsOf),
  failsLate: (code) => code !== Status.INVALID_ARGUMENT,
});

const RANGE = read(wire.RangeRequest, (request, coverage) => coverage.readOf('range', request));
const LEADER = read(wire.LeaderRequest, ({ name }, coverage) =>
  coverage.prefixReadOf('range', queueOf(name)),
);

const ofUser = ({ name }: { name: string }): string => textField('target_user', name);
const ofRole = ({ role }: { role: string }): string => textField('role', role);
const ofMember = ({ id }: { id: bigint }): string => idField('target_member', id);
/** A URL may contain a password. */
const ofUrls = ({ peerUrls }: { peerUrls: readonly string[] }): string =>
  textField('peer_urls', peerUrls.map((url) => url.replace(/^(\w+:\/\/)?.*@/s, '$1')).join());
const ofRange = ({ key, rangeEnd }: { key: Uint8Array; rangeEnd: Uint8Array }): string =>
  bytesField('key', key) + (rangeEnd.length === 0 ? '' : bytesField('end', rangeEnd));
const nameIn = (values: Readonly<Record<string, number>>, value: number): string =>
  Object.keys(values).find((name) => values[name] === value) ?? String(value);

const KV: Readonly<Record<string, Rule>> = {
  Range: RANGE,
  RangeStream: { ...RANGE, lacksHeader: true },
  Put: write(wire.PutRequest, putOf),
  DeleteRange: {
    ...write(wire.DeleteRangeRequest, deleteOf),
    result: (response) => `,"deleted":${response.integer(FIELD_DELETED)}`,
  },
  Txn: {
    kind: 'action',
    describe(bytes, { coverage, txnItemsMax }) {
      const access = coverage.guardedPutOf(bytes);
      if (access !== undefined) return { access };
      const request = wire.decodeTxnRequestWithin(bytes, 0, bytes.length, txnItemsMax());
      return request === undefined ? { isTooLarge: true } : { access: coverage.branchesOf(request) };
    },
    // Before etcd 3.7, a transaction changes its keys although one of its ranges names a revision that does not exist.
    failsLate: (code) => code === wire.Reason.COMPACTED.code,
  },
  Compact: action(wire.CompactionRequest, ({ revision }) => `,"compact_revision":${revision}`),
};

const LEASE: Readonly<Record<string, Rule | undefined>> = {
  LeaseGrant: {
    ...action(wire.LeaseGrantRequest, ({ id, ttl }) => `,"ttl":${ttl}${idField('wanted_lease', id)}`),
    result: (response) => idField('lease', wire.LeaseGrantResponse.decode(response.bytes()).id),
  },
  LeaseRevoke: action(wire.LeaseRevokeRequest, ({ id }) => idField('lease', id)),
  LeaseKeepAlive: undefined,
  LeaseTimeToLive: QUERY,
  LeaseLeases: QUERY,
};

const MAINTENANCE: Readonly<Record<string, Rule>> = {
  Alarm: rule('action', wire.AlarmRequest, ({ action, alarm, memberId }) => ({
    isQuery: action === wire.AlarmAction.GET,
    fields: `,"action":"${nameIn(wire.AlarmAction, action)}","alarm":"${nameIn(wire.AlarmType, alarm)}"${ofMember({ id: memberId })}`,
  })),
  Status: QUERY,
  Defragment: ACTION,
  Hash: ACTION,
  HashKV: ACTION,
  Snapshot: ACTION,
  MoveLeader: action(wire.MoveLeaderRequest, ({ targetId }) => ofMember({ id: targetId })),
  Downgrade: action(
    wire.DowngradeRequest,
    ({ action, version }) =>
      `,"action":"${nameIn(wire.DowngradeAction, action)}"${textField('version', version)}`,
  ),
};

const AUTH: Readonly<Record<string, Rule>> = {
  AuthEnable: ACTION,
  AuthDisable: ACTION,
  AuthStatus: QUERY,
  Authenticate: rule('action', wire.AuthenticateRequest, ({ name }) => ({ user: name })),
  UserAdd: action(wire.AuthUserAddRequest, ofUser),
  UserGet: action(wire.AuthUserGetRequest, ofUser),
  UserList: ACTION,
  UserDelete: action(wire.AuthUserDeleteRequest, ofUser),
  UserChangePassword: action(wire.AuthUserChangePasswordRequest, ofUser),
  UserGrantRole: action(
    wire.AuthUserGrantRoleRequest,
    (request) => ofUser({ name: request.user }) + ofRole(request),
  ),
  UserRevokeRole: action(wire.AuthUserRevokeRoleRequest, (request) => ofUser(request) + ofRole(request)),
  RoleAdd: action(wire.AuthRoleAddRequest, ({ name }) => ofRole({ role: name })),
  RoleGet: action(wire.AuthRoleGetRequest, ofRole),
  RoleList: ACTION,
  RoleDelete: action(wire.AuthRoleDeleteRequest, ofRole),
  RoleGrantPermission: action(
    wire.AuthRoleGrantPermissionRequest,
    ({ name, perm }) =>
      ofRole({ role: name }) +
      (perm === undefined
        ? ''
        : `,"permission":"${nameIn(wire.PermissionType, perm.permType)}"${ofRange(perm)}`),
  ),
  RoleRevokePermission: action(
    wire.AuthRoleRevokePermissionRequest,
    (request) => ofRole(request) + ofRange(request),
  ),
};

/** By service and method. A method that maps to undefined is never recorded. */
const SERVICES: Readonly<Record<string, Readonly<Record<string, Rule | undefined>>>> = {
  'etcdserverpb.KV': KV,
  'etcdserverpb.Watch': {
    Watch: rule(
      'read',
      wire.WatchRequest,
      ({ createRequest }, coverage) => createRequest && { access: coverage.readOf('watch', createRequest) },
    ),
  },
  'etcdserverpb.Lease': LEASE,
  'etcdserverpb.Cluster': {
    MemberAdd: changeOfMembers(
      wire.MemberAddRequest,
      (request) => `${ofUrls(request)},"learner":${request.isLearner}`,
    ),
    MemberRemove: changeOfMembers(wire.MemberRemoveRequest, ofMember),
    MemberUpdate: changeOfMembers(wire.MemberUpdateRequest, (request) => ofMember(request) + ofUrls(request)),
    MemberPromote: changeOfMembers(wire.MemberPromoteRequest, ofMember),
    MemberList: QUERY,
  },
  'etcdserverpb.Maintenance': MAINTENANCE,
  'etcdserverpb.Auth': AUTH,
  'v3lockpb.Lock': {
    Lock: candidacy(wire.LockRequest),
    Unlock: write(wire.UnlockRequest, ({ key }) => writeOf('delete', bytesField('key', key))),
  },
  'v3electionpb.Election': {
    Campaign: candidacy(wire.CampaignRequest),
    Proclaim: write(wire.ProclaimRequest, ({ leader }) =>
      writeOf('put', bytesField('key', leader?.key ?? EMPTY_BYTES) + idField('lease', leader?.lease ?? 0n)),
    ),
    Resign: write(wire.ResignRequest, ({ leader }) =>
      writeOf('delete', bytesField('key', leader?.key ?? EMPTY_BYTES)),
    ),
    Leader: LEADER,
    Observe: LEADER,
  },
  'quoinpb.Inspection': {
    Search: read(wire.SearchRequest, ({ prefix }, coverage) => coverage.prefixReadOf('search', prefix)),
    History: read(wire.HistoryRequest, (request, coverage) => coverage.readOf('history', request)),
    Cluster: QUERY,
    Children: QUERY,
    Usage: QUERY,
    Watches: QUERY,
    Leases: QUERY,
    Clients: QUERY,
  },
  'grpc.health.v1.Health': { Check: undefined, Watch: undefined, List: undefined },
};

/** By path. */
export const RULES: ReadonlyMap<string, Rule | undefined> = new Map(
  Object.entries(SERVICES).flatMap(([service, rules]) =>
    Object.entries(rules).map(([method, each]) => [`/${service}/${method}`, each] as const),
  ),
);
