/**
 * Reserved connections: a few client connections that are accepted beyond the memory budget, so that an operator can
 * still free memory (decision 16). A connection keeps its place only until another needs it: it then has to leave if it
 * is idle, or has had its turn.
 *
 * A crowd that reconnects at once would take every place that becomes free. So while the operator is needed, new connections wait
 * in a queue, unread and therefore cheaply. At other times they are refused, which makes their clients back off.
 */
import type { Socket } from 'node:net';
import type { Clock } from '../../../base/platform/index.ts';

/** These take 4.6 MB with TLS, and the waiting ones about 3 MB. */
export const RESERVE_PLACES = 64;
export const RESERVE_WAITING_MAX = 1024;

/** Time is counted in ticks, so that a stall of the member does not pass for idle clients. */
const TICK_MS = 50;
/** A connection is idle after a second without a short call. For the crowd that shrinks as the queue grows. */
const IDLE_TICKS_MAX = 20;
const IDLE_TICKS_MIN = 8;
/** A connection that is not idle may stay this many times as long. */
const TURN_FACTOR = 5;
/** The crowd's handshakes in one tick. After a late tick they pause for as long as it was late, up to a limit. */
const CROWD_PER_TICK_MAX = RESERVE_PLACES / IDLE_TICKS_MIN;
const CROWD_PAUSE_MS_MAX = 2000;
/** A call is cut off only after this time, and only if such calls have more than half of the places. */
const CALL_TICKS_MAX = 200;
/** The queue stays open for a minute longer than the operator is needed, for the commands that follow. */
const QUEUE_LINGER_TICKS = 1200;
/** etcdctl gives up after five seconds. */
const WAIT_TICKS_MAX = 100;
const CROWD_ADDRESSES_MAX = 8192;

/** The protocol's view of a connection. */
export interface Occupant {
  /** True while a call that ends by itself is in progress. */
  hasShortCall(): boolean;
  /** Asks the client to begin no further calls. */
  drain?(): void;
}

export interface Applicant {
  readonly socket: Socket;
  /** Moves the connection into the regular budget, if that has capacity now. */
  promote(): boolean;
  /** Is called when a connection that had to wait may be served. */
  serve(): void;
}

interface Entry extends Applicant {
  readonly address: string;
  since: number;
  activeAt: number;
  occupant?: Occupant;
}

export class ConnectionReserve {
  readonly #clock: Clock;
  readonly #onClosed: () => void;
  /** Each is in the order of arrival. */
  readonly #places = new Map<Socket, Entry>();
  readonly #queue = new Map<Socket, Entry>();
  /** The addresses that have lost a place. Tools close their own connections, so these are probably not the operator's. */
  readonly #crowd = new Set<string>();
  #ticks = 0;
  #queueOpenUntil = 0;
  #crowdPauseMs = 0;
  #isTicking = false;

  constructor(clock: Clock, onClosed = (): void => {}) {
    this.#onClosed = onClosed;
    this.#clock = clock;
  }

  apply(applicant: Applicant, needsOperator: boolean): 'admitted' | 'waits' | 'refused' {
    const { socket } = applicant;
    const [address, since] = [socket.remoteAddress ?? '', this.#ticks];
    const entry = { ...applicant, address, since, activeAt: since };
    if (!this.#isTicking) this.#arm();
    if (needsOperator) this.#queueOpenUntil = since + QUEUE_LINGER_TICKS;
    if (this.#queue.size === 0 && this.#makeRoomFor(entry)) {
      this.#places.set(socket, entry);
      return 'admitted';
    }
    if (since >= this.#queueOpenUntil) return 'refused';
    if (this.#queue.size >= RESERVE_WAITING_MAX) {
      const displaced = this.#isCrowd(entry) ? undefined : [...this.#queue.values()].find(this.#isCrowd);
      if (displaced === undefined) return 'refused';
      this.#close(displaced.socket);
    }
    this.#queue.set(socket, entry);
    return 'waits';
  }

  has(socket: Socket): boolean {
    return this.#placeOf(socket) !== undefined;
  }

  attach(socket: Socket, occupant: Occupant): void {
    const entry = this.#placeOf(socket);
    if (entry === undefined) return;
    entry.occupant = occupant;
    entry.activeAt = this.#ticks;
  }

  forget(socket: Socket): void {
    this.#places.delete(socket);
    this.#queue.delete(socket);
  }

  /** `socket` is the accepted one, or the TLS socket on top of it. */
  #placeOf(socket: Socket): Entry | undefined {
    return this.#places.get((socket as { _parent?: Socket | null })._parent ?? socket);
  }

  readonly #isCrowd = ({ address }: Entry): boolean => this.#crowd.has(address);

  #arm(): void {
    this.#isTicking = true;
    const dueAt = this.#clock.now() + TICK_MS;
    this.#clock.setTimer(TICK_MS, () => {
      this.#tick(this.#clock.now() - dueAt);
      if (this.#places.size + this.#queue.size > 0) return this.#arm();
      this.#isTicking = false;
      this.#queueOpenUntil = 0;
      this.#crowd.clear();
    });
  }

