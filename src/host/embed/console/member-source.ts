/** The console's source inside a member. Its calls go straight to the member's services. */

import {
  factsOfViews,
  type OwnView,
  offeredLine,
  type Source,
  type Users,
} from '../../../admin/console/index.ts';
import { Status } from '../../../base/stdx/index.ts';
import {
  AUTH_METHODS,
  type CallOptions,
  CLUSTER_METHODS,
  type ErrorReason,
  EtcdError,
  INSPECTION_METHODS,
  KV_METHODS,
  LEASE_METHODS,
  MAINTENANCE_METHODS,
  type Method,
  reasonOf,
  type Service,
} from '../../../clients/client/index.ts';
import type { ApiContext, LocalCalls } from '../../../member/api/index.ts';
import { Reason } from '../../../rpc/wire/index.ts';

/** The member has given up a request that may still be applied. A local call has no connection to lose. */
const LOST: readonly ErrorReason[] = [
  'TIMEOUT',
  'TIMEOUT_LEADER_FAILED',
  'TIMEOUT_CONNECTION_LOST',
  'TIMEOUT_TRANSFER',
  'STOPPED',
];

/** An authentication request waits this long for a majority before it settles for the member's own replica of the users. */
const CATCH_UP_MS = 1000;

export interface MemberSourceParts {
  readonly context: ApiContext;
  readonly calls: LocalCalls;
  readonly members: () => Promise<OwnView[]>;
}

export function memberSource(parts: MemberSourceParts): Source {
  const { member, machine } = parts.context;
  const { memberId, electionMs, clientUrls } = member.options;
  return {
    users: usersOf(parts.context),
    async observe() {
      return { facts: factsOfViews(await parts.members(), machine.auth.enabled), electionMs, self: memberId };
    },
    fingerprint() {
      const peers = machine.cluster
        .list()
        .map(({ id, isLearner }) => [id, isLearner, member.connectedSince(id)]);
      return [member.isStopped, member.leader, member.term, machine.alarms.isAnyRaised, peers].join();
    },
    rpcsOf(user, addressOf) {
      const service = <T extends object>(methods: T): Service<T> => {
        const functions = Object.entries(methods).map(([name, method]) => [
          name,
          (request: object = {}, options: CallOptions = {}) =>
            callLocally(parts, { user, address: addressOf() }, method, request, options),
        ]);
        return Object.fromEntries(functions);
      };
      return {
        ...{ kv: service(KV_METHODS), lease: service(LEASE_METHODS), auth: service(AUTH_METHODS) },
        ...{
          cluster: service(CLUSTER_METHODS),
          maintenance: service(MAINTENANCE_METHODS),
          inspection: service(INSPECTION_METHODS),
        },
      };
    },
    optionsFor: ({ id }) => (id === memberId ? {} : undefined),
    lineOf: (command, user) =>
      offeredLine(
        { endpoints: clientUrls.find((url) => url.startsWith('https:')) ?? clientUrls[0] ?? '', user },
        command,
      ),
  };
}

function callLocally(
  { calls, context }: MemberSourceParts,
  visitor: { readonly user: string | undefined; readonly address: string },
  method: Method<object, object>,
  request: object,
  { signal, timeoutMs = context.member.requestTimeoutMs, requireLeader = method.needsLeader }: CallOptions,
): Promise<object> {
  return new Promise((resolve, reject) => {
    // The backend of a stopped member may be closed.
    if (context.member.isStopped) return reject(new EtcdError(Reason.STOPPED.code, Reason.STOPPED.message));
    const local = {
      path: method.path,
      message: method.request.toBytes(request),
      ...visitor,
      timeoutMs,
      requireLeader,
    };
    // Encoding may throw, so the listener is added after it.
    const cancel = (): void => call.fail(Status.CANCELLED, 'context canceled');
    signal?.addEventListener('abort', cancel);
    const call = calls.begin(local, ({ code, message, response }) => {
      signal?.removeEventListener('abort', cancel);
      if (response !== undefined) return resolve(method.answer.decode(response));
      const isLost = code === Status.DEADLINE_EXCEEDED || LOST.includes(reasonOf(code, message));
      reject(new EtcdError(code, message, { mayHaveBeenDone: isLost && !method.isRepeatable }));
    });
  });
}

function usersOf({ member, machine: { auth }, logins }: ApiContext): Users {
  return {
    get isEnabled() {
      return auth.enabled;
    },
    catchUp: () =>
      new Promise((resolve) => {
        if (!member.hasLeader) return resolve(false);
        setTimeout(resolve, CATCH_UP_MS, false).unref();
        member.readBarrier((refusal) => resolve(refusal === undefined));
      }),
    hasPassword: async (name, password) => (await logins.checkPassword(name, password)) === undefined,
    stampOf(name) {
      const user = auth.user(name);
      return user?.passwordHash.toHex();
    },
    isRoot: (name) => auth.isRoot(name),
  };
}
