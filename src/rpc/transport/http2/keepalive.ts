/**
 * Detects a dead peer: after `intervalMs` without a byte from it a PING is sent, and if nothing comes within
 * `timeoutMs` either, the connection is closed. Any received byte counts as activity. At most one timer is
 * pending.
 */
import type { Clock, Timer } from '../../../base/platform/index.ts';

export interface KeepaliveOptions {
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Sends no pings while no call is open, because etcd closes idle connections that ping. */
  readonly restsWhenIdle?: boolean;
  /** Keeps the connection if a ping gets no response. The pings then only keep proxies from closing it as idle. */
  readonly toleratesSilence?: boolean;
}

export interface KeepaliveTarget {
  readonly isIdle?: boolean;
  sendPing(): void;
  /** The peer did not answer. */
  onSilence(): void;
}

export class Keepalive {
  /** Set by the connection with every chunk it gets. */
  heard = false;
  readonly #clock: Clock;
  readonly #options: KeepaliveOptions;
  readonly #target: KeepaliveTarget;
  #timer: Timer | undefined;
  #hasPinged = false;

  constructor(clock: Clock, options: KeepaliveOptions, target: KeepaliveTarget) {
    this.#clock = clock;
    this.#options = options;
    this.#target = target;
    this.#wait();
  }

  /** True if the peer has sent nothing since the last ping. */
  get isWaiting(): boolean {
    return this.#hasPinged && !this.heard;
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #wait(): void {
    this.heard = false;
    this.#hasPinged = false;
    this.#timer = this.#clock.setTimer(this.#options.intervalMs, () => {
      const rests = this.#options.restsWhenIdle === true && this.#target.isIdle;
      if (this.heard || rests) this.#wait();
      else this.#probe();
    });
  }

  #probe(): void {
    this.#timer = this.#clock.setTimer(this.#options.timeoutMs, () => {
      if (this.heard || this.#options.toleratesSilence === true) this.#wait();
      else this.#target.onSilence();
    });
    this.#hasPinged = true;
    this.#target.sendPing();
  }
}
