/**
 * Transactions (etcd's `Txn`): compares choose a branch, checks look at the chosen branch, then its operations run in
 * order under one main revision.
 *
 * The compares of nested transactions are decided up front, against the state before the whole transaction: writes of
 * the same transaction are invisible to them. The checks see that state too. Ranges see the writes before them.
 */
import { type KeyValueCursor, RangeQuery, type Store } from '../mvcc/index.js';
import { assert, ByteWriter, compareBytes, compareSlices, decodeLatin1, EMPTY_BYTES } from '../stdx/index.js';
import {
  beginLength,
  type Compare,
  CompareResult,
  CompareTarget,
  type DeleteRangeRequest,
  endLength,
  type PutRequest,
  type RangeRequest,
  Reason,
  type Refusal,
  type RequestOp,
  type TxnRequest,
} from '../wire/index.js';
import { Answer } from './answer.js';
import {
  endRange,
  executeDeleteRange,
  executePut,
  executeQuery,
  fillQuery,
  type KeyInterval,
  type LeaseTable,
  needsKey,
  type PutFields,
  type Slices,
} from './apply-kv.js';
import { writeInnerHeader } from './response.js';

/** Which branch each transaction of the tree takes: the outcome of its compares and of those nested on that branch. */
export interface TxnPath {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  /** By position in `ops`; undefined where the operation is no transaction. */
  readonly nested: readonly (TxnPath | undefined)[];
}

const NO_PATHS: readonly undefined[] = [];

const getQuery = new RangeQuery();

/** Keys compared between two looks at the slice. */
const COMPARES_AT_ONCE = 1024;

/** A transaction's view: the newest state with its own changes, or one revision if it changes nothing. */
export interface TxnView {
  readonly store: Store;
  /** 0: the newest. */
  readonly revision: number;
}

/** {@link chooseTxnPath} of a transaction that is about single keys and has no other within, as most are; else undefined. */
export function choosePlainPath(view: TxnView, request: TxnRequest): TxnPath | undefined {
  let succeeded = true;
  for (const compare of request.compare) {
    if (compare.rangeEnd.length > 0) return undefined;
    if (succeeded) succeeded = holdsForKey(view, compare);
  }
  const ops = succeeded ? request.success : request.failure;
  for (const { requestTxn, requestRange, requestDeleteRange } of ops) {
    const isInterval = ((requestRange ?? requestDeleteRange)?.rangeEnd.length ?? 0) > 0;
    if (requestTxn !== undefined || isInterval) return undefined;
  }
  return { succeeded, ops, nested: NO_PATHS };
}

/** Decides all compares of the tree that matter. */
export function* chooseTxnPath(view: TxnView, request: TxnRequest): Slices<TxnPath> {
  let succeeded = true;
  for (let i = 0; i < request.compare.length && succeeded; i++) {
    const compare = request.compare[i]!;
    succeeded =
      compare.rangeEnd.length === 0 ? holdsForKey(view, compare) : yield* holdsForRange(view, compare);
  }
  const ops = succeeded ? request.success : request.failure;
  if (ops.every((op) => op.requestTxn === undefined)) return { succeeded, ops, nested: NO_PATHS };
  const nested: (TxnPath | undefined)[] = [];
  for (const { requestTxn } of ops)
    nested.push(requestTxn === undefined ? undefined : yield* chooseTxnPath(view, requestTxn));
  return { succeeded, ops, nested };
}

function holdsForKey({ store, revision }: TxnView, compare: Compare): boolean {
  const kv = store.find(compare.key, 0, compare.key.length, revision);
  return kv === undefined ? holdsForAbsent(compare) : holdsFor(compare, kv);
}

function* holdsForRange({ store, revision }: TxnView, compare: Compare): Slices<boolean> {
  let found = false;
  let all = true;
  const visit = (kv: KeyValueCursor): boolean => {
    found = true;
    all = holdsFor(compare, kv);
    return all;
  };
  let from: Uint8Array | undefined = compare.key;
  while (from !== undefined) {
    if (store.isSliceOver) yield;
    from = store.visitRange(from, compare.rangeEnd, revision, COMPARES_AT_ONCE, visit);
  }
  return found ? all : holdsForAbsent(compare);
}

/** No key: its numbers are 0; a comparison of its value never holds, not even "not equal". */
function holdsForAbsent(compare: Compare): boolean {
  if (compare.target === CompareTarget.VALUE) return false;
  return decide(compare.result, order(compare, 0, 0, 0, 0n));
}

function holdsFor(compare: Compare, kv: KeyValueCursor): boolean {
  if (compare.target === CompareTarget.VALUE) {
    const given = compare.value ?? EMPTY_BYTES;
    return decide(compare.result, compareSlices(kv.buf, kv.valueStart, kv.valueEnd, given, 0, given.length));
  }
  return decide(compare.result, order(compare, kv.version, kv.createRevision, kv.modRevision, kv.lease));
}

