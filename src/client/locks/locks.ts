/** Mutual exclusion among processes. */
import { EMPTY_BYTES, Status } from '../../stdx/index.js';
import type { CallOptions } from '../engine/call-options.js';
import { ConflictError, EtcdError } from '../errors.js';
import type { ClientContext } from '../keys/context.js';
import type { Key } from '../keys/key.js';
import type { Lease } from '../lease/lease.js';
import type { Leases } from '../lease/leases.js';
import { Holding } from './holding.js';
import { type Place, WaitingLine } from './waiting-line.js';

export interface HoldOptions extends CallOptions {
  /** Seconds until others can have it when this process dies. Default: 10. */
  readonly ttl?: number | undefined;
  /** Hold it by this lease instead of one of its own. One lease holds a lock once. */
  readonly lease?: Lease | undefined;
}

/** A lock that is held. */
export class Lock extends Holding {}

/** Stands in line and gives what `hold` makes of the first place. A caller that gives up leaves the line. */
export async function hold<H>(
  context: ClientContext,
  leases: Leases,
  line: WaitingLine,
  value: Uint8Array,
  options: HoldOptions,
  make: (place: Place, lease: Lease, ownsLease: boolean) => H,
  isPatient = true,
): Promise<H | undefined> {
  const { ttl, lease: given, timeoutMs, ...rest } = options;
  const { clock } = context.engine.ports;
  const deadlineAt = timeoutMs === undefined || timeoutMs === 0 ? undefined : clock.now() + timeoutMs;
  const lease = given ?? (await leases.grant({ ...rest, ttl, timeoutMs }));
  let place: Place | undefined;
  const giveUp = async (): Promise<void> => {
    try {
      if (given === undefined) await lease.revoke();
      else if (place !== undefined) await line.leave(place);
      else await line.withdraw(lease);
    } catch (error) {
      // The place ends with its lease.
      if (!(error instanceof EtcdError)) throw error;
    }
  };
  const late = new AbortController();
  const timer =
    deadlineAt === undefined ? undefined : clock.setTimer(deadlineAt - clock.now(), () => late.abort(LATE));
  const onAbort = (): void => late.abort(rest.signal?.reason);
  rest.signal?.addEventListener('abort', onAbort);
  if (rest.signal?.aborted === true) onAbort();
  try {
    const waiting = { ...rest, signal: late.signal };
    place = await line.join(lease, value, waiting);
    if (isPatient) await line.wait(place, lease, waiting);
    else if ((await line.look(place, waiting)).before !== undefined) {
      await giveUp();
      return undefined;
    }
    return make(place, lease, given === undefined);
  } catch (error) {
    if (!(error instanceof ConflictError)) await giveUp();
    throw late.signal.reason === LATE
      ? new EtcdError(Status.DEADLINE_EXCEEDED, 'it was not to be had in time', {
          reason: 'DEADLINE_EXCEEDED',
        })
      : error;
  } finally {
    timer?.cancel();
    rest.signal?.removeEventListener('abort', onAbort);
  }
}

const LATE = Symbol('late');

export class Locks {
  readonly #context: ClientContext;
  readonly #leases: Leases;

  constructor(context: ClientContext, leases: Leases) {
    this.#context = context;
    this.#leases = leases;
  }

  async lock(name: Key, options: HoldOptions = {}): Promise<Lock> {
    return (await this.#take(name, options, true))!;
  }

  tryLock(name: Key, options: HoldOptions = {}): Promise<Lock | undefined> {
    return this.#take(name, options, false);
  }

  #take(name: Key, options: HoldOptions, isPatient: boolean): Promise<Lock | undefined> {
    const line = new WaitingLine(this.#context, name);
    const make = (place: Place, lease: Lease, ownsLease: boolean): Lock =>
      new Lock(line, place, lease, ownsLease);
    return hold(this.#context, this.#leases, line, EMPTY_BYTES, options, make, isPatient);
  }
}
