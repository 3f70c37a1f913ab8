/**
 * KV.Range. It is served immediately when this member may do so, which is always for a serializable range. As in etcd,
 * static checks come first.
 */
import type { Credentials } from '../../../auth/index.js';
import {
  RangePage,
  RangeQuery,
  type RangeRun,
  type SortOrder,
  type SortTarget,
} from '../../../mvcc/index.js';
import { authReason, checkSort, endRange } from '../../../state-machine/index.js';
import type { ByteWriter } from '../../../stdx/index.js';
import type { ServerCall } from '../../../transport/index.js';
import { RangeRequestView, Reason, type Refusal } from '../../../wire/index.js';
import { knownCaller } from '../auth/credentials.js';
import { admit, emptyScratch, type ReadContext, refuse } from '../context.js';
import { KEY_VISIT_COST, RANGE_SLICED_ATTEMPTS, RANGE_START_BYTES, RANGE_START_VISITS } from '../limits.js';
import { whenReadable } from '../when-readable.js';
import { LongRange } from './long-range.js';
import type { ReadQueue } from './read-queue.js';

const view = new RangeRequestView();
const query = new RangeQuery();
/** The first piece of any range. */
const start = new RangePage(RANGE_START_BYTES, RANGE_START_VISITS);

/** The state machine's `fillQuery` for a view: one function for both shapes would slow the most frequent request down. */
function fillQuery(): void {
  query.keyBuf = view.buf;
  query.keyStart = view.keyStart;
  query.keyEnd = view.keyEnd;
  query.rangeEndBuf = view.buf;
  query.rangeEndStart = view.rangeEndStart;
  query.rangeEndEnd = view.rangeEndEnd;
  query.limit = view.limit;
  query.revision = view.revision;
  query.sortOrder = view.sortOrder as SortOrder;
  query.sortTarget = view.sortTarget as SortTarget;
  query.keysOnly = view.keysOnly;
  query.countOnly = view.countOnly;
  query.minModRevision = view.minModRevision;
  query.maxModRevision = view.maxModRevision;
  query.minCreateRevision = view.minCreateRevision;
  query.maxCreateRevision = view.maxCreateRevision;
}

/** Returns an error if the caller may not read the range in `view`. */
function authRefusalOf(context: ReadContext, caller: Credentials | undefined): Refusal | undefined {
  const { permissions } = context.machine;
  const { buf, keyStart, keyEnd, rangeEndStart, rangeEndEnd } = view;
  if (rangeEndEnd === rangeEndStart) return authReason(permissions.readKey(caller, buf, keyStart, keyEnd));
  const key = buf.subarray(keyStart, keyEnd);
  const rangeEnd = buf.subarray(rangeEndStart, rangeEndEnd);
  return authReason(permissions.range(caller, { key, rangeEnd }));
}

export class RangeMethod {
  readonly #context: ReadContext;
  readonly #queue: ReadQueue;

  constructor(context: ReadContext, queue: ReadQueue) {
    this.#context = context;
    this.#queue = queue;
  }

  handle(call: ServerCall, buf: Uint8Array, from: number, end: number): void {
    const context = this.#context;
    view.decode(buf, from, end);
    if (!admit(context, call, view.serializable)) return;
    if (view.keyEnd === view.keyStart) return refuse(call, Reason.EMPTY_KEY);
    const refusal = checkSort(view.sortOrder, view.sortTarget);
    if (refusal !== undefined) return refuse(call, refusal);
    if (view.serializable || context.member.readsAreLocal) {
      if (!context.machine.auth.enabled) return this.#answerInTurn(call, buf, from, end, undefined);
      const caller = knownCaller(context, call);
      if (caller !== undefined) return this.#answerInTurn(call, buf, from, end, caller);
    }
    this.#answerWhenReadable(call, buf, from, end);
  }

  // Closures have their own methods, because V8 allocates captured variables on entry even if no closure is created.

  #answerWhenReadable(call: ServerCall, buf: Uint8Array, from: number, end: number): void {
    whenReadable(this.#context, call, view.serializable, (caller) => {
      // Other requests have used the view meanwhile.
      view.decode(buf, from, end);
      this.#answerInTurn(call, buf, from, end, caller);
    });
  }

  /**
   * Serves the range in `view`, which `buf` holds. It is postponed if this iteration's budget is spent, unless it reads
   * one key.
   */
  #answerInTurn(
    call: ServerCall,
    buf: Uint8Array,
    from: number,
    end: number,
    caller: Credentials | undefined,
  ): void {
    if (view.rangeEndEnd === view.rangeEndStart || !this.#queue.isTurnOver) {
      return this.#answer(call, buf, from, end, caller, 0);
    }
    this.#queue.postpone(this.#answerLater(call, buf, from, end, caller, 0));
  }

  #answerLater(
    call: ServerCall,
    buf: Uint8Array,
    from: number,
    end: number,
    caller: Credentials | undefined,
    attempts: number,
  ): () => void {
    return () => {
      if (call.finished) return;
      view.decode(buf, from, end);
      this.#answer(call, buf, from, end, caller, attempts);
    };
  }

  /** `attempts` counts the earlier starts of this range. */
  #answer(
    call: ServerCall,
    buf: Uint8Array,
    from: number,
    end: number,
    caller: Credentials | undefined,
    attempts: number,
  ): void {
    const context = this.#context;
    const { machine } = context;
    const authRefusal = machine.auth.enabled ? authRefusalOf(context, caller) : undefined;
    if (authRefusal !== undefined) return refuse(call, authRefusal);
    const scratch = emptyScratch(context);
    fillQuery();
    context.member.header.write(scratch, machine.store.revision, machine.appliedTerm);
    const run = this.#begin(scratch, attempts);
    if (run === undefined) {
      const refusal = endRange(query, scratch);
      if (refusal !== undefined) refuse(call, refusal);
      else call.reply(scratch.buf, 0, scratch.len);
      return;
    }
    const again = this.#answerLater(call, buf, from, end, caller, attempts + 1);
    const parts = { context, queue: this.#queue, call, run, again };
    this.#queue.add(new LongRange(parts, scratch.buf, scratch.len));
  }

  /** Appends the result of `query`, or its beginning. In that case it returns a run that continues the range. */
  #begin(out: ByteWriter, attempts: number): RangeRun | undefined {
    const { store } = this.#context.machine;
    start.visits = 0;
    let run: RangeRun | undefined;
    // Continuous compactions must not keep a range from finishing.
    if (attempts === RANGE_SLICED_ATTEMPTS) store.range(query, out);
    else run = store.beginRange(query, start, out);
    this.#queue.spend(out.len + start.visits * KEY_VISIT_COST);
    return run;
  }
}