  #tick(lateMs: number): void {
    this.#ticks++;
    for (const entry of this.#places.values()) {
      if (entry.promote()) this.#places.delete(entry.socket);
      else this.#noteActivity(entry);
    }
    this.#crowdPauseMs = Math.min(CROWD_PAUSE_MS_MAX, Math.max(0, this.#crowdPauseMs + lateMs - TICK_MS));
    this.#serveWaiting((entry) => !this.#isCrowd(entry), RESERVE_PLACES);
    // A member that is always late must still serve an operator who shares the crowd's address.
    this.#serveWaiting(this.#isCrowd, this.#crowdPauseMs > 0 ? 1 : CROWD_PER_TICK_MAX);
    for (const { since, socket } of this.#queue.values())
      if (this.#ticks - since >= WAIT_TICKS_MAX) this.#close(socket);
  }

  #serveWaiting(isChosen: (entry: Entry) => boolean, count: number): void {
    for (const entry of this.#queue.values()) {
      if (!isChosen(entry)) continue;
      if (count-- === 0 || !this.#makeRoomFor(entry)) return;
      this.#serve(entry);
    }
  }

  #serve(entry: Entry): void {
    this.forget(entry.socket);
    if (entry.socket.destroyed) return;
    entry.since = entry.activeAt = this.#ticks;
    this.#places.set(entry.socket, entry);
    entry.serve();
  }

  /** Returns whether a short call is in progress. */
  #noteActivity(entry: Entry): boolean {
    const hasCall = entry.occupant?.hasShortCall() === true;
    if (hasCall) entry.activeAt = this.#ticks;
    return hasCall;
  }

  #makeRoomFor(newcomer: Entry): boolean {
    if (this.#places.size < RESERVE_PLACES) return true;
    const entry = this.#nextToLeave(newcomer);
    if (entry === undefined) return false;
    if (this.#crowd.size >= CROWD_ADDRESSES_MAX) this.#crowd.clear();
    this.#crowd.add(entry.address);
    this.#close(entry.socket);
    return true;
  }

  #nextToLeave(newcomer: Entry): Entry | undefined {
    const rounds = Math.max(1, this.#queue.size / RESERVE_PLACES);
    const crowdTicks = Math.max(IDLE_TICKS_MIN, IDLE_TICKS_MAX / rounds);
    // A tool that is far away, or pauses between its calls, does not lose its place to the crowd so soon.
    const otherTicks = IDLE_TICKS_MAX * (this.#isCrowd(newcomer) ? TURN_FACTOR : 1);
    const overdue: Entry[] = [];
    for (const entry of this.#places.values()) {
      const idleTicks = this.#isCrowd(entry) ? crowdTicks : otherTicks;
      const stayed = this.#ticks - entry.since;
      if (stayed < idleTicks) continue;
      const hasHadTurn = stayed >= TURN_FACTOR * idleTicks;
      if (!this.#noteActivity(entry) && (hasHadTurn || this.#ticks - entry.activeAt >= idleTicks))
        return entry;
      if (hasHadTurn) entry.occupant?.drain?.();
      if (hasHadTurn && stayed >= CALL_TICKS_MAX) overdue.push(entry);
    }
    return overdue.length > RESERVE_PLACES / 2 ? overdue[0] : undefined;
  }

  #close(socket: Socket): void {
    this.forget(socket);
    socket.destroy();
    this.#onClosed();
  }
}
