/** Puts the audit log in front of a table of services, which every way in for clients uses. */
import { assert, decodeUtf8, MalformedError } from '../../base/stdx/index.ts';
import { type MethodHandler, type ServerCall, type ServiceTable, Status } from '../../rpc/transport/index.ts';
import { Reason } from '../../rpc/wire/index.ts';
import { type Access, addTaken, hasWrite, keysField } from './accesses.ts';
import type { AuditLog, Caller } from './audit-log.ts';
import { idField, textField } from './fields.ts';
import { KEYS_LENGTH_MAX, REFUSED_KEYS_LENGTH_MAX } from './limits.ts';
import { type CallObserver, ObservedCall, rethrow } from './observed-call.ts';
import { isDenial, isRejection, type Outcome } from './outcome.ts';
import type { ResponseReader } from './response-reader.ts';
import { RULES, type Rule, type RuleContext, type Subject } from './rules.ts';

export interface AuditedMember {
  /** Returns undefined while authentication is off, or if the caller is not known without waiting. */
  userOf(call: ServerCall): string | undefined;
  readonly txnItemsMax: () => number;
}

interface Method extends RuleContext {
  readonly log: AuditLog;
  readonly member: AuditedMember;
  readonly rule: Rule;
  readonly operation: string;
}

const WATCH = '/etcdserverpb.Watch/Watch';
const FIELD_CREATED = 3;
const FIELD_CANCEL_REASON = 6;
const NO_SUBJECT: Subject = {};

/** Records a call with one request. The line of a stream is written with its first response, which is when it reveals something. */
class CallRecord implements CallObserver {
  awaitsResponse = true;
  protected readonly method: Method;
  readonly #call: ServerCall;
  /** The call may delete its user or end its token, so the user is looked up first. */
  #user: string | undefined;
  /** Most reads get no line, so their request is kept instead, and decoded only if necessary. */
  #request: Uint8Array | undefined;
  #subject: Subject | undefined;
  /** The lease of a key that the call has put before its end. */
  #lease: bigint | undefined;
  #isCounted = false;

  constructor(method: Method, call: ServerCall) {
    this.method = method;
    this.#call = call;
    this.#user = method.member.userOf(call);
  }

  get isTooLarge(): boolean {
    return this.#subject?.isTooLarge === true;
  }

  onPut(lease: bigint): void {
    this.#lease = lease;
  }

  onRequest(request: Uint8Array): void {
    if (this.method.rule.kind !== 'action') this.#request ??= request;
    else if (this.#subject === undefined) {
      this.#subject = this.describe(request) ?? NO_SUBJECT;
      this.#isCounted = true;
      this.method.log.openActions++;
    }
  }

