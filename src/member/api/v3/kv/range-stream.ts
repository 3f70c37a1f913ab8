/**
 * KV.RangeStream of etcd 3.7 streams a range in pieces that merge into a Range response. All pieces are read at one
 * revision, regardless of concurrent writes. A piece is read only when the stream can take it, so a response of any
 * size needs the memory of one piece, and other requests run between pieces.
 *
 * As in etcd, the last key comes together with the header, `count` and `more`: Kubernetes stops reading when it has `limit` keys.
 * So the range is counted first, which holds no memory, unlike keeping a piece back.
 */

import { assert, type ByteWriter, copyOf, type Loading } from '../../../../base/stdx/index.ts';
import { type MethodHandler, Status, type StreamCall } from '../../../../rpc/transport/index.ts';
import {
  beginLength,
  endLength,
  RangeRequest,
  type Refusal,
  SortOrder,
  SortTarget,
} from '../../../../rpc/wire/index.ts';
import { RangePage, RangeQuery, type RangeRun } from '../../../../store/mvcc/index.ts';
import {
  authReason,
  checkRange,
  endRange,
  fillQuery,
  loadKey,
} from '../../../../store/state-machine/index.ts';
import { READ_BYTES_PER_COST, READ_COST, VISITS_PER_COST } from '../../fairness/limits.ts';
import type { Share } from '../../fairness/shares.ts';
import {
  type ApiContext,
  admit,
  emptyScratch,
  refuse,
  refuseMalformedMessage,
  tooLongFor,
} from '../context.ts';
import { RANGE_STREAM_CLAIM_BYTES, RANGE_STREAM_PIECE_BYTES, RANGE_STREAM_PIECE_VISITS } from '../limits.ts';
import { waitForDisk } from '../wait-for-disk.ts';
import { whenReadable } from '../when-readable.ts';

const CUSTOM_SORT: Refusal = {
  code: Status.UNIMPLEMENTED,
  message: 'RangeStream does not support custom sort orders',
};
const REVISION_FILTER: Refusal = {
  code: Status.UNIMPLEMENTED,
  message: 'RangeStream does not support revision filters',
};

/** RangeStreamResponse.range_response. */
const TAG_RANGE_RESPONSE = 0x0a;

/** Shared by all pieces. Nothing keeps them across event-loop iterations. */
const query = new RangeQuery();
const page = new RangePage(RANGE_STREAM_PIECE_BYTES, RANGE_STREAM_PIECE_VISITS);

/** As etcd 3.7: a sort target without an order passes, and sorts as it does without a stream. */
function checkRangeStream(request: RangeRequest): Refusal | undefined {
  const refusal = checkRange(request);
  if (refusal !== undefined) return refusal;
  const { sortOrder, sortTarget } = request;
  const isKeyOrder =
    sortOrder === SortOrder.NONE || (sortOrder === SortOrder.ASCEND && sortTarget === SortTarget.KEY);
  if (!isKeyOrder) return CUSTOM_SORT;
  const filters = [
    request.minModRevision,
    request.maxModRevision,
    request.minCreateRevision,
    request.maxCreateRevision,
  ];
  return filters.some((filter) => filter !== 0) ? REVISION_FILTER : undefined;
}

class RangeStream {
  readonly #context: ApiContext;
  readonly #call: StreamCall;
  readonly #request: RangeRequest;
  readonly #share: Share;
  /** The store's revision at the first piece, for the header. */
  #storeRevision = 0;
  /** The permission is checked again for each piece. */
  readonly #authRefusal: () => Refusal | undefined;
  /** Continues the count, and then the reading of the keys. */
  #run: RangeRun | undefined;
  /** The keys in the interval, once they are counted. */
  #count: number | undefined;
  #sentKeys = 0;
  #hasSent = false;
  #isCongested = false;

