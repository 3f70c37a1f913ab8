/**
 * Limits accepted connections across all ports, to leave descriptors for the log, the database and peer connections.
 * Like etcd, we accept clients up to the open file limit minus 150; peers may use some of those 150. Connections above
 * the limit are closed, and may retry. The connections that forward requests to the leader count too. Clients'
 * connections are also limited by the memory, which never keeps a peer out, and beyond that limit they share a few
 * reserved connections.
 */
import type { Socket } from 'node:net';
import { type MemoryPlan, UNLIMITED_PLAN } from '../../../base/memory/index.ts';
import { type LogSink, Refusals } from '../../../base/platform/index.ts';
import type { ServerCall } from '../../../rpc/transport/index.ts';
import { systemClock } from '../clock.ts';
import { ClientInput } from './client-input.ts';
import { ConnectionReserve } from './connection-reserve.ts';
import { HeldMemory } from './held-memory.ts';
import { closeIdle } from './idle-connections.ts';

/** Descriptors that connections from each side leave free. */
const KEPT_FREE = { client: 150, peer: 90 } as const;
/** If the open file limit is very low, connections still get this share of it. */
const SHARE_MIN = 0.25;
/** Forwarding goes on when clients are at their limit, but leaves half of the peers' extra descriptors to Raft. */
const KEPT_FREE_BY_FORWARDING = 120;
/** Forwarding gets at most this share of the clients' descriptors, here and probably at the leader. */
const FORWARDING_SHARE = 0.4;
const NOTE_INTERVAL_MS = 60_000;

/** What an idle connection adds to the RSS without TLS and with it. The first is also taken for its part of the heap. */
export const PLAIN_BYTES = 19_000;
export const SECURE_BYTES = 72_000;
/** So many connections to the metrics ports are not counted, so that probes pass when clients have used up the memory. */
const PROBES_MAX = 32;

export type ConnectionSide = keyof typeof KEPT_FREE;

type Limit = 'limit of open files' | 'memory';

export interface ConnectionKind {
  readonly isSecure?: boolean;
  readonly isProbe?: boolean | undefined;
}

