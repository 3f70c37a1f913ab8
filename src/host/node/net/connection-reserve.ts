/**
 * A few client connections beyond the memory budget, so that an operator can still free memory (decision 16). A connection keeps
 * its place only until another needs it: it then has to leave if it is idle, or has had its turn.
 *
 * A crowd that reconnects at once would take every place that becomes free. So while the operator is needed, new connections wait
 * in a queue, unread and therefore cheaply. At other times they are refused, which makes their clients back off.
 */
import type { Socket } from 'node:net';
import type { Clock, Timer } from '../../../base/platform/index.js';

/** These take 4.6 MB with TLS, and the waiting ones about 3 MB. */
export const RESERVE_PLACES = 64;
export const RESERVE_WAITING_MAX = 1024;

/** Time is counted in ticks, so that a stall of the member does not pass for idle clients. */
const TICK_MS = 50;
/** A connection is idle after a second. That shrinks as the queue grows, to a minimum that limits the rate of handshakes. */
const IDLE_TICKS_MAX = 20;
const IDLE_TICKS_MIN = 4;
/** A connection that is not idle may stay this many times as long. */
const TURN_FACTOR = 5;
/** A call is cut off only after this time, and only if such calls have all places. */
const CALL_TICKS_MAX = 200;
/** etcdctl gives up after five seconds. */
const WAIT_TICKS_MAX = 100;
/** The addresses that are remembered to have lost a place. */
const EVICTED_MAX = 8192;

/** The protocol's view of a connection. */
export interface Occupant {
  /** True while a call that ends by itself is in progress. */
  hasShortCall(): boolean;
  /** Asks the client to begin no further calls. */
  drain?(): void;
}

export interface Applicant {
  readonly socket: Socket;
  /** Moves the connection into the regular budget, if that has room now. */
  promote(): boolean;
  /** Is called when a connection that had to wait may be served. */
  serve(): void;
}

interface Entry extends Applicant {
  readonly address: string;
  since: number;
  activeAt: number;
  bytesRead: number;
  occupant?: Occupant;
}

export class ConnectionReserve {
  readonly #clock: Clock;
  /** Each is in the order of arrival. */
  readonly #places = new Map<Socket, Entry>();
  /** Tools close their own connections, so an address that has lost a place is probably not the operator's, and waits longer. */
  readonly #queues = { first: new Map<Socket, Entry>(), second: new Map<Socket, Entry>() };
  readonly #evicted = new Set<string>();
  #ticks = 0;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  apply(applicant: Applicant, mayWait: boolean): 'admitted' | 'waits' | 'refused' {
    const { socket } = applicant;
    const [address, since] = [socket.remoteAddress ?? '', this.#ticks];
    const entry = { ...applicant, address, since, activeAt: since, bytesRead: 0 };
    this.#timer ??= this.#clock.setTimer(TICK_MS, this.#tick);
    if (this.#waitingCount === 0 && this.#makeRoom()) {
      this.#places.set(socket, entry);
      return 'admitted';
    }
    if (!mayWait) return 'refused';
    const { first, second } = this.#queues;
    const queue = this.#evicted.has(address) ? second : first;
    if (this.#waitingCount >= RESERVE_WAITING_MAX) {
      const [displaced] = second.keys();
      if (queue === second || displaced === undefined) return 'refused';
      this.#close(displaced);
    }
    queue.set(socket, entry);
    return 'waits';
  }

  /** `socket` is the accepted one, or the TLS socket on top of it. */
  attach(socket: Socket, occupant: Occupant): void {
    const entry = this.#places.get((socket as { _parent?: Socket | null })._parent ?? socket);
    if (entry !== undefined) entry.occupant = occupant;
  }

  forget(socket: Socket): void {
    this.#places.delete(socket);
    this.#queues.first.delete(socket);
    this.#queues.second.delete(socket);
  }

  get #waitingCount(): number {
    return this.#queues.first.size + this.#queues.second.size;
  }

  readonly #tick = (): void => {
    this.#ticks++;
    for (const entry of this.#places.values()) {
      if (entry.promote()) this.#places.delete(entry.socket);
      else this.#noteActivity(entry);
    }
    let hasRoom = true;
    for (const entry of [...this.#queues.first.values(), ...this.#queues.second.values()]) {
      hasRoom &&= this.#makeRoom();
      if (hasRoom) this.#serve(entry);
      else if (this.#ticks - entry.since >= WAIT_TICKS_MAX) this.#close(entry.socket);
    }
    this.#timer = this.#places.size > 0 ? this.#clock.setTimer(TICK_MS, this.#tick) : undefined;
    if (this.#timer === undefined) this.#evicted.clear();
  };

  #serve(entry: Entry): void {
    this.forget(entry.socket);
    if (entry.socket.destroyed) return;
    entry.since = entry.activeAt = this.#ticks;
    this.#places.set(entry.socket, entry);
    entry.serve();
  }

  /** Returns whether a short call is in progress. */
  #noteActivity(entry: Entry): boolean {
    const { bytesRead } = entry.socket;
    const hasCall = entry.occupant?.hasShortCall() === true;
    if (hasCall || bytesRead !== entry.bytesRead) entry.activeAt = this.#ticks;
    entry.bytesRead = bytesRead;
    return hasCall;
  }

  #makeRoom(): boolean {
    if (this.#places.size < RESERVE_PLACES) return true;
    const entry = this.#nextToLeave();
    if (entry === undefined) return false;
    if (this.#evicted.size >= EVICTED_MAX) this.#evicted.clear();
    this.#evicted.add(entry.address);
    this.#close(entry.socket);
    return true;
  }

  #nextToLeave(): Entry | undefined {
    const rounds = Math.max(1, this.#waitingCount / RESERVE_PLACES);
    const idleTicks = Math.max(IDLE_TICKS_MIN, IDLE_TICKS_MAX / rounds);
    let newest: Entry | undefined;
    for (const entry of this.#places.values()) {
      newest = entry;
      const stayed = this.#ticks - entry.since;
      if (stayed < idleTicks) break;
      const hasHadTurn = stayed >= TURN_FACTOR * idleTicks;
      if (!this.#noteActivity(entry) && (hasHadTurn || this.#ticks - entry.activeAt >= idleTicks))
        return entry;
      if (hasHadTurn) entry.occupant?.drain?.();
    }
    return this.#ticks - newest!.since >= CALL_TICKS_MAX ? newest : undefined;
  }

  #close(socket: Socket): void {
    this.forget(socket);
    socket.destroy();
  }
}
