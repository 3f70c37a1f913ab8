/**
 * Flushes of many connections in one deferred call: all requests of one poll of the event loop are handled
 * before the first response is written, so each connection's responses are sent in one write. One queue is
 * meant to serve all connections of a server.
 */
import type { Clock } from '../../../base/platform/index.ts';

export interface Flushable {
  flush(): void;
}

export class FlushQueue {
  readonly #clock: Clock;
  #waiting: Flushable[] = [];
  readonly #run = (): void => {
    const due = this.#waiting;
    this.#waiting = [];
    for (let i = 0; i < due.length; i++) due[i]!.flush();
  };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(item: Flushable): void {
    if (this.#waiting.push(item) > 1) return;
    if (this.#clock.deferOutput === undefined) this.#clock.defer(this.#run);
    else this.#clock.deferOutput(this.#run);
  }
}
