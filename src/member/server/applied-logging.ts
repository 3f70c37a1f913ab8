/** Logs the changes to users, roles and alarms that this member applies, with etcd's log messages. */
import type { LogSink } from '../../base/platform/index.ts';
import { decodeUtf8 } from '../../base/stdx/index.ts';
import {
  type AlarmMember,
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
  type ReplicatedRequestView,
  RequestKind,
} from '../../rpc/wire/index.ts';
import { alarmName, type StateMachine } from '../../store/state-machine/index.ts';

const PERMISSION_NAMES = ['READ', 'WRITE', 'READWRITE'];

type Line = readonly [message: string, fields?: Readonly<Record<string, unknown>>];

type Describe = (bytes: Uint8Array, machine: StateMachine) => Line;

const LINES: { readonly [kind in RequestKind]?: Describe } = {
  [RequestKind.AUTH_ENABLE]: () => ['enabled authentication'],
  [RequestKind.AUTH_DISABLE]: () => ['disabled authentication'],
  [RequestKind.AUTH_USER_ADD]: (bytes) => [
    'added a user',
    { 'user-name': AuthUserAddRequest.decodeUnchecked(bytes).name },
  ],
  [RequestKind.AUTH_USER_DELETE]: (bytes) => [
    'deleted a user',
    { 'user-name': AuthUserDeleteRequest.decodeUnchecked(bytes).name },
  ],
  [RequestKind.AUTH_USER_CHANGE_PASSWORD]: (bytes) => [
    'changed a password of a user',
    { 'user-name': AuthUserChangePasswordRequest.decodeUnchecked(bytes).name },
  ],
  [RequestKind.AUTH_USER_GRANT_ROLE]: (bytes, { auth }) => {
    const { user, role } = AuthUserGrantRoleRequest.decodeUnchecked(bytes);
    const roles = auth.user(user)?.roles ?? [];
    return [
      'granted a role to a user',
      { 'user-name': user, 'user-roles': [...roles], 'added-role-name': role },
    ];
  },
  [RequestKind.AUTH_USER_REVOKE_ROLE]: (bytes, { auth }) => {
    const { name, role } = AuthUserRevokeRoleRequest.decodeUnchecked(bytes);
    const roles = auth.user(name)?.roles ?? [];
    return [
      'revoked a role from a user',
      { 'user-name': name, 'new-user-roles': [...roles], 'revoked-role-name': role },
    ];
  },
  [RequestKind.AUTH_ROLE_ADD]: (bytes) => [
    'created a role',
    { 'role-name': AuthRoleAddRequest.decodeUnchecked(bytes).name },
  ],
  [RequestKind.AUTH_ROLE_DELETE]: (bytes) => [
    'deleted a role',
    { 'role-name': AuthRoleDeleteRequest.decodeUnchecked(bytes).role },
  ],
  [RequestKind.AUTH_ROLE_GRANT_PERMISSION]: (bytes) => {
    const { name, perm } = AuthRoleGrantPermissionRequest.decodeUnchecked(bytes);
    const kind = PERMISSION_NAMES[perm?.permType ?? 0];
    return [
      'granted/updated a permission to a user',
      { 'role-name': name, 'permission-name': kind, ...rangeFields(perm?.key, perm?.rangeEnd) },
    ];
  },
  [RequestKind.AUTH_ROLE_REVOKE_PERMISSION]: (bytes) => {
    const { role, key, rangeEnd } = AuthRoleRevokePermissionRequest.decodeUnchecked(bytes);
    return ['revoked a permission on range', { 'role-name': role, ...rangeFields(key, rangeEnd) }];
  },
};

function rangeFields(key: Uint8Array | undefined, rangeEnd: Uint8Array | undefined): object {
  const text = (bytes: Uint8Array | undefined): string =>
    bytes === undefined ? '' : decodeUtf8(bytes, 0, bytes.length);
  return { key: text(key), 'range-end': text(rangeEnd) };
}

const isSame = (a: AlarmMember) => (b: AlarmMember) => a.memberId === b.memberId && a.alarm === b.alarm;

export class AppliedLog {
  readonly #machine: StateMachine;
  readonly #sink: LogSink;
  #alarms: readonly AlarmMember[];

  constructor(machine: StateMachine, sink: LogSink) {
    this.#machine = machine;
    this.#sink = sink;
    this.#alarms = machine.alarms.list();
  }

  /** Records a request that was applied successfully. */
  note(request: ReplicatedRequestView): void {
    // Key and lease requests are by far the most frequent, so they are ruled out first.
    if (request.kind < RequestKind.ALARM) return;
    if (request.kind === RequestKind.ALARM) return this.#noteAlarms();
    const describe = LINES[request.kind];
    if (describe === undefined) return;
    const bytes = request.buf.subarray(request.requestStart, request.requestEnd);
    const [message, fields] = describe(bytes, this.#machine);
    this.#sink.log('info', message, fields);
  }

  #noteAlarms(): void {
    const before = this.#alarms;
    const after = this.#machine.alarms.list();
    if (after === before) return;
    this.#alarms = after;
    const log = (message: string, alarms: readonly AlarmMember[]): void => {
      for (const { alarm, memberId } of alarms)
        this.#sink.log('warn', message, { alarm: alarmName(alarm), from: memberId });
    };
    log(
      'alarm raised',
      after.filter((alarm) => !before.some(isSame(alarm))),
    );
    log(
      'alarm disarmed',
      before.filter((alarm) => !after.some(isSame(alarm))),
    );
  }
}
