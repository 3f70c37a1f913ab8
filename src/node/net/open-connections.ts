/**
 * Limits accepted connections across all ports, to leave descriptors for the log, the database and peer
 * connections. Like etcd, we accept clients up to the open file limit minus 150; peers may use some of those
 * 150. Connections above the limit are closed, and may retry.
 */
import type { Socket } from 'node:net';
import type { LogSink } from '../../platform/index.js';

/** Descriptors that connections from each side leave free. */
const KEPT_FREE = { client: 150, peer: 90 } as const;
/** If the open file limit is very low, connections still get this share of it. */
const SHARE_MIN = 0.25;
const NOTE_INTERVAL_MS = 60_000;

export type ConnectionSide = keyof typeof KEPT_FREE;

export class OpenConnections {
  readonly #descriptorsMax: number;
  readonly #log: LogSink;
  #open = 0;
  #notedAt = Number.NEGATIVE_INFINITY;

  /** `descriptorsMax`: the process's limit of open files; 0 if it is not known. */
  constructor(descriptorsMax: number, log: LogSink) {
    this.#descriptorsMax = descriptorsMax === 0 ? Number.POSITIVE_INFINITY : descriptorsMax;
    this.#log = log;
  }

  /** Counts a connection until it is closed, or closes it at once. Returns whether it may stay. */
  admit(socket: Socket, side: ConnectionSide): boolean {
    const max = Math.max(this.#descriptorsMax - KEPT_FREE[side], this.#descriptorsMax * SHARE_MIN);
    if (this.#open >= max) {
      socket.destroy();
      this.#noteRefused(side);
      return false;
    }
    this.#open++;
    socket.once('close', () => this.#open--);
    return true;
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
