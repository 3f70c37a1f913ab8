/** The services of a standby: serializable reads, authentication and its status. It has a replica of the state, but no log. */

import type { Clock, LogSink } from '../../../base/platform/index.ts';
import { ByteWriter } from '../../../base/stdx/index.ts';
import {
  type MethodHandler,
  type ServerCall,
  type ServiceTable,
  Status,
} from '../../../rpc/transport/index.ts';
import {
  AuthenticateResponse,
  Reason,
  type Refusal,
  type ResponseHeader,
  StatusRequest,
  StatusResponse,
  TokenIssue,
} from '../../../rpc/wire/index.ts';
import type { Backend } from '../../../store/mvcc/index.ts';
import {
  checkTxn,
  type HeaderWriter,
  isReadOnlyTxn,
  type StateMachine,
} from '../../../store/state-machine/index.ts';
import { type LoginOptions, Logins, type Member } from '../../server/index.ts';
import type { RateLimits } from '../fairness/rate-limits.ts';
import type { Traffic } from '../fairness/traffic.ts';
import { logIn, loginMethod } from './auth/auth.ts';
import { knownUser } from './auth/credentials.ts';
import { type ApiOptions, type ReadContext, refuse, refuseMalformed } from './context.ts';
import { decodeTxn } from './kv/kv.ts';
import { RangeMethod } from './kv/range.ts';
import { rateLimited } from './kv/rate-limited.ts';
import { readTxn } from './kv/read-txn.ts';
import { replyWith, unaryMethod } from './unary.ts';

const READ_ONLY: Refusal = {
  code: Status.FAILED_PRECONDITION,
  message: 'etcdserver: a standby serves only serializable reads',
};
const LOADING: Refusal = {
  code: Status.UNAVAILABLE,
  message: 'etcdserver: the standby has not loaded the backup yet',
};
const NO_USERS: Refusal = {
  code: Status.FAILED_PRECONDITION,
  message:
    'etcdserver: the standby has a root password, and serves no keys while authentication is off in the backup',
};

const RANGE = '/etcdserverpb.KV/Range';
const TXN = '/etcdserverpb.KV/Txn';
const AUTHENTICATE = '/etcdserverpb.Auth/Authenticate';
const STATUS = '/etcdserverpb.Maintenance/Status';
/** The common writes get an explanation. Other methods are unimplemented. */
const WRITES = ['KV/Put', 'KV/DeleteRange', 'KV/Compact', 'Lease/LeaseGrant'].map(
  (name) => `/etcdserverpb.${name}`,
);

export interface StandbyCopy {
  readonly clusterId: bigint;
  readonly machine: StateMachine;
  readonly header: HeaderWriter;
  readonly backend: Pick<Backend, 'size'>;
}

export interface StandbyParts {
  readonly clock: Clock;
  readonly log: LogSink;
  readonly options: ApiOptions;
  readonly traffic: Traffic;
  readonly loginOptions: LoginOptions;
  readonly rateLimits: RateLimits;
  /** True if a root password is configured. A standby cannot turn authentication on, because its users are the archive's. */
  readonly needsLogin: boolean;
}

type Handler = (call: ServerCall, buf: Uint8Array, start: number, end: number) => void;

export class StandbyServices {
  readonly table: ServiceTable;
  readonly #parts: StandbyParts;
  #context: ReadContext | undefined;
  #methods = new Map<string, MethodHandler>();
  #wasWithoutUsers = false;

  constructor(parts: StandbyParts) {
    this.#parts = parts;
    const methodOf = (path: string): MethodHandler => ({
      kind: 'unary',
      handle: (call, ...request) => {
        const method = this.#methods.get(path);
        if (method?.kind === 'unary') method.handle(call, ...request);
        else refuse(call, WRITES.includes(path) ? READ_ONLY : LOADING);
      },
    });
    this.table = new Map([RANGE, TXN, AUTHENTICATE, STATUS, ...WRITES].map((path) => [path, methodOf(path)]));
  }

  readonly userOf = (call: ServerCall): string | undefined => this.#context && knownUser(this.#context, call);

