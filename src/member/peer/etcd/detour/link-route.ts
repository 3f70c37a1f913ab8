/** The route that a link takes, and what is known about its direct way. `route-keeper.ts` changes it. */
import type { Failure, Random } from '../../../../base/platform/index.ts';

const KEY_BYTES = 16;

export class LinkRoute<Relay> {
  /** The key with which the peer may use this member as a relay. */
  readonly ownKey: string;
  /** The link to the member through which this one's requests reach the peer. */
  relay: Relay | undefined;
  /** True if something other than silence suggests that the route is broken, until a search begins. */
  isSuspected = false;
  #isDistrusted = false;
  #roundTripMs = 0;

  constructor(random: Random) {
    this.ownKey = random.bytes(KEY_BYTES).toHex();
  }

  /** True if the last direct connection failed for a certificate. A detour must not get around that. */
  get isDistrusted(): boolean {
    return this.#isDistrusted;
  }

  /** The recent time of a round trip on the direct link, without outliers. */
  get roundTripMs(): number {
    return this.#roundTripMs;
  }

  /** `failure` is undefined if a direct connection has worked. */
  noteDirectOutcome(failure: Failure | undefined): void {
    this.#isDistrusted = failure?.kind === 'untrusted';
  }

  /** Takes the response time of a periodic probe, or undefined if it has failed. */
  noteProbe(ms: number | undefined): void {
    this.isSuspected = ms === undefined;
    if (ms !== undefined && this.relay === undefined)
      this.#roundTripMs = Math.min(ms, 2 * this.#roundTripMs || ms);
  }
}
