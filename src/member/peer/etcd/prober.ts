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
      this.probe(() => {});
    });
  }

  probe(done: (hasResponded: boolean) => void): void {
    const server = this.#urlOf();
    if (server === undefined) return done(false);
    const { clock, counters, requests } = this.#env;
    const began = clock.now();
    const request = { method: 'GET', server, path: '/raft/probing', headers: {}, body: EMPTY_BYTES } as const;
    requests.send({ ...request, sharesConnection: true }, PROBE_MS, (response) => {
      if (typeof response === 'string' || response.status !== 200) return done(false);
      counters.of(this.#peer).roundTripSeconds.observe((clock.now() - began) / 1000);
      done(true);
    });
  }
}