  /** Serves this replica from now on, or nothing. */
  serve(copy: StandbyCopy | undefined): void {
    this.#context?.logins.stop();
    this.#context = copy && contextOf(this.#parts, copy);
    const { rateLimits } = this.#parts;
    this.#methods = new Map(
      copy && methodsOf(this.#context!, copy, rateLimits, () => this.#isWithoutUsers(copy)),
    );
    if (copy !== undefined) this.#isWithoutUsers(copy);
  }

  /** Asked for each read, because the archive may turn authentication on and off. Warns when that leaves nobody to serve. */
  #isWithoutUsers({ machine }: StandbyCopy): boolean {
    const { needsLogin, log } = this.#parts;
    const isWithout = needsLogin && !machine.auth.enabled;
    if (isWithout && !this.#wasWithoutUsers)
      log.log(
        'warn',
        'the standby serves no keys, because it has a root password and authentication is off in the backup',
      );
    this.#wasWithoutUsers = isWithout;
    return isWithout;
  }
}

function contextOf(
  { clock, log, options, traffic, loginOptions }: StandbyParts,
  { machine, header }: StandbyCopy,
): ReadContext {
  const readBarrier: Member['readBarrier'] = (read) => read(READ_ONLY);
  // The only proposal is an authentication request. Its token is valid on this standby alone.
  const propose: Member['propose'] = (_kind, body, start, end, waiter) => {
    const issue = TokenIssue.decode(body, start, end);
    const token = `${issue.token}.${machine.appliedIndex}`;
    logins.onLogin(token, issue.name);
    const response = AuthenticateResponse.toBytes({ header: undefined, token });
    waiter.reply(response, 0, response.length);
  };
  const logins: Logins = new Logins(
    { machine, clock, readBarrier, propose, counters: traffic },
    loginOptions,
  );
  // Without a leader, clients would get an error that tells them to retry.
  const member = {
    isLearner: false,
    hasLeader: true,
    expectsLeader: false,
    hasFailed: false,
    readsAreLocal: false,
    readBarrier,
    header,
    clock,
  };
  return { member, machine, logins, options, traffic, log, scratch: new ByteWriter() };
}

function methodsOf(
  context: ReadContext,
  { clusterId, backend }: StandbyCopy,
  rateLimits: RateLimits,
  isWithoutUsers: () => boolean,
): [string, MethodHandler][] {
  const { machine, options } = context;
  const range = new RangeMethod(context);
  const header = (): ResponseHeader => ({
    clusterId,
    memberId: 0n,
    revision: machine.store.revision,
    raftTerm: machine.appliedTerm,
  });
  const txn: Handler = (call, buf, start, end) => {
    const request = decodeTxn(context, buf, start, end);
    if (request === undefined) return refuse(call, Reason.TOO_MANY_OPS);
    const refusal = checkTxn(request, options.maxTxnOps) ?? (isReadOnlyTxn(request) ? undefined : READ_ONLY);
    if (refusal !== undefined) refuse(call, refusal);
    else readTxn(context, call, request, end - start);
  };
  const authenticate = loginMethod(context, (call, request) => logIn(context, call, request, header));
  const reportStatus = (call: ServerCall): void => {
    const { allocatedBytes: dbSize, inUseBytes: dbSizeInUse } = backend.size();
    const { appliedIndex, appliedTerm: raftTerm } = machine;
    const position = { raftIndex: appliedIndex, raftAppliedIndex: appliedIndex, raftTerm };
    const status = {
      header: header(),
      version: options.version,
      dbSize,
      dbSizeInUse,
      isLearner: true,
      ...position,
    };
    replyWith(context, call, StatusResponse, StatusResponse.create(status));
  };
  const read = (handle: Handler): MethodHandler => ({
    kind: 'unary',
    handle: (call, ...request) => {
      try {
        if (isWithoutUsers()) refuse(call, NO_USERS);
        else handle(call, ...request);
      } catch (error) {
        refuseMalformed(call, error);
      }
    },
  });
  const reads: [string, MethodHandler][] = [
    [RANGE, read((...request) => range.handle(...request))],
    [TXN, read(txn)],
  ];
  return [
    ...rateLimited(context, reads, rateLimits),
    [AUTHENTICATE, authenticate],
    [STATUS, unaryMethod(context, StatusRequest, reportStatus, { needs: 'user' })],
  ];
}
