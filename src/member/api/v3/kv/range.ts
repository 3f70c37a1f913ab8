/**
 * KV.Range. It is served immediately when this member may do so, which is always for a serializable range. As in etcd,
 * static checks come first.
 */

import { attempt, BLOCK_BYTES, copyOf } from '../../../../base/stdx/index.ts';
import type { ServerCall } from '../../../../rpc/transport/index.ts';
import { RangeRequestView, Reason, type Refusal } from '../../../../rpc/wire/index.ts';
import type { Credentials } from '../../../../store/auth/index.ts';
import {
  RangePage,
  RangeQuery,
  type RangeRun,
  type SortOrder,
  type SortTarget,
} from '../../../../store/mvcc/index.ts';
import {
  authReason,
  checkSortTarget,
  endRange,
  sortTargetOf,
} from '../../../../store/state-machine/index.ts';
import { READ_BYTES_PER_COST, READ_COST, VISITS_PER_COST } from '../../fairness/limits.ts';
import { knownCaller } from '../auth/credentials.ts';
import { admit, emptyScratch, type ReadContext, refuse } from '../context.ts';
import {
  RANGE_SLICED_ATTEMPTS,
  RANGE_START_BYTES,
  RANGE_START_VISITS,
  SHOWN_KEY_BYTES_MAX,
} from '../limits.ts';
import { waitForDisk } from '../wait-for-disk.ts';
import { whenReadable } from '../when-readable.ts';
import { LongRange } from './long-range.ts';
import type { Reading } from './sliced-read.ts';

/** The revision and term in a response's header may be longer the next time. */
const HEADER_GROWTH_BYTES = 16;

const view = new RangeRequestView();
const query = new RangeQuery();
/** The first piece of any range. */
const start = new RangePage(RANGE_START_BYTES, RANGE_START_VISITS);

