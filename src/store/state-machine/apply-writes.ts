/** Applies stand-alone puts, deletions and compactions, and writes their responses to `out` if a caller waits. */

import type { ByteWriter, Loading } from '../../base/stdx/index.ts';
import { DeleteRangeRequestView, PutRequestView, Reason, type Refusal } from '../../rpc/wire/index.ts';
import type { ApplyContext } from './apply-context.ts';
import { checkPutNow, executeDeleteRange, executePut, type KeyInterval, type PutFields } from './apply-kv.ts';
import { loadKey } from './needed-values.ts';
import { type Slices, untilLoaded } from './slices.ts';

export class KeyWrites {
  readonly #context: ApplyContext;
  readonly #put = new PutRequestView();
  readonly #delete = new DeleteRangeRequestView();

  constructor(context: ApplyContext) {
    this.#context = context;
  }

  put(buf: Uint8Array, start: number, end: number, out: ByteWriter | undefined): Refusal | undefined {
    const put = this.#put;
    put.decode(buf, start, end);
    const { keyStart, keyEnd, valueStart, valueEnd, lease } = put;
    const isPlain = lease === 0n && !put.prevKv && !put.ignoreValue && !put.ignoreLease;
    if (!isPlain) return this.#putWhenLoaded({ ...put, keyBuf: buf, valueBuf: buf }, out);
    const { store } = this.#context;
    store.begin();
    store.put(buf, keyStart, keyEnd, buf, valueStart, valueEnd, lease);
    store.end();
    if (out !== undefined) this.#context.writeHeader(out);
    return undefined;
  }

  #putWhenLoaded(put: PutFields, out: ByteWriter | undefined): Refusal | undefined {
    if (this.#loadFor(put, out) === undefined) return this.#putWithOptions(put, out);
    return this.#context.run(this.#putAfterLoad(put, out), out);
  }

  #loadFor(put: PutFields, out: ByteWriter | undefined): Loading {
    const readsValue = put.ignoreValue || (put.prevKv && out !== undefined);
    return readsValue ? loadKey(this.#context.store, put.keyBuf, put.keyStart, put.keyEnd) : undefined;
  }

  *#putAfterLoad(put: PutFields, out: ByteWriter | undefined): Slices<Refusal | undefined> {
    yield* untilLoaded(() => this.#loadFor(put, out));
    const refusal = this.#putWithOptions(put, out);
    // The whole response is in `out`.
    this.#context.emptyScratch();
    return refusal;
  }

  #putWithOptions(put: PutFields, out: ByteWriter | undefined): Refusal | undefined {
    const context = this.#context;
    const { store, lessor } = context;
    const refusal = checkPutNow(store, lessor, put);
    if (refusal !== undefined) return refusal;
    const prev = put.prevKv && out !== undefined ? context.emptyScratch() : undefined;
    store.begin();
    executePut(store, put, prev);
    store.end();
    if (out === undefined) return undefined;
    context.writeHeader(out);
    if (prev !== undefined) out.raw(prev.buf, 0, prev.len);
    return undefined;
  }

  deleteRange(buf: Uint8Array, start: number, end: number, out: ByteWriter | undefined): Refusal | undefined {
    const context = this.#context;
    const request = this.#delete;
    request.decode(buf, start, end);
    const { keyStart, keyEnd, rangeEndStart, rangeEndEnd, prevKv } = request;
    if (rangeEndEnd > rangeEndStart || prevKv) {
      const interval = { buf, keyStart, keyEnd, rangeEndBuf: buf, rangeEndStart, rangeEndEnd };
      return context.run(this.#deleteSliced(interval, prevKv, out), out);
    }
    const { store } = context;
    store.begin();
    const deleted = store.deleteRange(buf, keyStart, keyEnd, buf, rangeEndStart, rangeEndEnd);
    store.end();
    if (out === undefined) return undefined;
    context.writeHeader(out);
    out.intField(2, deleted);
    return undefined;
  }

  *#deleteSliced(interval: KeyInterval, prevKv: boolean, out: ByteWriter | undefined): Slices<undefined> {
    const { store, body } = this.#context;
    const { buf, keyStart, keyEnd, rangeEndStart, rangeEndEnd } = interval;
    if (prevKv && out !== undefined && rangeEndEnd === rangeEndStart)
      yield* untilLoaded(() => loadKey(store, buf, keyStart, keyEnd));
    store.begin();
    const deleted = yield* executeDeleteRange(
      store,
      interval,
      prevKv && out !== undefined ? body : undefined,
    );
    yield* this.#context.endChanges();
    if (out === undefined) return;
    this.#context.writeHeader(out);
    out.intField(2, deleted);
  }

  compact(revision: number, out: ByteWriter | undefined): Refusal | undefined {
    const status = this.#context.store.compact(revision);
    if (status === 'compacted') return Reason.COMPACTED;
    if (status === 'future') return Reason.FUTURE_REVISION;
    if (out !== undefined) this.#context.writeHeader(out);
    return undefined;
  }
}
