/**
 * The watchers of one stream whose user has lost the permission. Tools delete a role and create it again, so a watcher waits
 * for a while, and then continues at its first withheld event. The stream's other watchers go on meanwhile.
 */
import type { Clock, Timer } from '../../../../base/platform/index.ts';
import type { Refusal } from '../../../../rpc/wire/index.ts';
import type { WatchSpec } from '../../../../store/mvcc/index.ts';
import { LOG_IN_AGAIN } from '../auth/credentials.ts';
import type { StreamWatcher } from './stream-watcher.ts';

export const PERMISSION_WAIT_MS = 10_000;
const CHECK_MS = 100;

export interface SuspendingStream {
  refusalFor(spec: WatchSpec): Refusal | undefined;
  resumeWatcher(watcher: StreamWatcher, spec: WatchSpec): void;
  /** False while the user may not read the keys of one of the stream's watchers. */
  isEachPermitted(): boolean;
  deny(watchers: readonly StreamWatcher[], refusal: Refusal): void;
  /** Ends the stream with an error after which its client resumes the watchers on another one. */
  restart(refusal: Refusal): void;
}

export class SuspendedWatchers {
  readonly #stream: SuspendingStream;
  readonly #clock: Clock;
  /** Each spec starts at the first withheld event. */
  readonly #watchers = new Map<StreamWatcher, { readonly spec: WatchSpec; readonly until: number }>();
  #timer: Timer | undefined;

  constructor(stream: SuspendingStream, clock: Clock) {
    this.#stream = stream;
    this.#clock = clock;
  }

  get count(): number {
    return this.#watchers.size;
  }

  /** Undefined unless the watcher is suspended. */
  specOf(watcher: StreamWatcher): WatchSpec | undefined {
    return this.#watchers.get(watcher)?.spec;
  }

  add(watcher: StreamWatcher, spec: WatchSpec): void {
    this.#watchers.set(watcher, { spec, until: this.#clock.now() + PERMISSION_WAIT_MS });
    this.#arm();
  }

  remove(watcher: StreamWatcher): void {
    this.#watchers.delete(watcher);
  }

  clear(): void {
    this.#watchers.clear();
    this.#timer?.cancel();
  }

  #arm(): void {
    if (this.#watchers.size > 0) this.#timer ??= this.#clock.setTimer(CHECK_MS, () => this.#check());
  }

  #check(): void {
    this.#timer = undefined;
    const now = this.#clock.now();
    const denied: StreamWatcher[] = [];
    let reason: Refusal | undefined;
    let loginDueAt = Number.POSITIVE_INFINITY;
    for (const [watcher, { spec, until }] of this.#watchers) {
      const refusal = this.#stream.refusalFor(spec);
      if (refusal === undefined) {
        this.#watchers.delete(watcher);
        this.#stream.resumeWatcher(watcher, spec);
      } else if (refusal === LOG_IN_AGAIN) loginDueAt = Math.min(loginDueAt, until);
      else if (now >= until) {
        denied.push(watcher);
        reason = refusal;
      }
    }
    if (reason !== undefined) this.#stream.deny(denied, reason);
    // A user who is created again gets one role after the other, and a client gives up a watcher that is refused.
    else if (now >= loginDueAt || (Number.isFinite(loginDueAt) && this.#stream.isEachPermitted()))
      this.#stream.restart(LOG_IN_AGAIN);
    this.#arm();
  }
}