export class OpenConnections {
  readonly plan: () => MemoryPlan;
  /** The server counts its refused requests here too. */
  readonly refusals: Refusals;
  /** A member replaces this, because its data and its watchers share the available memory. */
  hasRoom = (bytes: number, heapBytes: number): boolean => {
    const { dataBytes, burstBytes, leaseBytes, heapBurstBytes } = this.plan();
    return (
      this.bytes + bytes <= dataBytes + burstBytes &&
      this.heapBytes + heapBytes <= leaseBytes + heapBurstBytes
    );
  };
  /** A member replaces this too. It is true while only an operator can free memory. */
  needsOperator = (): boolean => false;
  /** A member replaces this. */
  hasLogin = (_call: ServerCall): boolean => false;
  readonly reserve = new ConnectionReserve(systemClock, () =>
    this.#noteClosed(
      'closed a connection in the reserve',
      'all reserved connections are in use, and another client needs one',
    ),
  );
  /** The clients' connections with their sizes, oldest first. */
  readonly #counted = new Map<Socket, number>();
  #idleBytes = 0;
  readonly #held: HeldMemory = new HeldMemory({
    plan: () => this.plan(),
    hasRoom: (bytes) => this.hasRoom(bytes, bytes),
    onShort: () => this.shed(0),
  });
  #probes = 0;
  readonly #descriptorsMax: number;
  readonly #log: LogSink;
  #open = 0;
  #forwarding = 0;
  #reserveNotedAt = Number.NEGATIVE_INFINITY;

  /** `descriptorsMax`: the process's limit of open files; 0 if it is not known. */
  constructor(descriptorsMax: number, log: LogSink, plan = (): MemoryPlan => UNLIMITED_PLAN) {
    this.plan = plan;
    this.refusals = new Refusals(systemClock, log);
    this.#descriptorsMax = descriptorsMax === 0 ? Number.POSITIVE_INFINITY : descriptorsMax;
    this.#log = log;
  }

  /** The memory of the clients' connections. */
  get bytes(): number {
    return this.#idleBytes + this.#held.borrowedBytes;
  }

  /** See {@link HeldMemory.spareBytes}. */
  readonly spareBytes = (): number => this.#held.spareBytes;

  /** The part of {@link bytes} that is in the heap. */
  get heapBytes(): number {
    return this.#counted.size * PLAIN_BYTES + this.#held.borrowedBytes;
  }

  /**
   * Counts a connection until it is closed, or closes it at once. Returns whether it may be served now. With
   * `serveLater`, it may be left open to wait for a reserved connection.
   */
  admit(socket: Socket, side: ConnectionSide, kind: ConnectionKind = {}, serveLater?: () => void): boolean {
    if (this.#open >= this.#maxFor(side) && !closeIdle())
      return this.#refuse(socket, side, 'limit of open files');
    const isFreeProbe = kind.isProbe === true && this.#probes < PROBES_MAX;
    let waits = false;
    if (isFreeProbe) this.#probes++;
    else if (side === 'client' && !this.#count(socket, kind)) {
      const promote = (): boolean => this.#count(socket, kind);
      const outcome =
        serveLater && this.reserve.apply({ socket, promote, serve: serveLater }, this.needsOperator());
      if (outcome === undefined || outcome === 'refused') return this.#refuse(socket, side, 'memory');
      waits = outcome === 'waits';
      this.#noteReserve();
    }
    this.#open++;
    socket.once('close', () => {
      this.#open--;
      this.reserve.forget(socket);
      if (isFreeProbe) this.#probes--;
      else this.#uncount(socket);
    });
    return !waits;
  }

  /** Counts what an admitted client makes its connection hold. With TLS, `socket` is the one that has the plain text. */
  meter(socket: Socket): ClientInput {
    return new ClientInput(socket, this.#held);
  }

  readonly closeIdle = closeIdle;

  /**
   * The one place that closes connections for their memory, and the last resort. It closes those that hold most until the rest
   * fits, and then the newest until `bytes` have been freed for the data.
   */
  shed(bytes: number): void {
    const wantedBytes = this.bytes - bytes;
    for (const holder of this.#held.excess()) {
      holder.evict();
      this.#noteClosed(
        'closed the client connections that held most memory',
        'the headers, open calls, pending input and unread responses of the connections do not fit into memory',
      );
    }
    if (bytes === 0) return;
    for (const socket of [...this.#counted.keys()].reverse()) {
      if (this.bytes <= wantedBytes) return;
      this.#uncount(socket);
      socket.destroy();
      this.#noteClosed('closed the newest client connections', 'the data needs their memory');
    }
  }

  /** Counts an outgoing connection for forwarded requests until {@link releaseForwardingSlot}. Returns false if none can be spared. */
  takeForwardingSlot(): boolean {
    if (this.#open >= this.#descriptorsMax - KEPT_FREE_BY_FORWARDING && !closeIdle()) return false;
    if (this.#forwarding >= this.#maxFor('client') * FORWARDING_SHARE) return false;
    this.#forwarding++;
    this.#open++;
    return true;
  }

  releaseForwardingSlot(): void {
    this.#forwarding--;
    this.#open--;
  }

  #maxFor(side: ConnectionSide): number {
    return Math.max(this.#descriptorsMax - KEPT_FREE[side], this.#descriptorsMax * SHARE_MIN);
  }

  #count(socket: Socket, { isSecure }: ConnectionKind): boolean {
    const bytes = isSecure === true ? SECURE_BYTES : PLAIN_BYTES;
    if (!this.hasRoom(bytes, PLAIN_BYTES) && !closeIdle()) return false;
    this.#counted.set(socket, bytes);
    this.#idleBytes += bytes;
    return true;
  }

  #uncount(socket: Socket): void {
    this.#idleBytes -= this.#counted.get(socket) ?? 0;
    this.#counted.delete(socket);
  }

  #refuse(socket: Socket, side: ConnectionSide, limit: Limit): false {
    socket.destroy();
    const reason = limit === 'memory' ? 'connection-memory' : 'descriptors';
    this.refusals.note(reason, `rejected connection on ${side} endpoint`, this.#fields(limit));
    return false;
  }

  #noteClosed(message: string, error: string): void {
    this.refusals.note('connection-memory', message, { ...this.#fields('memory'), error });
  }

  #noteReserve(): void {
    const now = performance.now();
    if (now - this.#reserveNotedAt < NOTE_INTERVAL_MS) return;
    this.#reserveNotedAt = now;
    this.#log.log('warn', 'a client connection uses the reserve for short calls', {
      ...this.#fields('memory'),
      detail:
        'the client got one of a few reserved connections, on which watches, locks and other calls that wait are refused',
      remedy: 'give the member more memory, or reduce the number of connections or the size of the data',
    });
  }

  #fields(limit: Limit): Record<string, unknown> {
    return {
      error: `too many open connections for the ${limit}`,
      'open-connections': this.#open,
      ...(limit !== 'memory' && { 'open-files-limit': this.#descriptorsMax }),
    };
  }
}
