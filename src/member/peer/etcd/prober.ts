/** Periodically measures a peer's response time. */
import { setAlignedTimer, type Timer } from '../../../base/platform/index.js';
import { EMPTY_BYTES } from '../../../base/stdx/index.js';
import type { EtcdPeerEnvironment } from './environment.js';
import { PROBE_MS } from './limits.js';

export class Prober {
  readonly #env: EtcdPeerEnvironment;
  readonly #peer: bigint;
  readonly #urlOf: () => string | undefined;
  #timer: Timer;

  constructor(peer: bigint, env: EtcdPeerEnvironment, urlOf: () => string | undefined) {
    this.#peer = peer;
    this.#env = env;
    this.#urlOf = urlOf;
    this.#timer = this.#wait();
  }

  stop(): void {
    this.#timer.cancel();
  }

  #wait(): Timer {
    return setAlignedTimer(this.#env.clock, PROBE_MS, () => {
      this.#timer = this.#wait();
      const { clock, counters } = this.#env;
      const began = clock.now();
      this.probe((hasResponded) => {
        const { roundTrips } = counters.of(this.#peer);
        const now = clock.now();
        if (hasResponded) roundTrips.noteResponse(now - began, now);
        else roundTrips.noteFailure(now);
      });
    });
  }

  probe(done: (hasResponded: boolean) => void): void {
    const server = this.#urlOf();
    if (server === undefined) return done(false);
    const request = { method: 'GET', server, path: '/raft/probing', headers: {}, body: EMPTY_BYTES } as const;
    this.#env.requests.send({ ...request, sharesConnection: true }, PROBE_MS, (response) =>
      done(typeof response !== 'string' && response.status === 200),
    );
  }
}
