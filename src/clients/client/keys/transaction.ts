/**
 * Transactions as functions: all that is read is of one revision, and what is written is written if nothing of what was
 * read has changed since. Otherwise the function runs again.
 */
import { decodeLatin1, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type { Compare, KeyValue, RequestOp } from '../../../rpc/wire/index.ts';
import { CompareResult, CompareTarget, KeyValue as KeyValueType } from '../../../rpc/wire/index.ts';
import { sleep } from '../engine/timers.ts';
import { CancelledError, ConflictError, hasReason } from '../errors.ts';
import { CONFLICT_PAUSE_MS_MAX } from '../limits.ts';
import type { Draft } from '../rpc/draft.ts';
import type { ClientContext } from './context.ts';
import { writeFenced } from './guarded-writes.ts';
import type { KeyRange } from './key.ts';
import type { FencedOptions } from './options.ts';

interface Write {
  readonly key: Uint8Array;
  /** Undefined: the key is deleted. */
  readonly value: Uint8Array | undefined;
  readonly lease: bigint;
}

/** One run of the function: what it has read and what it is going to write. */
export class Attempt {
  readonly #context: ClientContext;
  readonly #options: FencedOptions;
  /** Of all reads; 0 before the first. */
  #revision = 0;
  #firstRead: Promise<unknown> | undefined;
  readonly #read = new Map<string, { readonly key: Uint8Array; readonly modRevision: number }>();
  readonly #ranges: KeyRange[] = [];
  readonly #writes = new Map<string, Write>();

  constructor(context: ClientContext, options: FencedOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** The key as this transaction sees it: with what it has written itself. */
  async get(key: Uint8Array): Promise<KeyValue | undefined> {
    const name = decodeLatin1(key);
    const written = this.#writes.get(name);
    if (written !== undefined)
      return written.value && KeyValueType.create({ ...written, value: written.value });
    const kvs = await this.#range({ key, rangeEnd: EMPTY_BYTES });
    this.#read.set(name, { key, modRevision: kvs[0]?.modRevision ?? 0 });
    return kvs[0];
  }

  async list(range: KeyRange): Promise<readonly KeyValue[]> {
    const kvs = await this.#range(range);
    this.#ranges.push(range);
    const seen = new Map<string, KeyValue>();
    for (const kv of kvs) {
      const name = decodeLatin1(kv.key);
      seen.set(name, kv);
      this.#read.set(name, { key: kv.key, modRevision: kv.modRevision });
    }
    for (const [name, { key, value }] of this.#writes) {
      if (!isWithin(name, range)) continue;
      if (value === undefined) seen.delete(name);
      else seen.set(name, KeyValueType.create({ key, value }));
    }
    return [...seen.keys()].sort().map((name) => seen.get(name)!);
  }

  async #range(range: KeyRange): Promise<readonly KeyValue[]> {
    // Concurrent reads wait for the first one, which fixes the revision.
    if (this.#revision === 0 && this.#firstRead !== undefined) await this.#firstRead.catch(() => {});
    const read = this.#context.rpc.kv.range({ ...range, revision: this.#revision }, this.#options);
    this.#firstRead ??= read;
    const response = await read;
    if (this.#revision === 0) this.#revision = response.header?.revision ?? 0;
    return response.kvs;
  }

  put(key: Uint8Array, value: Uint8Array, lease: bigint): void {
    this.#writes.set(decodeLatin1(key), { key, value, lease });
  }

  delete(key: Uint8Array): void {
    this.#writes.set(decodeLatin1(key), { key, value: undefined, lease: 0n });
  }

  /** False if something that was read has changed. */
  async commit(): Promise<boolean> {
    // Reads of one revision are a state that was: there is nothing to be compared.
    if (this.#writes.size === 0 && this.#options.fence === undefined) return true;
    const success = [...this.#writes.values()].map(operationOf);
    const response = await writeFenced(
      this.#context,
      { compare: this.#conditions(), success },
      this.#options,
    );
    return response.succeeded;
  }

  #conditions(): Draft<Compare>[] {
    const unchanged = [...this.#read.values()].map(({ key, modRevision }) => ({
      key,
      modRevision,
      target: CompareTarget.MOD,
      result: CompareResult.EQUAL,
    }));
    // Nothing came in between: what was there is compared key by key.
    const nothingNew = this.#ranges.map((range) => ({
      ...range,
      modRevision: this.#revision + 1,
      target: CompareTarget.MOD,
      result: CompareResult.LESS,
    }));
    return [...unchanged, ...nothingNew];
  }
}

function operationOf({ key, value, lease }: Write): Draft<RequestOp> {
  return value === undefined ? { requestDeleteRange: { key } } : { requestPut: { key, value, lease } };
}

/** Names have a character for each byte, so that they sort as the bytes do. */
function isWithin(name: string, { key, rangeEnd }: KeyRange): boolean {
  const end = decodeLatin1(rangeEnd);
  return name >= decodeLatin1(key) && (end === '\0' || name < end);
}

/** Runs `body` until a run's writes could be made on what it had read. */
export async function transact<R>(
  context: ClientContext,
  body: (attempt: Attempt) => Promise<R>,
  options: FencedOptions,
): Promise<R> {
  const { engine } = context;
  const { clock, random } = engine.ports;
  const deadlineAt = engine.deadlineOf(TRANSACTION, options);
  for (let conflicts = 0; ; conflicts++) {
    if (options.signal?.aborted === true) throw new CancelledError(options.signal.reason);
    const attempt = new Attempt(context, options);
    try {
      const result = await body(attempt);
      if (await attempt.commit()) return result;
    } catch (error) {
      // The function took so long that its revision is gone.
      if (!hasReason(error, 'COMPACTED')) throw error;
    }
    if (clock.now() >= deadlineAt) {
      throw new ConflictError(
        `the transaction conflicted with other writes ${conflicts + 1} times and ran out of time`,
      );
    }
    const pauseMs = random.float() * Math.min(CONFLICT_PAUSE_MS_MAX, 2 ** conflicts);
    if (conflicts > 0) await sleep(clock, pauseMs, engine.closing);
  }
}

const TRANSACTION = { path: '', isRepeatable: false, needsLeader: true, isOpenEnded: false };
