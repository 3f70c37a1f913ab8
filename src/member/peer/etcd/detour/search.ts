/**
 * Probes all routes to a suspected peer at once, and decides whether its link is at fault. A peer that gets such a probe writes
 * to its streams, so streams that stay silent are broken, while a peer that was only slow or paused is heard again.
 */
import type { Timer } from '../../../../base/platform/index.ts';
import type { EtcdPeerEnvironment } from '../environment.ts';
import type { EtcdLink } from '../etcd-link.ts';
import { probeRequest } from '../prober.ts';
import { isFailure, Requests } from '../requests.ts';
import { PATIENCE_FACTOR } from './limits.ts';
import { through } from './routes.ts';

/** A way to reach a peer. Without a relay, it is the direct link to `url`. */
export interface Route {
  readonly url: string;
  readonly relay: EtcdLink | undefined;
}

export function isSameRoute(a: Route, b: Route): boolean {
  return a.relay === b.relay && (a.relay !== undefined || a.url === b.url);
}

/** Probes a route on a new connection. `env.http` must not follow detours. Returns a function that gives up without a result. */
export function probeRoute(
  env: EtcdPeerEnvironment,
  link: EtcdLink,
  { url, relay }: Route,
  timeoutMs: number,
  done: (hasResponded: boolean) => void,
): () => void {
  const http = relay === undefined ? env.http : through(relay, link.peer, env);
  const requests = new Requests({ http, clock: env.clock }, { isStrict: true });
  requests.send(probeRequest(env, link.peer, url, 'search'), timeoutMs, (response) => {
    if (relay === undefined) link.route.noteDirectOutcome(isFailure(response) ? response : undefined);
    done(!isFailure(response) && response.status === 200);
  });
  return () => requests.stop();
}

export interface SearchParts {
  readonly env: EtcdPeerEnvironment;
  readonly link: EtcdLink;
  readonly current: Route;
  /** After the first response, the others and the streams get this long to follow. */
  readonly graceMs: number;
  /** True if a stream is overdue again. */
  isOverdue(): boolean;
  /** Gets `sound` if the current route works, or else the routes that have responded, the quickest first. */
  done(result: 'sound' | readonly Route[]): void;
}

export class Search {
  readonly #parts: SearchParts;
  readonly #began: number;
  readonly #responded: Route[] = [];
  readonly #probes: (() => void)[];
  readonly #hasRelays: boolean;
  #failures = 0;
  #timer: Timer;

  constructor(routes: readonly Route[], parts: SearchParts) {
    const { env, link } = parts;
    this.#parts = parts;
    this.#hasRelays = routes.some(({ relay }) => relay !== undefined);
    this.#began = env.clock.now();
    this.#timer = env.clock.setTimer(env.electionMs, () => this.#finish([]));
    // The search ends its probes itself, so that none times out just before another responds.
    this.#probes = routes.map((route) =>
      probeRoute(env, link, route, 4 * env.electionMs, (hasResponded) => this.#note(route, hasResponded)),
    );
  }

  stop(): void {
    this.#timer.cancel();
    for (const giveUp of this.#probes) giveUp();
  }

  #note(route: Route, hasResponded: boolean): void {
    const { clock, electionMs } = this.#parts.env;
    if (!hasResponded) {
      if (++this.#failures === this.#probes.length) this.#finish([]);
      return;
    }
    if (this.#responded.push(route) === 1) {
      this.#timer.cancel();
      // A busy peer is slow on every route, so the first response shows how long the others deserve.
      const now = clock.now();
      this.#decideSoon(now + Math.min(PATIENCE_FACTOR * (now - this.#began), electionMs));
    }
    if (this.#followsPeer) this.#finish(this.#responded);
  }

  /** True if the peer has found the direct link broken, and another route responds. A lossy link may still look sound from here. */
  get #followsPeer(): boolean {
    const { link, current } = this.#parts;
    const hasPeerLeft = current.relay === undefined && link.announced?.relay !== undefined;
    return hasPeerLeft && this.#responded.some((route) => !isSameRoute(route, current));
  }

  #decideSoon(deadline: number): void {
    this.#timer = this.#parts.env.clock.setTimer(this.#parts.graceMs, () => this.#decide(deadline));
  }

  #decide(deadline: number): void {
    const { env, link, current, isOverdue } = this.#parts;
    if (this.#followsPeer) return this.#finish(this.#responded);
    if (!link.isHeardSince(this.#began)) return this.#giveUpRoute(deadline);
    // A starved peer may be silent again by now, but it has shown that the route works.
    if (this.#responded.some((route) => isSameRoute(route, current))) return this.#finish('sound');
    if (isOverdue()) return this.#finish(this.#responded);
    if ((link.connectedSince ?? 0) > this.#began) return this.#finish('sound');
    // The streams work, so the probe may only be waiting for a busy peer.
    if (env.clock.now() < deadline) this.#decideSoon(deadline);
    else this.#finish(this.#responded);
  }

  /** A relay needs more time than the direct link, and may be the better choice. */
  #giveUpRoute(deadline: number): void {
    const isPending = this.#responded.length + this.#failures < this.#probes.length;
    const lacksRelay = this.#hasRelays && this.#responded.every(({ relay }) => relay === undefined);
    if (lacksRelay && isPending && this.#parts.env.clock.now() < deadline) this.#decideSoon(deadline);
    else this.#finish(this.#responded);
  }

  #finish(result: 'sound' | readonly Route[]): void {
    this.stop();
    this.#parts.done(result);
  }
}
