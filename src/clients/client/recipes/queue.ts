/**
 * A queue with the keys of Go's `recipe.Queue`: one key for each item, and the oldest is taken first. Each transaction also
 * writes a short-lived receipt, so that a retry after a lost response can tell whether the first attempt was applied.
 */
import { concatBytes, Status } from '../../../base/stdx/index.ts';
import type { Compare, RequestOp } from '../../../rpc/wire/index.ts';
import { EXPIRES, GUARDS, OptionRules } from '../checks/options.ts';
import { CALL_OPTIONS, CALL_RULES, type CallOptions } from '../engine/call-options.ts';
import { Deadline } from '../engine/deadline.ts';
import { retry, sleep } from '../engine/timers.ts';
import { EtcdError, hasReason, isTransient } from '../errors.ts';
import { type Codec, encodeValue } from '../keys/codec.ts';
import { checkGuards, fenceLost, isAtRevision, isCreatedAt } from '../keys/guarded-writes.ts';
import { encodeKey, quoted } from '../keys/key.ts';
import { FENCE, type FencedOptions } from '../keys/options.ts';
import { leaseTime } from '../lease/lease-time.ts';
import type { Grant } from '../lease/leases.ts';
import type { Draft } from '../rpc/draft.ts';
import { Contention, IDLE_WINDOW_MS_MAX } from './contention.ts';
import { nextEvent } from './key-events.ts';
import type { Place } from './locks.ts';
import { QueueItems } from './queue-items.ts';
import { below, uniqueName } from './waiting-line.ts';

/** Receipts share a lease. It must outlive its use plus the time for settling, with a margin. */
const RECEIPT_TTL_SECONDS = 120;
const RECEIPT_LEASE_USE_MS = 30_000;
/** How long the client tries to learn the outcome of a transaction that it has sent. */
const SETTLE_MS = 50_000;

const ENQUEUE_OPTIONS = new OptionRules({ ...CALL_RULES, fence: FENCE }, EXPIRES, GUARDS, [
  'priority',
  'delay',
  'delayMs',
]);

/** The lease of the receipts, for all queues of a client. */
const receiptLeases = new WeakMap<object, Grant>();
const contentions = new WeakMap<object, Contention>();
/** A call with a time limit pauses for at most this part of it at a time, so that it gets several attempts. */
const PAUSE_PART_OF_TIMEOUT = 1 / 4;

/**
 * A first-in, first-out queue. Each item is delivered to one consumer, and is removed when it is delivered, so it is lost if
 * that consumer dies. Compatible with Go's `recipe.Queue`.
 */
export class Queue<Out, In = Out> {
  readonly #place: Place;
  readonly #codec: Codec<Out, In>;
  readonly #items: QueueItems<Out>;
  /** `jobs/__mail` for the queue `jobs/mail`: Go's client would take every key that starts with the name for an item. */
  readonly #receipts: Uint8Array;
  readonly #contention: Contention;

  /** @internal */
  constructor(place: Place, codec: Codec<Out, In>) {
    const { context, name, skip } = place;
    const split = Math.max(skip, name.lastIndexOf(0x2f, -2) + 1);
    this.#place = place;
    this.#codec = codec;
    this.#items = new QueueItems(place, codec as Codec<Out, never>);
    this.#receipts = concatBytes([name.subarray(0, split), encodeKey('__'), name.subarray(split)]);
    this.#contention = contentions.get(context) ?? new Contention();
    contentions.set(context, this.#contention);
  }

  /** Adds an item. A lost response does not add it twice. */
  async enqueue(value: In, options: FencedOptions = {}): Promise<void> {
    const { context, name } = this.#place;
    ENQUEUE_OPTIONS.check('enqueue', options, context.engine.ports.warn);
    checkGuards('enqueue', options);
    const { fence, ...limits } = options;
    const requestPut = {
      key: below(name, uniqueName(context)),
      value: await encodeValue(this.#codec, value),
    };
    if (fence?.isHeld === false) throw fenceLost(fence);
    const compare = fence === undefined ? [] : [fence.condition];
    const isAdded = await this.#run(limits, false, (deadline) =>
      this.#once(compare, { requestPut }, deadline),
    );
    if (!isAdded && fence !== undefined) throw fenceLost(fence);
  }

  /**
   * Waits for the oldest item and removes it. By default the wait has no time limit. An item that cannot be decoded is passed
   * over, and stays for other consumers. If only such items remain, this rejects with an `InvalidValueError`.
   */
  async dequeue(options: CallOptions = {}): Promise<Out> {
    return (await this.#take(options, true)) as Out;
  }

  /** Like {@link dequeue}, but resolves with undefined if the queue is empty. */
  tryDequeue(options: CallOptions = {}): Promise<Out | undefined> {
    return this.#take(options, false);
  }

  /** The number of items in the queue, including those that cannot be decoded. On etcd 3.7, a semaphore of the same name is counted too. */
  async size(options?: CallOptions): Promise<number> {
    CALL_OPTIONS.check('size', options, this.#place.context.engine.ports.warn);
    return await this.#items.count(options ?? {});
  }

  #run<T>(
    options: CallOptions,
    isPatient: boolean,
    operation: (deadline: Deadline) => Promise<T>,
  ): Promise<T> {
    const { context, name } = this.#place;
    const timeoutMs = options.timeoutMs ?? (isPatient ? undefined : context.engine.timeoutMs);
    return Deadline.run(context.engine, `the queue ${quoted(name)}`, { ...options, timeoutMs }, operation);
  }

  async #take(options: CallOptions, isPatient: boolean): Promise<Out | undefined> {
    const { context, name } = this.#place;
    const { clock } = context.engine.ports;
    CALL_OPTIONS.check('dequeue', options, context.engine.ports.warn);
    return await this.#run(options, isPatient, async (deadline) => {
      for (let wasIdle = false; ;) {
        const [startedAt, window] = [clock.now(), this.#contention.windowOf(name)];
        const { item, revision } = await this.#items.oldest(deadline);
        if (item !== undefined) {
          const { key, modRevision } = item.kv;
          const isWon = await this.#once(
            [isAtRevision(key, modRevision)],
            { requestDeleteRange: { key } },
            deadline,
          );
          this.#contention.record(name, { window, isWon, wasIdle, ms: clock.now() - startedAt });
          if (isWon) return item.value;
        } else if (isPatient) {
          await nextEvent(context, 'put', this.#items.range, revision + 1, deadline.signal);
          wasIdle = true;
        } else {
          return undefined;
        }
        // A new item wakes all idle consumers at once, so they pause like those that have lost.
        await this.#pause(options, deadline, item === undefined);
      }
    });
  }

