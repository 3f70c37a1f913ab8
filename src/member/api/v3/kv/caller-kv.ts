/**
 * Reads and changes keys on behalf of a lock or election call. Everything runs with the caller's permissions, so a lock
 * gives no access to keys that its caller could not reach directly.
 *
 * An error ends the call with etcd's text but with code 2. In etcd these services are clients of their own server, and
 * client errors have lost their code (except for deadlines). The error that sends a client elsewhere keeps its code too.
 */

import type { Phase } from '../../../../base/platform/index.ts';
import { joinPieces } from '../../../../base/stdx/index.ts';
import { type ServerCall, Status } from '../../../../rpc/transport/index.ts';
import {
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  type KeyValue,
  LeaseGrantRequest,
  PutRequest,
  RangeRequest,
  Reason,
  type Refusal,
  RequestKind,
  RequestOp,
  refusalFrom,
  TxnRequest,
  TxnResponse,
} from '../../../../rpc/wire/index.ts';
import type { Credentials } from '../../../../store/auth/index.ts';
import {
  authReason,
  checkTxn,
  contestedProposal,
  isReadOnlyTxn,
  ResponseBuilder,
  unlessLoading,
} from '../../../../store/state-machine/index.ts';
import type { Requester } from '../../../server/index.ts';
import { certifiedCaller } from '../auth/certified-caller.ts';
import { tokenOf } from '../auth/credentials.ts';
import { type ApiContext, emptyScratch } from '../context.ts';
import { refusalBefore } from '../propose.ts';
import { awaitLoad, refusesLoads } from '../wait-for-disk.ts';

export type TxnContinuation = (response: TxnResponse) => void;
export type RefusalContinuation = (refusal: Refusal) => void;

const ignore = (): void => {};

export class CallerKv {
  readonly context: ApiContext;
  readonly call: ServerCall;
  /** The token is kept because the cleanup runs after the call has ended. */
  readonly #token: string | undefined;
  #hasProposed = false;
  /** Ends the call when a request that it needs is refused. */
  onRefused: RefusalContinuation;

  constructor(context: ApiContext, call: ServerCall) {
    this.context = context;
    this.call = call;
    this.#token = tokenOf(call);
    this.onRefused = (refusal) => this.fail(refusal);
  }

  fail(refusal: Refusal): void {
    const { code, message } = refusal;
    const keepsCode = code === Status.DEADLINE_EXCEEDED || refusal === Reason.DISK_STALLED;
    this.call.finish(keepsCode ? code : Status.UNKNOWN, message);
  }

  /** A transaction; one that only reads is linearizable. `done` is called even if the call has ended meanwhile. */
  txn(
    request: TxnRequest,
    done: TxnContinuation,
    refused: RefusalContinuation = (refusal) => this.onRefused(refusal),
  ): void {
    const refusal = checkTxn(request, this.context.options.maxTxnOps);
    if (refusal !== undefined) return refused(refusal);
    if (isReadOnlyTxn(request)) return this.#read(request, done, refused);
    const body = TxnRequest.toBytes(request);
    this.#propose(RequestKind.TXN, body, (response) => done(TxnResponse.decode(response)), refused);
  }