/** The sign of "stored minus given"; a member of the union that does not fit the target reads as 0. */
function order(compare: Compare, version: number, create: number, mod: number, lease: bigint): number {
  switch (compare.target) {
    case CompareTarget.VERSION:
      return version - (compare.version ?? 0);
    case CompareTarget.CREATE:
      return create - (compare.createRevision ?? 0);
    case CompareTarget.MOD:
      return mod - (compare.modRevision ?? 0);
    case CompareTarget.LEASE: {
      const given = compare.lease ?? 0n;
      return lease < given ? -1 : lease > given ? 1 : 0;
    }
    default:
      // An unknown target compares as equal in etcd.
      return 0;
  }
}

function decide(result: number, sign: number): boolean {
  switch (result) {
    case CompareResult.EQUAL:
      return sign === 0;
    case CompareResult.NOT_EQUAL:
      return sign !== 0;
    case CompareResult.GREATER:
      return sign > 0;
    case CompareResult.LESS:
      return sign < 0;
    default:
      // An unknown result holds in etcd.
      return true;
  }
}

function putFields(request: PutRequest): PutFields {
  const { key, value, lease, prevKv, ignoreValue, ignoreLease } = request;
  return {
    keyBuf: key,
    keyStart: 0,
    keyEnd: key.length,
    valueBuf: value,
    valueStart: 0,
    valueEnd: value.length,
    lease,
    prevKv,
    ignoreValue,
    ignoreLease,
  };
}

/**
 * The checks of a chosen path against the state before the transaction: first all puts, then all ranges (as etcd).
 * `withoutOuter` leaves out the outermost ranges.
 */
export function checkTxnPath(
  store: Store,
  leases: LeaseTable,
  path: TxnPath,
  withoutOuter = false,
): Refusal | undefined {
  return checkPuts(store, leases, path, new KeyFate()) ?? checkRanges(store, path, withoutOuter);
}

/** Which of the keys before the transaction are left after the operations so far. */
class KeyFate {
  readonly #deletes: DeleteRangeRequest[] = [];
  #puts: Set<string> | undefined;

  noteDelete(request: DeleteRangeRequest): void {
    this.#deletes.push(request);
    this.#puts = undefined;
  }

  /** Puts count only behind a deletion. */
  notePut(key: Uint8Array): void {
    if (this.#deletes.length === 0) return;
    this.#puts ??= new Set();
    this.#puts.add(decodeLatin1(key));
  }

  /** True if a key that lived before the transaction is gone at this point. */
  isGone(key: Uint8Array): boolean {
    if (this.#puts?.has(decodeLatin1(key)) === true) return false;
    return this.#deletes.some((request) => {
      const { key: from, rangeEnd: to } = request;
      if (to.length === 0) return compareBytes(from, key) === 0;
      const isOpen = to.length === 1 && to[0] === 0;
      return compareBytes(from, key) <= 0 && (isOpen || compareBytes(key, to) < 0);
    });
  }
}

/**
 * Depth first, in the order of execution. The key is asked for before the lease, unlike in a stand-alone put. A deletion
 * that the static check does not see (open-ended, or of a nested transaction) may take away the key that a later put
 * needs; etcd's server dies of that, here the transaction is refused.
 */
function checkPuts(store: Store, leases: LeaseTable, path: TxnPath, fate: KeyFate): Refusal | undefined {
  for (let i = 0; i < path.ops.length; i++) {
    const { requestPut: put, requestDeleteRange, requestTxn } = path.ops[i]!;
    if (put !== undefined) {
      if (needsKey(put) && (store.find(put.key, 0, put.key.length) === undefined || fate.isGone(put.key))) {
        return Reason.KEY_NOT_FOUND;
      }
      if (put.lease !== 0n && !leases.has(put.lease)) return Reason.LEASE_NOT_FOUND;
      fate.notePut(put.key);
    } else if (requestDeleteRange !== undefined) {
      fate.noteDelete(requestDeleteRange);
    } else if (requestTxn !== undefined) {
      const refusal = checkPuts(store, leases, path.nested[i]!, fate);
      if (refusal !== undefined) return refusal;
    }
  }
  return undefined;
}

/** True if all ranges ask for a revision that there is. */
function checkRanges(store: Store, path: TxnPath, withoutOuter = false): Refusal | undefined {
  for (let i = 0; i < path.ops.length; i++) {
    const { requestRange: range, requestTxn } = path.ops[i]!;
    if (range !== undefined) {
      if (withoutOuter || range.revision === 0) continue;
      // Unlike in a plain range, a negative revision is compared too.
      if (range.revision > store.revision) return Reason.FUTURE_REVISION;
      if (range.revision < store.compactedRevision) return Reason.COMPACTED;
    } else if (requestTxn !== undefined) {
      const refusal = checkRanges(store, path.nested[i]!);
      if (refusal !== undefined) return refusal;
    }
  }
  return undefined;
}