/** The state machine's `fillQuery` for a view: one function for both shapes would slow the most frequent request down. */
function fillQuery(): void {
  // The comparisons save write barriers, as in `ByteReader.reset`.
  if (query.keyBuf !== view.buf) query.keyBuf = view.buf;
  if (query.rangeEndBuf !== view.buf) query.rangeEndBuf = view.buf;
  query.keyStart = view.keyStart;
  query.keyEnd = view.keyEnd;
  query.rangeEndStart = view.rangeEndStart;
  query.rangeEndEnd = view.rangeEndEnd;
  query.limit = view.limit;
  query.revision = view.revision;
  query.sortOrder = view.sortOrder as SortOrder;
  query.sortTarget = sortTargetOf(view.sortOrder, view.sortTarget) as SortTarget;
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

/** A range that has been checked. */
interface Asked extends Reading {
  readonly buf: Uint8Array;
  readonly from: number;
  readonly caller: Credentials | undefined;
}

export class RangeMethod {
  readonly #context: ReadContext;

  constructor(context: ReadContext) {
    this.#context = context;
  }

  handle(call: ServerCall, buf: Uint8Array, from: number, end: number): void {
    const context = this.#context;
    view.decode(buf, from, end);
    if (!admit(context, call, view.serializable)) return;
    if (view.keyEnd === view.keyStart) return refuse(call, Reason.EMPTY_KEY);
    const refusal = checkSortTarget(view.sortTarget);
    if (refusal !== undefined) return refuse(call, refusal);
    if (view.serializable || context.member.readsAreLocal) {
      if (!context.machine.auth.enabled) return this.#serveInTurn(call, buf, from, end, undefined);
      const caller = knownCaller(context, call);
      if (caller !== undefined) return this.#serveInTurn(call, buf, from, end, caller);
    }
    this.#serveWhenReadable(call, buf, from, end);
  }

  // Closures have their own methods, because V8 allocates captured variables on entry even if no closure is created.

  #serveWhenReadable(call: ServerCall, buf: Uint8Array, from: number, end: number): void {
    whenReadable(this.#context, call, view.serializable, (caller) => {
      // Other requests have used the view meanwhile.
      view.decode(buf, from, end);
      this.#serveInTurn(call, buf, from, end, caller);
    });
  }

  /** Serves the range in `view`, which `buf` holds. It is postponed if this iteration's budget is spent. */
  #serveInTurn(
    call: ServerCall,
    buf: Uint8Array,
    from: number,
    end: number,
    caller: Credentials | undefined,
  ): void {
    const { shares, reads } = this.#context.traffic;
    const share = shares.of(call, caller?.user);
    const asked = { call, share, requestBytes: end - from, buf, from, caller };
    const isOneKey = view.rangeEndEnd === view.rangeEndStart;
    if (reads.admits(share, isOneKey)) this.#respond(asked, 0);
    else reads.postpone(call, share, end - from, isOneKey, this.#serveLater(asked, 0));
  }

  #serveLater(asked: Asked, attempts: number): () => void {
    return () => {
      view.decode(asked.buf, asked.from, asked.from + asked.requestBytes);
      this.#respond(asked, attempts);
    };
  }

  /** `attempts` counts the starts of this range that compactions have overtaken. */
  #respond(asked: Asked, attempts: number): void {
    const context = this.#context;
    const { machine, traffic } = context;
    const { call, share } = asked;
    const authRefusal = machine.auth.enabled ? authRefusalOf(context, asked.caller) : undefined;
    if (authRefusal !== undefined) return refuse(call, authRefusal);
    const scratch = emptyScratch(context);
    fillQuery();
    context.member.header.write(scratch, machine.store.revision, machine.appliedTerm);
    start.visits = 0;
    const isOneKey = view.rangeEndEnd === view.rangeEndStart;
    const loading = isOneKey ? attempt(this.#get) : undefined;
    const run = isOneKey ? undefined : machine.store.beginRange(query, start, scratch);
    traffic.reads.spend(
      share,
      READ_COST + scratch.len / READ_BYTES_PER_COST + start.visits / VISITS_PER_COST,
    );
    if (loading !== undefined) return this.#waitForDisk(asked, loading);
    if (run !== undefined) return this.#continue(asked, attempts, run);
    const refusal = endRange(query, scratch);
    if (refusal !== undefined) refuse(call, refusal);
    else if (traffic.responses.maySend(call, scratch.len)) call.reply(scratch.buf, 0, scratch.len);
    else this.#waitForMemory(asked, attempts, scratch.len, false);
  }

  readonly #get = (): void => this.#context.machine.store.range(query, this.#context.scratch);

  #waitForDisk(asked: Asked, loading: Promise<void>): void {
    const { call, share, requestBytes } = asked;
    waitForDisk(this.#context, share, { call, requestBytes, run: this.#serveLater(asked, 0) }, loading);
  }

  /** The beginning of the response is in the scratch buffer. */
  #continue(asked: Asked, attempts: number, run: RangeRun): void {
    const { scratch, traffic } = this.#context;
    const keyEnd = Math.min(view.keyEnd, view.keyStart + SHOWN_KEY_BYTES_MAX);
    asked.call.enter?.('read', copyOf(view.buf, view.keyStart, keyEnd));
    const bytes = Math.max(BLOCK_BYTES, scratch.len + run.heldBytes);
    if (!traffic.responses.claim(asked.call, bytes, true))
      return this.#waitForMemory(asked, attempts, bytes, true);
    const range = new LongRange(this.#context, asked, scratch.view(), run, (isOvertaken) =>
      this.#serveLater(asked, attempts + Number(isOvertaken)),
    );
    if (attempts >= RANGE_SLICED_ATTEMPTS) range.finishAtOnce();
    else traffic.reads.add(range);
  }

  /** What has been read is dropped, and is read again when there is memory for it. */
  #waitForMemory(asked: Asked, attempts: number, bytes: number, mayGrow: boolean): void {
    const { call, share, requestBytes } = asked;
    const run = this.#serveLater(asked, attempts);
    this.#context.traffic.responses.wait(share, {
      call,
      requestBytes,
      bytes: bytes + HEADER_GROWTH_BYTES,
      mayGrow,
      run,
    });
  }
}
