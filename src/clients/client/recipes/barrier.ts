/** A barrier is one key, as in Go's `recipe.Barrier`: it is closed while the key exists. */
import { CALL_OPTIONS, type CallOptions } from '../engine/call-options.ts';
import { Deadline } from '../engine/deadline.ts';
import { ConflictError } from '../errors.ts';
import { isCreatedAt } from '../keys/guarded-writes.ts';
import { quoted, rangeOfKey } from '../keys/key.ts';
import { nextEvent } from './key-events.ts';
import { hold, type Lock, type Place } from './locks.ts';
import { HOLD_OPTIONS, type HoldOptions } from './tenure.ts';
import { takeKey } from './waiting-line.ts';

/** Blocks any number of processes until one process releases it. Compatible with Go's `recipe.Barrier`. */
export class Barrier {
  readonly #place: Place;

  /** @internal */
  constructor(place: Place) {
    this.#place = place;
  }

  /**
   * Closes the barrier. It opens when the result is released, or when this process dies. Rejects with a `ConflictError` if it is
   * closed already.
   */
  async hold(options: HoldOptions = {}): Promise<Lock> {
    const { context, name } = this.#place;
    HOLD_OPTIONS.check('hold', options, context.engine.ports.warn);
    const held = await hold(this.#place, 'the barrier', options, false, (tenure, deadline) =>
      takeKey(tenure, name, deadline, false),
    );
    if (held === undefined) throw new ConflictError(`the barrier ${quoted(name)} is already held`);
    return held;
  }

  /** Opens the barrier, whoever holds it. */
  async release(options: CallOptions = {}): Promise<void> {
    const { context, name: key } = this.#place;
    CALL_OPTIONS.check('release', options, context.engine.ports.warn);
    const [kv] = (await context.rpc.kv.range({ key }, options)).kvs;
    if (kv === undefined) return;
    const request = {
      compare: [isCreatedAt(key, kv.createRevision)],
      success: [{ requestDeleteRange: { key } }],
    };
    const opening = context.cleanup.start(
      async (rpc, limits) => void (await rpc.kv.txn(request, limits)),
      options,
    );
    await context.cleanup.wait(`the release of the barrier ${quoted(key)}`, opening, options);
  }

  /** Resolves when the barrier is open. By default the wait has no time limit. */
  async wait(options: CallOptions = {}): Promise<void> {
    const { context, name: key } = this.#place;
    CALL_OPTIONS.check('wait', options, context.engine.ports.warn);
    await Deadline.run(context.engine, `the barrier ${quoted(key)}`, options, async (deadline) => {
      for (;;) {
        const { header, kvs } = await deadline.retry((limits) => context.rpc.kv.range({ key }, limits));
        if (kvs.length === 0) return;
        const from = (header?.revision ?? 0) + 1;
        if (await nextEvent(context, 'delete', rangeOfKey(key), from, deadline.signal)) return;
      }
    });
  }
}