/** {@link executeTxnPath} of a path that {@link choosePlainPath} has found: at once, without the means to pause. */
export function executePlainPath(view: TxnView, path: TxnPath, out: ByteWriter): void {
  out.boolField(2, path.succeeded);
  for (const op of path.ops) {
    out.byte(0x1a);
    const start = beginLength(out);
    executeKeyOp(view, op, out);
    endLength(out, start);
  }
}

/** {@link changeByTxnPath} of such a path. */
export function changeByPlainPath(store: Store, path: TxnPath): void {
  for (const { requestPut, requestDeleteRange } of path.ops) {
    if (requestPut !== undefined) executePut(store, putFields(requestPut), undefined);
    else if (requestDeleteRange !== undefined) deleteKey(store, requestDeleteRange, undefined);
  }
}

/** Runs an operation on one key; false if it is about more. */
function executeKeyOp(view: TxnView, op: RequestOp, out: ByteWriter): boolean {
  if (op.requestPut !== undefined) executeOpPut(view.store, op.requestPut, out);
  else if (op.requestRange?.rangeEnd.length === 0) executeOpGet(view, op.requestRange, out);
  else if (op.requestDeleteRange?.rangeEnd.length === 0)
    executeOpDeleteKey(view.store, op.requestDeleteRange, out);
  else return false;
  return true;
}

function executeOpDeleteKey(store: Store, request: DeleteRangeRequest, out: ByteWriter): void {
  out.byte(0x1a);
  const start = beginLength(out);
  const prev = request.prevKv ? new ByteWriter(256) : undefined;
  const deleted = deleteKey(store, request, prev);
  writeInnerHeader(out, store.writeRevision);
  out.intField(2, deleted);
  if (prev !== undefined) out.raw(prev.buf, 0, prev.len);
  endLength(out, start);
}

function deleteKey(store: Store, { key }: DeleteRangeRequest, prev: ByteWriter | undefined): number {
  const before = prev && store.find(key, 0, key.length);
  if (before !== undefined) prev!.bytesFieldAlways(3, before.buf, before.start, before.end);
  return store.deleteRange(key, 0, key.length, EMPTY_BYTES, 0, 0);
}

/**
 * Runs a checked path within the store's open write transaction (or, for a read-only one, without) and appends fields
 * 2 and 3 of the TxnResponse. A refusal is that of a range whose revision has gone meanwhile: only without a transaction.
 */
function* executeTxnPath(view: TxnView, path: TxnPath, answer: Answer): Slices<Refusal | undefined> {
  const { store } = view;
  const { out } = answer;
  out.boolField(2, path.succeeded);
  for (let i = 0; i < path.ops.length; i++) {
    if (store.isSliceOver) yield;
    out.byte(0x1a);
    const mark = answer.begin();
    const op = path.ops[i]!;
    const nested = path.nested[i];
    if (executeKeyOp(view, op, out)) {
      answer.end(mark);
      continue;
    }
    if (op.requestRange !== undefined) {
      const refusal = yield* executeOpRange(view, op.requestRange, answer);
      if (refusal !== undefined) return refusal;
    } else if (op.requestDeleteRange !== undefined) {
      yield* executeOpDelete(store, op.requestDeleteRange, answer);
    } else if (nested !== undefined) {
      yield* executeNested(view, nested, answer);
    }
    answer.end(mark);
  }
  return undefined;
}

/**
 * Makes the changes of a checked path within the store's open write transaction, for a member without a waiting caller:
 * nothing is read that only an answer would show.
 */
function* changeByTxnPath(store: Store, path: TxnPath): Slices<void> {
  for (let i = 0; i < path.ops.length; i++) {
    if (store.isSliceOver) yield;
    const { requestPut, requestDeleteRange } = path.ops[i]!;
    const nested = path.nested[i];
    if (requestPut !== undefined) executePut(store, putFields(requestPut), undefined);
    else if (requestDeleteRange !== undefined)
      yield* executeDeleteRange(store, intervalOf(requestDeleteRange), undefined);
    else if (nested !== undefined) yield* changeByTxnPath(store, nested);
  }
}

function intervalOf({ key, rangeEnd }: DeleteRangeRequest): KeyInterval {
  return {
    buf: key,
    keyStart: 0,
    keyEnd: key.length,
    rangeEndBuf: rangeEnd,
    rangeEndStart: 0,
    rangeEndEnd: rangeEnd.length,
  };
}

