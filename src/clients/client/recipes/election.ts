/** One leader among many candidates, and a value that it shows to all. */
import { type KeyValue, SortOrder, SortTarget } from '../../../rpc/wire/index.ts';
import { interruptible, onAbort } from '../abort.ts';
import { OptionRules } from '../checks/options.ts';
import { checkValue, SIGNAL, STRING } from '../checks/values.ts';
import { CALL_OPTIONS, type CallOptions } from '../engine/call-options.ts';
import { LeaseLostError } from '../errors.ts';
import { serializable } from '../json.ts';
import { text } from '../keys/codec.ts';
import type { Entry } from '../keys/entry.ts';
import { isAtRevision } from '../keys/guarded-writes.ts';
import { decodeKey, quoted, rangeOfPrefix } from '../keys/key.ts';
import { Keyspace } from '../keys/keyspace.ts';
import { decodeText, encodeText } from '../keys/text.ts';
import type { Follow } from '../watch/follow.ts';
import { Holding } from './holding.ts';
import type { Place } from './locks.ts';
import { acquire, HOLD_OPTIONS, type HoldOptions, type Tenure } from './tenure.ts';
import { below, lineOf, standInLine } from './waiting-line.ts';

/** The leader of an election, as other clients see it. */
export interface Leader {
  /** The value that it campaigned with, or proclaimed last. */
  readonly value: string;
  readonly key: string;
  /** The leader's fencing token. */
  readonly fence: number;
  readonly lease: bigint;
}

/** This process's leadership of an election. */
export class Leadership extends Holding {
  readonly #tenure: Tenure;
  /** The last proclamation, if it was confirmed. */
  #proclaimed: { readonly value: Uint8Array; readonly revision: number } | undefined;

  /** @internal */
  constructor(tenure: Tenure, skip: number) {
    super(tenure, skip);
    this.#tenure = tenure;
    tenure.repair = (kv) => this.#proclaimAgain(kv);
  }

  /** A restore can leave the leader's key with an earlier value. */
  async #proclaimAgain({ key, modRevision }: KeyValue): Promise<void> {
    const last = this.#proclaimed;
    if (last === undefined || modRevision >= last.revision) return;
    const requestPut = { key, value: last.value, lease: this.lease.id };
    const request = { compare: [isAtRevision(key, modRevision)], success: [{ requestPut }] };
    const { header } = await this.#tenure.context.rpc.kv.txn(request, { signal: this.signal });
    if (this.#proclaimed === last) this.#proclaimed = { ...last, revision: header?.revision ?? 0 };
  }

  /** Changes the value that others see. Rejects with a `LeaseLostError` if this process no longer leads. */
  async proclaim(value: string, options?: CallOptions): Promise<void> {
    const { context, claims } = this.#tenure;
    checkValue('proclaim: the value', value, STRING);
    CALL_OPTIONS.check('proclaim', options, context.engine.ports.warn);
    const requestPut = { key: claims[0]!.key, value: encodeText(value), lease: this.lease.id };
    const request = { compare: [this.condition], success: [{ requestPut }] };
    this.#proclaimed = undefined;
    const response = this.isHeld ? await context.rpc.kv.txn(request, options) : undefined;
    if (!response?.succeeded) throw new LeaseLostError(this.lease.id, 'this process is no longer the leader');
    this.#proclaimed = { value: requestPut.value, revision: response.header?.revision ?? 0 };
  }

  /** The same as {@link release}. */
  resign(options?: CallOptions): Promise<void> {
    return this.release(options);
  }
}

const OBSERVE_OPTIONS = new OptionRules({ signal: SIGNAL });

/** An election. Compatible with `etcdctl elect` and Go's `concurrency.Election`. */
export class Election {
  readonly #place: Place;

  /** @internal */
  constructor(place: Place) {
    this.#place = place;
  }

  /** Becomes a candidate, and resolves when this process leads. A candidate that gives up is removed from the election. */
  async campaign(value: string, options: HoldOptions = {}): Promise<Leadership> {
    const { context, name, skip } = this.#place;
    checkValue('campaign: the value', value, STRING);
    HOLD_OPTIONS.check('campaign', options, context.engine.ports.warn);
    const tenure = await acquire(
      context,
      `the leadership of ${quoted(name)}`,
      options,
      (candidate, deadline) =>
        standInLine(candidate, { ...lineOf(name, candidate), value: encodeText(value) }, deadline, true),
    );
    return new Leadership(tenure!, skip);
  }

  /** The current leader, or undefined if there is none. */
  async leader(options?: CallOptions): Promise<Leader | undefined> {
    const { context, name, skip } = this.#place;
    CALL_OPTIONS.check('leader', options, context.engine.ports.warn);
    const oldest = { sortTarget: SortTarget.CREATE, sortOrder: SortOrder.ASCEND, limit: 1 };
    const [kv] = (await context.rpc.kv.range({ ...rangeOfPrefix(below(name, '')), ...oldest }, options)).kvs;
    if (kv === undefined || isNested(decodeKey(kv.key, name.length + 1))) return undefined;
    return leaderOf(decodeKey(kv.key, skip), { ...kv, value: decodeText(kv.value) });
  }

  /** Yields the current leader and then each change; undefined while there is none. Brief leaderships may be skipped. */
  observe(
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): AsyncGenerator<Leader | undefined, void> {
    OBSERVE_OPTIONS.check('observe', options, this.#place.context.engine.ports.warn);
    const stopping = new AbortController();
    return interruptible(this.#observe(options, stopping.signal), () => stopping.abort());
  }

  async *#observe(
    options: { readonly signal?: AbortSignal | undefined },
    stop: AbortSignal,
  ): AsyncGenerator<Leader | undefined, void> {
    const { context, name, skip } = this.#place;
    const prefix = below(name, '');
    const candidates = await new Keyspace(context, prefix, text).follow({ signal: options.signal });
    const steps = candidates.steps();
    const unsubscribe = onAbort(stop, () => candidates.close());
    let shown: string | undefined = 'no leader was reported yet';
    try {
      for (;;) {
        const first = leadingOf(candidates);
        const now = first && `${first.createRevision} ${first.lease} ${first.value}`;
        if (now !== shown) yield first && leaderOf(decodeKey(prefix, skip) + first.key, first);
        shown = now;
        const step = await context.engine.wait(`a new leader of ${quoted(name)}`, steps.next(), steps);
        if (step.done === true) return;
      }
    } finally {
      unsubscribe();
      candidates.close();
    }
  }
}

/**
 * True for a key of an election such as `svc/eu`, seen from `svc`. Candidates wait for such keys too, as they do in Go, so
 * nobody leads while one is the oldest.
 */
const isNested = (relativeKey: string): boolean => relativeKey.includes('/');

function leadingOf(candidates: Follow<string>): Entry<string> | undefined {
  let oldest: Entry<string> | undefined;
  for (const key of candidates.keys()) {
    const entry = candidates.entry(key)!;
    if (oldest === undefined || entry.createRevision < oldest.createRevision) oldest = entry;
  }
  return oldest === undefined || isNested(oldest.key) ? undefined : oldest;
}

function leaderOf(key: string, { value, createRevision, lease }: Omit<Entry<string>, 'key'>): Leader {
  return serializable({ key, value, fence: createRevision, lease });
}