  onResponse(response: ResponseReader): void {
    const { rule, coverage } = this.method;
    this.#endWaiting();
    if (rule.kind === 'action' || (rule.kind === 'read' && !coverage.isEmpty))
      this.record(this.#ownSubject(), response);
    this.#request = undefined;
  }

  onEnd(code: number, message: string): void {
    // A stream can lose its permission while it runs.
    if (this.awaitsResponse || isDenial(message)) this.record(this.#ownSubject(), undefined, code, message);
    this.#endWaiting();
  }

  #endWaiting(): void {
    if (this.#isCounted) this.method.log.openActions--;
    this.#isCounted = false;
    this.awaitsResponse = false;
  }

  #ownSubject(): Subject {
    this.#subject ??= this.#request && this.describe(this.#request);
    return this.#subject ?? NO_SUBJECT;
  }

  /** The handler rejects a malformed request. */
  protected describe(request: Uint8Array): Subject | undefined {
    try {
      return this.method.rule.describe?.(request, this.method);
    } catch (error) {
      if (error instanceof MalformedError) return undefined;
      throw error;
    }
  }

  protected record(
    subject: Subject,
    response?: ResponseReader,
    code: number = Status.OK,
    message = '',
  ): void {
    const { log, rule, operation } = this.method;
    const { access, fields = '' } = subject;
    const isAction =
      rule.kind === 'action' && subject.isQuery !== true && (access === undefined || hasWrite(access));
    const accesses: Access[] = [];
    if (access !== undefined) addTaken(accesses, access, response);
    const hasPut = this.#lease !== undefined;
    const outcome = hasPut && code !== Status.OK ? 'unknown' : outcomeOf(rule, isAction, code, message);
    if (!isAction && outcome !== 'denied' && !accesses.some(({ kind }) => kind === 'covered')) return;
    const revision = rule.lacksHeader ? 0 : (response?.revision ?? 0);
    const result =
      (revision > 0 ? `,"revision":${revision}` : '') +
      ((response && rule.result?.(response)) ?? textField('error', message));
    // A call without effect may come from anybody, and must not fill the log.
    const lengthMax =
      outcome === 'denied' || outcome === 'failed' ? REFUSED_KEYS_LENGTH_MAX : KEYS_LENGTH_MAX;
    const named = keysField(accesses, lengthMax) + fields + idField('lease', this.#lease ?? 0n);
    log.record(this.#callerOf(subject), operation, named, outcome, result);
  }

  /** A token that is new to this member is known only once the handler has verified it. */
  #callerOf(subject: Subject): Caller {
    const { origin, remoteAddress, certificate } = this.#call;
    this.#user ??= this.method.member.userOf(this.#call);
    const user = subject.user ?? this.#user;
    return origin === undefined
      ? { user, address: remoteAddress, certificateName: certificate?.name }
      : { user, ...origin };
  }
}

function outcomeOf({ failsLate }: Rule, isAction: boolean, code: number, message: string): Outcome {
  if (code === Status.OK) return 'ok';
  if (isDenial(message)) return 'denied';
  return !isAction || (isRejection(code, message) && failsLate?.(code) !== true) ? 'failed' : 'unknown';
}

/** Records each watcher of a stream. The requests that create them get their responses in order. */
class WatchRecord extends CallRecord {
  override awaitsResponse = false;
  readonly #creating: Subject[] = [];

  override onRequest(request: Uint8Array): void {
    const subject = this.describe(request);
    if (subject === undefined) return;
    this.#creating.push(subject);
    this.awaitsResponse = true;
  }

  override onResponse(response: ResponseReader): void {
    if (response.integer(FIELD_CREATED) === 0) return;
    const subject = this.#creating.shift()!;
    this.awaitsResponse = this.#creating.length > 0;
    const reason = response.message(FIELD_CANCEL_REASON);
    if (reason === undefined) this.record(subject, response);
    else this.record(subject, undefined, Status.UNKNOWN, decodeUtf8(reason.bytes()));
  }

  override onEnd(code: number, message: string): void {
    const subjects = this.#creating.splice(0);
    for (const subject of subjects.length > 0 ? subjects : [NO_SUBJECT])
      this.record(subject, undefined, code, message);
    this.awaitsResponse = false;
  }
}

function auditedHandler(method: Method, handler: MethodHandler, Recorder: typeof CallRecord): MethodHandler {
  if (handler.kind === 'stream')
    return {
      kind: 'stream',
      handle: (call) => handler.handle(new ObservedCall(call, new Recorder(method, call))),
    };
  return {
    kind: 'unary',
    handle(call, message, start, end) {
      const record = new CallRecord(method, call);
      record.onRequest(message.subarray(start, end));
      const observed = new ObservedCall(call, record);
      // The limit may rise while the call is queued, and the handler would then serve keys that the line does not name.
      if (record.isTooLarge) return observed.finish(Reason.TOO_MANY_OPS.code, Reason.TOO_MANY_OPS.message);
      try {
        handler.handle(observed, message, start, end);
      } catch (error) {
        rethrow(record, error);
      }
    },
  };
}

/** Returns the same services, with their calls recorded in the log. */
export function audited(services: ServiceTable, log: AuditLog, member: AuditedMember): ServiceTable {
  const table = new Map(services);
  for (const [path, handler] of services) {
    assert(RULES.has(path), 'every method has a rule for the audit log');
    const rule = RULES.get(path);
    if (rule === undefined) continue;
    const operation = path.slice(path.lastIndexOf('/') + 1);
    const method = { log, member, rule, operation, coverage: log.coverage, txnItemsMax: member.txnItemsMax };
    table.set(path, auditedHandler(method, handler, path === WATCH ? WatchRecord : CallRecord));
  }
  return table;
}
