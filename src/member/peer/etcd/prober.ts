/** Periodically measures a peer's response time. */

import { type OutgoingRequest, setAlignedTimer, type Timer } from '../../../base/platform/index.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { PROBE_HEADER, requestHeaders } from './admission.ts';
import { BUSY_LINK_BYTES, PROBE_BYTES } from './detour/limits.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { PROBE_MS } from './limits.ts';
import { isFailure } from './requests.ts';

export const PROBE_PATH = '/raft/probing';
export const PROBE_BODY = new Uint8Array(PROBE_BYTES);

/** Returns a probe with large packets, for a peer that takes detours. */
export function probeRequest(
  env: EtcdPeerEnvironment,
  peer: bigint,
  server: string,
  purpose: 'routine' | 'search',
): OutgoingRequest {
  const headers = { ...requestHeaders(env), 'X-Raft-To': peer.toString(16), [PROBE_HEADER]: purpose };
  const sharesConnection = purpose === 'routine';
  return { method: 'POST', server, path: PROBE_PATH, headers, body: PROBE_BODY, sharesConnection };
}

export interface ProbedLink {
  readonly peer: bigint;
  readonly url: string | undefined;
  readonly hasExtensions: boolean | undefined;
  /** Gets the response time of each periodic probe, or undefined if it has failed. */
  onProbed(ms: number | undefined): void;
}

export class Prober {
  readonly #env: EtcdPeerEnvironment;
  readonly #link: ProbedLink;
  #timer: Timer;
  /** What the link had carried at the last periodic probe. */
  #carriedBytes = 0;

  constructor(env: EtcdPeerEnvironment, link: ProbedLink) {
    this.#env = env;
    this.#link = link;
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
        const { roundTrips } = counters.of(this.#link.peer);
        const now = clock.now();
        if (hasResponded) roundTrips.noteResponse(now - began, now);
        else roundTrips.noteFailure(now);
        this.#link.onProbed(hasResponded ? now - began : undefined);
      }, this.#wasQuiet() && this.#link.hasExtensions);
    });
  }

  #wasQuiet(): boolean {
    const { sentBytes, receivedBytes } = this.#env.counters.of(this.#link.peer);
    const before = this.#carriedBytes;
    this.#carriedBytes = sentBytes + receivedBytes;
    return this.#carriedBytes - before < BUSY_LINK_BYTES;
  }

  probe(done: (hasResponded: boolean) => void, isLarge = false): void {
    const { peer, url: server } = this.#link;
    if (server === undefined) return done(false);
    const request: OutgoingRequest = isLarge
      ? probeRequest(this.#env, peer, server, 'routine')
      : { method: 'GET', server, path: PROBE_PATH, headers: {}, body: EMPTY_BYTES, sharesConnection: true };
    this.#env.requests.send(request, PROBE_MS, (response) =>
      done(!isFailure(response) && response.status === 200),
    );
  }
}
