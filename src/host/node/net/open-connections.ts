/**
 * Limits accepted connections across all ports, to leave descriptors for the log, the database and peer
 * connections. Like etcd, we accept clients up to the open file limit minus 150; peers may use some of those
 * 150. Connections above the limit are closed, and may retry. The connections that forward requests to the leader
 * count too.
 */
import type { Socket } from 'node:net';
import type { LogSink } from '../../../base/platform/index.js';

/** Descriptors that connections from each side leave free. */
const KEPT_FREE = { client: 150, peer: 90 } as const;
/** If the open file limit is very low, connections still get this share of it. */
const SHARE_MIN = 0.25;
/** Forwarding goes on when clients are at their limit, but leaves half of the peers' extra descriptors to Raft. */
const KEPT_FREE_BY_FORWARDING = 120;
/** Forwarding gets at most this share of the clients' descriptors, here and probably at the leader. */
const FORWARDING_SHARE = 0.4;
const NOTE_INTERVAL_MS = 60_000;

export type ConnectionSide = keyof typeof KEPT_FREE;

export class OpenConnections {
  readonly #descriptorsMax: number;
  readonly #log: LogSink;
  #open = 0;
  #reserved = 0;
  #notedAt = Number.NEGATIVE_INFINITY;

  /** `descriptorsMax`: the process's limit of open files; 0 if it is not known. */
  constructor(descriptorsMax: number, log: LogSink) {
    this.#descriptorsMax = descriptorsMax === 0 ? Number.POSITIVE_INFINITY : descriptorsMax;
    this.#log = log;
  }

  /** Counts a connection until it is closed, or closes it at once. Returns whether it may stay. */
  admit(socket: Socket, side: ConnectionSide): boolean {
    if (this.#open >= this.#maxFor(side)) {
      socket.destroy();
      this.#noteRefused(side);
      return false;
    }
    this.#open++;
    socket.once('close', () => this.#open--);
    return true;
  }

  /** Counts an outgoing connection for forwarded requests until {@link release}. Returns false if none can be spared. */
  reserve(): boolean {
    if (this.#open >= this.#descriptorsMax - KEPT_FREE_BY_FORWARDING) return false;
    if (this.#reserved >= this.#maxFor('client') * FORWARDING_SHARE) return false;
    this.#reserved++;
    this.#open++;
    return true;
  }

  release(): void {
    this.#reserved--;
    this.#open--;
  }

  #maxFor(side: ConnectionSide): number {
    return Math.max(this.#descriptorsMax - KEPT_FREE[side], this.#descriptorsMax * SHARE_MIN);
  }

  #noteRefused(side: ConnectionSide): void {
    const now = performance.now();
    if (now - this.#notedAt < NOTE_INTERVAL_MS) return;
    this.#notedAt = now;
    this.#log.log('warn', `rejected connection on ${side} endpoint`, {
      error: 'too many open connections for the limit of open files',
      'open-connections': this.#open,
      'open-files-limit': this.#descriptorsMax,
    });
  }
}
