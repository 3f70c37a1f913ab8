/** Locks, read-write locks and semaphores: the same waiting line with different rivals. */
import { OptionRules } from '../checks/options.ts';
import { BOOLEAN } from '../checks/values.ts';
import type { Deadline } from '../engine/deadline.ts';
import type { ClientContext } from '../keys/context.ts';
import { quoted } from '../keys/key.ts';
import { Holding } from './holding.ts';
import { acquire, HOLD_CRITICAL, HOLD_OPTIONS, HOLD_RULES, type HoldOptions, type Tenure } from './tenure.ts';
import { below, lineOf, standInLine, takeKey, uniqueName } from './waiting-line.ts';

/** A recipe's name in a client. */
export interface Place {
  readonly context: ClientContext;
  /** With the namespace. */
  readonly name: Uint8Array;
  /** The length of the namespace. */
  readonly skip: number;
}

export interface LockOptions extends HoldOptions {
  /**
   * Also excludes the lock of the same name in the `etcd3` package and in `quoin/etcd3`, which use a different key. Use this
   * while you move programs from either of them.
   */
  readonly excludeEtcd3?: boolean | undefined;
}

const LOCK_OPTIONS = new OptionRules({ ...HOLD_RULES, excludeEtcd3: BOOLEAN }, ...HOLD_CRITICAL, [
  'excludeEtcd3',
]);

/** A lock, a permit of a semaphore or a barrier that this process holds. */
export class Lock extends Holding {}

/** A call that does not wait for other holders has the time limit of an ordinary request. */
export async function hold(
  { context, name, skip }: Place,
  kind: string,
  options: HoldOptions,
  isPatient: boolean,
  steps: (tenure: Tenure, deadline: Deadline) => Promise<boolean>,
): Promise<Lock | undefined> {
  const timeoutMs = options.timeoutMs ?? (isPatient ? undefined : context.engine.timeoutMs);
  const { signal, metadata, endpoint, requireLeader, ttl, lease } = options;
  const settled = { signal, metadata, endpoint, requireLeader, ttl, lease, timeoutMs };
  const tenure = await acquire(context, `${kind} ${quoted(name)}`, settled, steps);
  return tenure && new Lock(tenure, skip);
}

export function takeLock(place: Place, options: LockOptions, isPatient: boolean): Promise<Lock | undefined> {
  LOCK_OPTIONS.check(isPatient ? 'lock' : 'tryLock', options, place.context.engine.ports.warn);
  return hold(place, 'the lock', options, isPatient, async (tenure, deadline) => {
    if (!(await standInLine(tenure, lineOf(place.name, tenure), deadline, isPatient))) return false;
    return options.excludeEtcd3 !== true || takeKey(tenure, place.name, deadline, isPatient);
  });
}

/** A lock that many readers or one writer can hold. Requests are served in order. Compatible with Go's `recipe.RWMutex`. */
export class ReadWriteLock {
  readonly #place: Place;

  /** @internal */
  constructor(place: Place) {
    this.#place = place;
  }

  /** Waits until no earlier writer is left, and holds the lock for reading. */
  async read(options: HoldOptions = {}): Promise<Lock> {
    return (await this.#take('read', options, true))!;
  }

  /** Waits until no earlier reader or writer is left, and holds the lock for writing. */
  async write(options: HoldOptions = {}): Promise<Lock> {
    return (await this.#take('write', options, true))!;
  }

  /** Like {@link read}, but resolves with undefined instead of waiting. */
  tryRead(options: HoldOptions = {}): Promise<Lock | undefined> {
    return this.#take('read', options, false);
  }

  /** Like {@link write}, but resolves with undefined instead of waiting. */
  tryWrite(options: HoldOptions = {}): Promise<Lock | undefined> {
    return this.#take('write', options, false);
  }

  async #take(mode: 'read' | 'write', options: HoldOptions, isPatient: boolean): Promise<Lock | undefined> {
    const { context, name } = this.#place;
    HOLD_OPTIONS.check(mode, options, context.engine.ports.warn);
    const key = below(name, `${mode}/${uniqueName(context)}`);
    const rivals = below(name, mode === 'read' ? 'write' : '');
    return await hold(this.#place, `the ${mode} lock`, options, isPatient, (tenure, deadline) =>
      standInLine(tenure, { key, rivals, isUnique: true }, deadline, isPatient),
    );
  }
}

/** Admits up to `limit` holders at a time, in order. A client with another limit than the holders gets a `ConflictError`. */
export class Semaphore {
  readonly limit: number;
  readonly #place: Place;

  /** @internal */
  constructor(place: Place, limit: number) {
    this.#place = place;
    this.limit = limit;
  }

  /** Waits for a permit. */
  async acquire(options: HoldOptions = {}): Promise<Lock> {
    return (await this.#take(options, true))!;
  }

  /** Like {@link acquire}, but resolves with undefined instead of waiting. */
  tryAcquire(options: HoldOptions = {}): Promise<Lock | undefined> {
    return this.#take(options, false);
  }

  async #take(options: HoldOptions, isPatient: boolean): Promise<Lock | undefined> {
    const { context, name } = this.#place;
    HOLD_OPTIONS.check('acquire', options, context.engine.ports.warn);
    const line = {
      key: below(name, uniqueName(context)),
      rivals: below(name, ''),
      limit: this.limit,
      isUnique: true,
    };
    return await hold(this.#place, 'the semaphore', options, isPatient, (tenure, deadline) =>
      standInLine(tenure, line, deadline, isPatient),
    );
  }
}
