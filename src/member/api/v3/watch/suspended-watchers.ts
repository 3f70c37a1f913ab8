/**
 * The watchers of one stream whose user has lost the permission. Tools delete a role and create it again, so a watcher waits
 * for a while, and then continues at its first withheld event. The stream's other watchers go on meanwhile.
 */
import type { Clock, Timer } from '../../../../base/platform/index.js';
import type { Refusal } from '../../../../rpc/wire/index.js';
import type { WatchSpec } from '../../../../store/mvcc/index.js';
import { LOG_IN_AGAIN } from '../auth/credentials.js';
import type { StreamWatcher } from './stream-watcher.js';

export const PERMISSION_WAIT_MS = 10_000;
const CHECK_MS = 100;

export interface SuspendingStream {
  refusalFor(spec: WatchSpec): Refusal | undefined;
  resumeWatcher(watcher: StreamWatcher, spec: WatchSpec): void;
  /** Ends the watchers, or the whole stream. */
  deny(watchers: readonly StreamWatcher[], refusal: Refusal): void;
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
    for (const [watcher, { spec, until }] of this.#watchers) {
      const refusal = this.#stream.refusalFor(spec);
      if (refusal === LOG_IN_AGAIN) return this.#stream.deny([watcher], refusal);
      if (refusal === undefined) {
        this.#watchers.delete(watcher);
        this.#stream.resumeWatcher(watcher, spec);
      } else if (now >= until) {
        denied.push(watcher);
        reason = refusal;
      }
    }
    if (reason !== undefined) this.#stream.deny(denied, reason);
    this.#arm();
  }
}