  constructor(
    context: ApiContext,
    call: StreamCall,
    request: RangeRequest,
    share: Share,
    authRefusal: () => Refusal | undefined,
  ) {
    this.#context = context;
    this.#call = call;
    this.#request = request;
    this.#authRefusal = authRefusal;
    this.#share = share;
    call.onDrain = () => {
      if (!this.#isCongested) return;
      this.#isCongested = false;
      this.#schedule();
    };
  }

  /** Sends pieces until the end, or until the stream's buffer is full. */
  readonly work = (): void => {
    const call = this.#call;
    if (call.finished) return;
    const loading = this.#takeLoad();
    if (loading !== undefined)
      return waitForDisk(this.#context, this.#share, { call, requestBytes: 0, run: this.work }, loading);
    const { responses, rangeBytesMax } = this.#context.traffic;
    const heldBytes = this.#run?.heldBytes ?? 0;
    const bytes = heldBytes + RANGE_STREAM_CLAIM_BYTES;
    if (bytes > rangeBytesMax) return refuse(call, tooLongFor(rangeBytesMax));
    if (!responses.claim(call, bytes, heldBytes > 0))
      return responses.wait(this.#share, {
        call,
        bytes,
        mayGrow: heldBytes > 0,
        requestBytes: 0,
        run: this.work,
      });
    const refusal = this.#sendPiece();
    if (heldBytes === 0) responses.release(call);
    if (refusal !== undefined) refuse(call, refusal);
    else if (!this.#isCongested && !call.finished) this.#schedule();
  };

  /** Returns the load that the next piece needs, if any. */
  #takeLoad(): Loading {
    const run = this.#run;
    if (run !== undefined) {
      const { loading } = run;
      run.loading = undefined;
      return loading;
    }
    const { key, rangeEnd, revision } = this.#request;
    if (rangeEnd.length > 0) return undefined;
    return loadKey(this.#context.machine.store, key, 0, key.length, Math.max(0, revision));
  }

  readonly #schedule = (): void => {
    this.#context.traffic.reads.continueLater(this.#call, this.#share, this.work);
  };

  #sendPiece(): Refusal | undefined {
    const { machine, member } = this.#context;
    const authRefusal = this.#authRefusal();
    if (authRefusal !== undefined) return authRefusal;
    const out = emptyScratch(this.#context);
    out.byte(TAG_RANGE_RESPONSE);
    const start = beginLength(out);
    const kvsStart = out.len;
    const outcome = this.#read(out);
    const isEmpty = out.len === kvsStart;
    if (outcome !== undefined) {
      const refusal = endRange(outcome, out);
      if (refusal !== undefined) return refusal;
      assert(!isEmpty || !this.#hasSent, 'only an empty result has a piece without keys');
      member.header.write(out, this.#storeRevision, machine.appliedTerm);
    }
    endLength(out, start);
    this.#context.traffic.reads.spend(
      this.#share,
      READ_COST + out.len / READ_BYTES_PER_COST + page.visits / VISITS_PER_COST,
    );
    page.visits = 0;
    this.#hasSent ||= !isEmpty;
    if (outcome !== undefined || !isEmpty) this.#isCongested = !this.#call.send(out.buf, 0, out.len);
    if (outcome !== undefined) this.#call.finish(Status.OK, '');
    return undefined;
  }

  /** Appends the next KeyValues; returns the query with its outcome if those were the last. */
  #read(out: ByteWriter): RangeQuery | undefined {
    const { countOnly, sortTarget, limit } = this.#request;
    // A sorted range has seen all of its keys before it yields the first.
    if (countOnly || sortTarget !== SortTarget.KEY) return this.#step(out, countOnly);
    if (this.#count === undefined) {
      const counted = this.#step(out, true);
      if (counted?.status !== 'ok') return counted;
      this.#count = counted.count;
    }
    const ended = this.#step(out, false);
    if (ended !== undefined) return ended;
    this.#sentKeys += page.appended;
    if (this.#sentKeys < this.#count && (limit <= 0 || this.#sentKeys < limit)) return undefined;
    return Object.assign(this.#run!.query, { count: this.#count, more: this.#sentKeys < this.#count });
  }

  /** Begins or continues a pass over the interval, and returns the query with its outcome at the end. */
  #step(out: ByteWriter, countOnly: boolean): RangeQuery | undefined {
    const run = this.#run;
    if (run === undefined) {
      const { store } = this.#context.machine;
      this.#storeRevision ||= store.revision;
      fillQuery(query, this.#request);
      query.countOnly = countOnly;
      if (query.revision <= 0) query.revision = this.#storeRevision;
      this.#run = store.beginRange(query, page, out);
      return this.#run === undefined ? query : undefined;
    }
    if (!run.step(page, out)) return undefined;
    if (run.isOvertaken) run.query.status = 'compacted';
    this.#run = undefined;
    return run.query;
  }
}

function begin(context: ApiContext, call: StreamCall, request: RangeRequest): void {
  if (!admit(context, call)) return;
  const refusal = checkRangeStream(request);
  if (refusal !== undefined) return refuse(call, refusal);
  whenReadable(context, call, request.serializable, (caller) => {
    const check = () => authReason(context.machine.permissions.range(caller, request));
    const authRefusal = check();
    if (authRefusal !== undefined) return refuse(call, authRefusal);
    const { shares, reads } = context.traffic;
    const share = shares.of(call, caller?.user);
    const stream = new RangeStream(context, call, request, share, check);
    if (reads.admits(share, false)) stream.work();
    else reads.postpone(call, share, request.key.length + request.rangeEnd.length, false, stream.work);
  });
}

export function rangeStreamService(context: ApiContext): [string, MethodHandler][] {
  const handle = (call: StreamCall): void => {
    call.onMessage = (buf, start, end) => {
      call.onMessage = undefined;
      try {
        // The request is copied because the stream outlives its bytes.
        const request = RangeRequest.decode(copyOf(buf, start, end));
        call.trace?.child('range_streaming', {
          range_begin: request.key,
          range_end: request.rangeEnd,
          rev: request.revision,
          limit: request.limit,
          count_only: request.countOnly,
        });
        begin(context, call, request);
      } catch (error) {
        refuseMalformedMessage(call, error);
      }
    };
  };
  return [['/etcdserverpb.KV/RangeStream', { kind: 'stream', handle }]];
}