  /**
   * A writing transaction that undoes the call's work. It is proposed even if the call has ended, but is lost with a
   * leader that fails, because the client may take the same key again at another member meanwhile.
   */
  cleanUp(request: TxnRequest, done: TxnContinuation = ignore): void {
    const { clock, options } = this.context.member;
    const staleAt = clock.now() + options.electionMs;
    this.#propose(
      RequestKind.TXN,
      TxnRequest.toBytes(request),
      (response) => done(TxnResponse.decode(response)),
      ignore,
      staleAt,
    );
  }

  /** A new lease, which the caller alone keeps alive. */
  grant(ttlSeconds: number, done: (lease: bigint) => void): void {
    const request = this.context.member.leases.prepareGrant({ id: 0n, ttl: ttlSeconds });
    const body = LeaseGrantRequest.toBytes(request);
    this.#propose(
      RequestKind.LEASE_GRANT,
      body,
      () => done(request.id),
      (refusal) => this.onRefused(refusal),
    );
  }

  #read(request: TxnRequest, done: TxnContinuation, refused: RefusalContinuation): void {
    const { member, machine } = this.context;
    member.readBarrier((barrierRefusal) => {
      if (barrierRefusal !== undefined) return refused(barrierRefusal);
      this.#identify((caller) => {
        const authRefusal = machine.permissions.txn(caller, request);
        if (authRefusal !== undefined) return refused(authReason(authRefusal));
        const response = new ResponseBuilder(emptyScratch(this.context));
        const refusal = unlessLoading(machine.readTxn(request, response));
        // The call may have proposed its key, so it must not get the error after which clients repeat it.
        if (refusal instanceof Promise && refusesLoads(this.context)) return refused(Reason.TIMEOUT);
        if (refusal instanceof Promise)
          return awaitLoad(this.context, refusal, () => this.#read(request, done, refused));
        // Joining copies the bytes, so the response that is built from them may use the same scratch buffer.
        if (refusal === undefined) done(TxnResponse.decode(joinPieces(response.finish())));
        else refused(refusal);
      }, refused);
    }, this.call);
  }

  #propose(
    kind: RequestKind,
    body: Uint8Array,
    done: (response: Uint8Array) => void,
    refused: RefusalContinuation,
    staleAt?: number,
  ): void {
    const { call } = this;
    const isCleanUp = staleAt !== undefined;
    const origin = this.#hasProposed ? this.#laterWrite() : { call };
    this.#hasProposed = true;
    this.#identify((caller) => {
      const refusal =
        refusalBefore(this.context, kind, caller) ??
        contestedProposal(this.context.machine, kind, caller, body, 0, body.length);
      if (refusal !== undefined) return refused(refusal);
      const waiter = {
        ...(isCleanUp ? {} : origin),
        enter: (phase: Phase, detail?: unknown) => call.enter?.(phase, detail),
        reply(message: Uint8Array, start: number, end: number) {
          call.enter?.('handle');
          done(message.slice(start, end));
        },
        finish: (code: number, message: string) => refused(refusalFrom(code, message)),
        staleAt,
        get finished() {
          return call.finished && !isCleanUp;
        },
      };
      this.context.member.propose(kind, body, 0, body.length, waiter, caller);
    }, refused);
  }

  /** A later write may follow the wait for a lock, so the request timeout runs from now. The client's deadline stays. */
  #laterWrite(): Requester {
    const { clock, abandoned } = this.context.member;
    const { timeoutMs, mayLeaveUnseen } = this.call;
    const arrivedAt = clock.now();
    return {
      arrivedAt,
      timeoutMs,
      mayLeaveUnseen,
      deadlineAt: abandoned.clientDeadlineOf(this.call, arrivedAt),
    };
  }

  /** Identifies the caller for each request, because permissions may change and tokens expire while a call waits. */
  #identify(next: (caller: Credentials | undefined) => void, refused: RefusalContinuation): void {
    const { machine, logins } = this.context;
    if (!machine.auth.enabled) return next(undefined);
    if (this.#token === undefined) return next(certifiedCaller(machine.auth, this.call));
    logins.identify(this.#token, (caller, doubt) => {
      if (caller === undefined) refused(doubt ?? Reason.INVALID_AUTH_TOKEN);
      else next(caller);
    });
  }
}

export function createRevisionIs(key: Uint8Array, createRevision: number): Compare {
  return Compare.create({ key, createRevision, target: CompareTarget.CREATE, result: CompareResult.EQUAL });
}

export function rangeOp(request: Partial<RangeRequest>): RequestOp {
  return RequestOp.create({ requestRange: RangeRequest.create(request) });
}

export function putOp(key: Uint8Array, value: Uint8Array, lease: bigint): RequestOp {
  return RequestOp.create({ requestPut: PutRequest.create({ key, value, lease }) });
}

export function deleteOp(key: Uint8Array): RequestOp {
  return RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key }) });
}

/** A transaction that does one thing in any case. */
export function always(op: RequestOp): TxnRequest {
  return { compare: [], success: [op], failure: [] };
}

/** The first key that operation `index` of a transaction, a range, has found. */
export function firstFound(response: TxnResponse, index: number): KeyValue | undefined {
  return response.responses[index]?.responseRange?.kvs[0];
}
