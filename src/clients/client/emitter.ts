/** Events with the method names of Node.js's `EventEmitter`, which pure code cannot import. */
import type { Clock } from '../../base/platform/index.ts';
import { invalidArgument } from './errors.ts';

interface Subscription {
  readonly event: PropertyKey;
  readonly listener: (...values: never) => void;
  readonly isOnce: boolean;
}

export class Emitter<Events extends Record<keyof Events, unknown[]>> {
  readonly #clock: Clock;
  readonly #names: readonly (keyof Events)[];
  readonly #subscriptions = new Set<Subscription>();

  constructor(clock: Clock, names: readonly (keyof Events)[]) {
    this.#clock = clock;
    this.#names = names;
  }

  get hasListeners(): boolean {
    return this.#subscriptions.size > 0;
  }

  add<E extends keyof Events>(event: E, listener: (...values: Events[E]) => void, isOnce = false): void {
    if (!this.#names.includes(event)) {
      throw invalidArgument(`there is no event "${String(event)}"; the events are ${this.#names.join(', ')}`);
    }
    if (typeof listener !== 'function') throw invalidArgument('the listener must be a function');
    this.#subscriptions.add({ event, listener, isOnce });
  }

  remove<E extends keyof Events>(event: E, listener: (...values: Events[E]) => void): void {
    for (const each of this.#subscriptions) {
      if (each.event === event && each.listener === listener) this.#subscriptions.delete(each);
    }
  }

  /** Listeners run later and separately, so that one that throws cannot interrupt the client. */
  emit<E extends keyof Events>(event: E, ...values: Events[E]): void {
    for (const each of this.#subscriptions) {
      if (each.event !== event) continue;
      this.#clock.defer(() => {
        if (!this.#subscriptions.has(each)) return;
        if (each.isOnce) this.#subscriptions.delete(each);
        each.listener(...(values as never));
      });
    }
  }
}