  /** Ends early when the call does. A consumer without rivals does not pause. */
  async #pause({ timeoutMs }: CallOptions, deadline: Deadline, isWoken: boolean): Promise<void> {
    const { engine } = this.#place.context;
    const { clock, random } = engine.ports;
    const longestMs = (timeoutMs || Number.POSITIVE_INFINITY) * PAUSE_PART_OF_TIMEOUT;
    const windowMs = Math.min(
      this.#contention.windowOf(this.#place.name).ms,
      longestMs,
      isWoken ? IDLE_WINDOW_MS_MAX : longestMs,
    );
    if (windowMs === 0) return;
    await engine.busy('its turn at a queue', sleep(clock, windowMs * random.float(), deadline.signal));
  }

  /**
   * Applies the operation at most once, and resolves with whether it was applied. Once it may have been, the caller's signal and
   * time limit no longer count: giving up then could lose an item.
   */
  async #once(
    compare: readonly Draft<Compare>[],
    operation: Draft<RequestOp>,
    deadline: Deadline,
  ): Promise<boolean> {
    const { context } = this.#place;
    const { ports, closing } = context.engine;
    const key = below(this.#receipts, uniqueName(context));
    let sentAt: number | undefined;
    let lease = 0n;
    const attempt = async (): Promise<boolean> => {
      if (sentAt === undefined) lease = await this.#receiptLease(deadline);
      const request = {
        compare: [...compare, isCreatedAt(key, 0)],
        success: [operation, { requestPut: { key, lease } }],
        failure: [{ requestRange: { key } }],
      };
      const { succeeded, responses } = await context.rpc.kv.txn(request, {
        ...deadline.options,
        signal: undefined,
      });
      return succeeded || responses[0]?.responseRange?.kvs.length === 1;
    };
    const mayRetry = (error: unknown): boolean => {
      if (error instanceof EtcdError && error.mayHaveBeenDone) sentAt ??= leaseTime(ports.clock);
      if (sentAt !== undefined) return isTransient(error) && leaseTime(ports.clock) - sentAt < SETTLE_MS;
      const isLeaseGone = hasReason(error, 'LEASE_NOT_FOUND');
      if (isLeaseGone) receiptLeases.delete(context);
      return (isLeaseGone || isTransient(error)) && error !== deadline.signal.reason;
    };
    try {
      return await context.engine.busy(
        'the outcome of a queue operation',
        retry(ports, closing, attempt, mayRetry),
      );
    } catch (error) {
      if (sentAt === undefined && !(hasReason(error, 'CLOSED') && lease !== 0n)) throw error;
      const { reason, message } = error as EtcdError;
      const text = `the outcome of the queue operation is unknown: ${message}`;
      throw new EtcdError(Status.UNAVAILABLE, text, { reason, mayHaveBeenDone: true, cause: error });
    }
  }

  async #receiptLease(deadline: Deadline): Promise<bigint> {
    const { context } = this.#place;
    deadline.signal.throwIfAborted();
    let grant = receiptLeases.get(context);
    if (grant === undefined || leaseTime(context.engine.ports.clock) - grant.askedAt > RECEIPT_LEASE_USE_MS) {
      grant = await deadline.retry((options) => context.leases.grantOnce(RECEIPT_TTL_SECONDS, options));
      receiptLeases.set(context, grant);
    }
    return grant.id;
  }
}