function executeOpPut(store: Store, request: PutRequest, out: ByteWriter): void {
  out.byte(0x12);
  const start = beginLength(out);
  const prev = request.prevKv ? new ByteWriter(256) : undefined;
  executePut(store, putFields(request), prev);
  writeInnerHeader(out, store.writeRevision);
  if (prev !== undefined) out.raw(prev.buf, 0, prev.len);
  endLength(out, start);
}

/** A range of one key. */
function executeOpGet({ store, revision }: TxnView, request: RangeRequest, out: ByteWriter): void {
  out.byte(0x0a);
  const start = beginLength(out);
  writeInnerHeader(out, revision === 0 ? store.writeRevision : revision);
  fillQuery(getQuery, request);
  if (getQuery.revision <= 0) getQuery.revision = revision;
  store.range(getQuery, out);
  endRange(getQuery, out);
  endLength(out, start);
}

function* executeOpRange(
  { store, revision }: TxnView,
  request: RangeRequest,
  answer: Answer,
): Slices<Refusal | undefined> {
  answer.out.byte(0x0a);
  const mark = answer.begin();
  writeInnerHeader(answer.out, revision === 0 ? store.writeRevision : revision);
  const query = new RangeQuery();
  fillQuery(query, request);
  if (query.revision <= 0) query.revision = revision;
  const refusal = yield* executeQuery(store, query, answer);
  answer.end(mark);
  return refusal;
}

function* executeOpDelete(store: Store, request: DeleteRangeRequest, answer: Answer): Slices<void> {
  const { out } = answer;
  out.byte(0x1a);
  const mark = answer.begin();
  const prev = request.prevKv ? new Answer(new ByteWriter(256)) : undefined;
  const deleted = yield* executeDeleteRange(store, intervalOf(request), prev);
  writeInnerHeader(out, store.writeRevision);
  out.intField(2, deleted);
  if (prev !== undefined) answer.append(prev);
  answer.end(mark);
}

function* executeNested(view: TxnView, nested: TxnPath, answer: Answer): Slices<void> {
  const { out } = answer;
  out.byte(0x22);
  const mark = answer.begin();
  // etcd leaves the header of a nested answer empty.
  out.byte(0x0a);
  out.byte(0);
  yield* executeTxnPath(view, nested, answer);
  answer.end(mark);
}

/** Where the answer of a transaction goes that is awaited. */
export interface TxnAnswer {
  readonly body: Answer;
  writeHeader(revision: number): void;
}

/**
 * Applies a transaction that may take long. `outlives`: the keys are changed even if an outermost range cannot be answered, whose
 * caller is told nothing then.
 */
export function* applyLongTxn(
  view: TxnView,
  leases: LeaseTable,
  request: TxnRequest,
  outlives: boolean,
  answer: TxnAnswer | undefined,
): Slices<Refusal | undefined> {
  const { store } = view;
  const path = yield* chooseTxnPath(view, request);
  const refusal = checkTxnPath(store, leases, path, outlives);
  if (refusal !== undefined) return refusal;
  const lostAnswer = outlives ? checkRanges(store, path) : undefined;
  store.begin();
  if (answer === undefined || lostAnswer !== undefined) {
    yield* changeByTxnPath(store, path);
    store.end();
    // The keys were changed: a refusal would say that they were not.
    return lostAnswer && Reason.TIMEOUT;
  }
  const lost = yield* executeTxnPath(view, path, answer.body);
  assert(lost === undefined, 'the ranges of a transaction were checked');
  answer.writeHeader(store.end());
  return undefined;
}

/** Answers a read-only transaction from one revision, whatever happens between the slices; `writeHeader` begins the answer. */
export function* readByTxn(
  view: TxnView,
  leases: LeaseTable,
  request: TxnRequest,
  answer: Answer,
  writeHeader: (out: ByteWriter) => void,
): Slices<Refusal | undefined> {
  const path = choosePlainPath(view, request) ?? (yield* chooseTxnPath(view, request));
  const refusal = checkTxnPath(view.store, leases, path);
  if (refusal !== undefined) return refusal;
  writeHeader(answer.out);
  return yield* executeTxnPath(view, path, answer);
}

/** True if no branch could change anything: ranges only, on both sides. A nested transaction makes it a write. */
export function isReadOnlyTxn(request: TxnRequest): boolean {
  return (
    request.success.every((op) => op.requestRange !== undefined) &&
    request.failure.every((op) => op.requestRange !== undefined)
  );
}

/** True if every range allows a stale answer, also for a transaction without operations. */
export function isSerializableTxn(request: TxnRequest): boolean {
  return (
    request.success.every((op) => op.requestRange?.serializable === true) &&
    request.failure.every((op) => op.requestRange?.serializable === true)
  );
}
