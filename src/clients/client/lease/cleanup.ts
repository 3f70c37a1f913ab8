/**
 * Releases what a client holds in the cluster. A release that fails is retried in the background until it succeeds, and what
 * is still held when the client is closed is released then.
 */
import { unlessAborted } from '../abort.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { Deadline } from '../engine/deadline.ts';
import type { Engine } from '../engine/engine.ts';
import { retry, sleep } from '../engine/timers.ts';
import { type EtcdError, hasReason, isTransient } from '../errors.ts';
import {
  CALL_TIMEOUT_MS,
  CLEANUP_ATTEMPT_MS,
  CLEANUP_GRACE_MS,
  DISPOSAL_MS,
  SHUTDOWN_MS,
} from '../limits.ts';
import { Rpcs } from '../rpc/rpc.ts';
import type { Fallback } from './fallback.ts';

/** One attempt to release something. It must do no harm if it is repeated, or if it arrives late. */
export type Release = (rpc: Rpcs, options: CallOptions) => Promise<void>;

export function revocationOf(id: bigint): Release {
  return async (rpc, options) => {
    try {
      await rpc.lease.revoke({ id }, options);
    } catch (error) {
      if (!hasReason(error, 'LEASE_NOT_FOUND')) throw error;
    }
  };
}

const ignore = (): void => {};

export class Cleanup {
  readonly #engine: Engine;
  readonly #rpc: Rpcs;
  readonly #fallback: Fallback;
  readonly #held = new Set<Release>();
  readonly #running = new Map<Release, Promise<void>>();
  #lastError: EtcdError | undefined;
  /** The start of the first brief wait since a release last finished. */
  #waitingSince: number | undefined;

  constructor(engine: Engine, rpc: Rpcs, fallback: Fallback) {
    this.#fallback = fallback;
    this.#engine = engine;
    this.#rpc = rpc;
  }

  /** Remembers something that must be released if the client is closed. */
  keep(release: Release): void {
    this.#held.add(release);
  }

  forget(release: Release): void {
    this.#held.delete(release);
  }

  /** Retries until it succeeds. Rejects if the cluster refuses it or the client is closed; nobody has to await that. */
  start(release: Release, { metadata, endpoint }: CallOptions = {}): Promise<void> {
    const running = this.#running.get(release);
    if (running !== undefined) return running;
    const attempt = (failures: number): Promise<void> => {
      const timeoutMs = Math.min(CALL_TIMEOUT_MS, CLEANUP_ATTEMPT_MS * 2 ** failures);
      return this.#fallback.release(this.#rpc, (rpc) => release(rpc, { metadata, endpoint, timeoutMs }));
    };
    const mayRetry = (error: unknown): boolean => {
      if (isTransient(error)) this.#lastError = error;
      return isTransient(error);
    };
    const { ports, closing } = this.#engine;
    const work = retry(ports, closing, attempt, mayRetry).finally(() => {
      this.#running.delete(release);
      this.#lastError = undefined;
      this.#waitingSince = undefined;
    });
    work.catch(ignore);
    this.#held.delete(release);
    this.#running.set(release, work);
    return work;
  }

  /** Waits for a release as long as the caller allows. The release continues if the wait fails. */
  wait(what: string, work: Promise<void>, options: CallOptions | undefined): Promise<void> {
    const limits = { signal: options?.signal, timeoutMs: options?.timeoutMs ?? this.#engine.timeoutMs };
    return Deadline.run(this.#engine, what, limits, (deadline) => {
      deadline.lastError = this.#lastError;
      return this.#engine.busy(what, deadline.race(work));
    });
  }

  /**
   * Gives a release a moment to finish. While no release finishes, these waits share one limit, so that a program ends soon
   * however much it holds. Never rejects.
   */
  async waitBriefly(work: Promise<void>, limitMs = CLEANUP_GRACE_MS): Promise<void> {
    const { clock } = this.#engine.ports;
    const now = clock.now();
    if (this.#running.size > 0) this.#waitingSince ??= now;
    const leftMs = Math.min(limitMs, (this.#waitingSince ?? now) + DISPOSAL_MS - now);
    const done = new AbortController();
    work.catch(ignore).then(() => done.abort());
    await this.#engine.busy('a release', sleep(clock, Math.max(0, leftMs), done.signal));
  }

  /** The wait of `await using`. The release continues afterwards. */
  dispose(work: Promise<void>): Promise<void> {
    return this.waitBriefly(work, Math.min(DISPOSAL_MS, this.#engine.timeoutMs));
  }

  /**
   * Closes the engine, so that every holder's signal fires first, and then releases what was held over the connections of a
   * second engine. Never rejects: whatever cannot be released expires with its lease.
   */
  async shutDown(openEngine: () => Engine): Promise<void> {
    const releases = [...this.#held, ...this.#running.keys()];
    this.#engine.close();
    if (releases.length > 0) await this.#releaseAll(releases, openEngine());
    this.#fallback.close();
  }

  async #releaseAll(releases: readonly Release[], engine: Engine): Promise<void> {
    const rpc = new Rpcs(engine);
    const timer = engine.ports.clock.setTimer(SHUTDOWN_MS, () => engine.close());
    const attempt = (release: Release) => this.#fallback.release(rpc, (each) => release(each, {}));
    const all = releases.map((release) => retry(engine.ports, engine.closing, () => attempt(release)));
    const work = unlessAborted(Promise.allSettled(all), engine.closing);
    await engine.busy('the client to close', work).catch(ignore);
    timer.cancel();
    engine.close();
  }
}
