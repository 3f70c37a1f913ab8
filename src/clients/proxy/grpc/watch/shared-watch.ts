/**
 * One watch at a member for all callers that watch the same. A caller that joins has been given everything before a
 * certain revision, and gets from here what comes after it; so no event is missed or repeated by joining or leaving.
 */
import type { ProxyCounters } from '../proxy-counters.ts';
import type { ClientWatch, SharedPlace } from './client-watch.ts';
import type { WatchMessage } from './watch-message.ts';
import type { SourceWatch, WatchSink, WatchSource } from './watch-source.ts';
import type { WatchSpec } from './watch-spec.ts';

export class SharedWatch implements WatchSink, SharedPlace {
  readonly #source: WatchSource;
  readonly #counters: ProxyCounters;
  /** Up to date on sources of their own, and ready to join. */
  readonly waiting: Set<ClientWatch>;
  /** Called when the member rejects or cancels the watch. */
  readonly #onEnd: () => void;
  readonly #receivers = new Set<ClientWatch>();
  readonly #watch: SourceWatch;
  #isStanding = false;
  /** No event of this revision or a later one has been handed out, and all of them will be. */
  #floor: number;

  constructor(
    source: WatchSource,
    spec: WatchSpec,
    waiting: Set<ClientWatch>,
    counters: ProxyCounters,
    onEnd: () => void,
  ) {
    this.#source = source;
    this.#counters = counters;
    this.waiting = waiting;
    this.#onEnd = onEnd;
    this.#floor = 0;
    for (const { next } of waiting) this.#floor = Math.max(this.#floor, next);
    this.#watch = source.add(spec, this.#floor, this, true);
  }

  get receivers(): ReadonlySet<ClientWatch> {
    return this.#receivers;
  }

  get header(): Uint8Array {
    return this.#source.header;
  }

  /** Admits the waiting watches that already have every event delivered so far. */
  gather(): void {
    if (!this.#isStanding) return;
    for (const watch of this.waiting) {
      if (watch.next < this.#floor) continue;
      this.waiting.delete(watch);
      this.#receivers.add(watch);
      watch.join(this);
      if (this.#receivers.size > 1) this.#counters.watchersCoalesced++;
    }
  }

  leave(watch: ClientWatch): void {
    if (this.#receivers.delete(watch) && this.#receivers.size > 0) this.#counters.watchersCoalesced--;
  }

  close(): void {
    this.#source.remove(this.#watch, false);
  }

  onCreated(message: WatchMessage): void {
    if (message.canceled) {
      this.#onEnd();
      return;
    }
    this.#isStanding = true;
    this.gather();
  }

  onMessages(messages: readonly WatchMessage[]): void {
    this.gather();
    const { next } = this.#watch;
    const events = messages.reduce((sum, message) => sum + message.events.length, 0);
    if (events > 0) this.#floor = next;
    this.#counters.eventsCoalesced += events * Math.max(0, this.#receivers.size - 1);
    for (const watch of [...this.#receivers]) watch.take(messages, next);
  }

  onCanceled(message: WatchMessage): void {
    const receivers = [...this.#receivers];
    this.close();
    this.#onEnd();
    for (const watch of receivers) {
      this.leave(watch);
      watch.onCanceled(message);
    }
  }
}
