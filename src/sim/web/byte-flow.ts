/**
 * One direction of a connection. Bytes arrive in order and once, as TCP sees to: what a fault holds up is sent again
 * until it gets through, with all that came behind it.
 */
import type { SimNetwork } from '../network/sim-network.js';
import type { ConnectionEnd } from './connection-end.js';

/** Bytes that the sender's system takes without an answer. */
const SYSTEM_BYTES = 65_536;
/** Beyond that a sender is told to wait when so many more are buffered. */
const BUFFERED_BYTES_MAX = 16_384;
const RETRY_MS_MIN = 200;
const RETRY_MS_MAX = 2000;

interface Parcel {
  readonly bytes: number;
  arrivesAt: number;
  readonly arrive: () => void;
}

export interface FlowOwner {
  readonly network: SimNetwork;
  /** True if the way is open for what `to` shall get. */
  isPassable(from: ConnectionEnd, to: ConnectionEnd): boolean;
  /** Something has reached the machine of an end that is closed, or never was open. */
  onUnexpected(from: ConnectionEnd): void;
}

export class ByteFlow {
  /** Called when there is room again after {@link hasRoom} was false. */
  onDrain: (() => void) | undefined;
  readonly #owner: FlowOwner;
  readonly #from: ConnectionEnd;
  readonly #to: ConnectionEnd;
  readonly #parcels: Parcel[] = [];
  #unreadBytes = 0;
  #retryMs = RETRY_MS_MIN;
  #isDue = false;
  #isPaused = false;
  #isBroken = false;

  constructor(owner: FlowOwner, from: ConnectionEnd, to: ConnectionEnd) {
    this.#owner = owner;
    this.#from = from;
    this.#to = to;
  }

  /** Bytes that the sender's system has not taken yet. */
  get bufferedBytes(): number {
    return Math.max(0, this.#unreadBytes - SYSTEM_BYTES);
  }

  get hasRoom(): boolean {
    return this.bufferedBytes < BUFFERED_BYTES_MAX;
  }

  /** `arrive` is called at the other end, if they get there; `delayMs` later than the way takes. */
  send(bytes: number, arrive: () => void, delayMs = 0): void {
    this.#unreadBytes += bytes;
    if (this.#isBroken) return;
    const { network } = this.#owner;
    const parcels = this.#parcels;
    const ms = network.transitMs(this.#from.address, this.#to.address, bytes) + delayMs;
    const before = parcels.length === 0 ? 0 : parcels[parcels.length - 1]!.arrivesAt;
    parcels.push({ bytes, arrivesAt: Math.max(before, network.queue.now + ms), arrive });
    this.#schedule();
  }

  /** The receiver reads no further for now. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#schedule();
  }

  /** Nothing that is under way arrives any more. */
  drop(): void {
    this.#parcels.length = 0;
  }

  /** Nothing arrives from now on, and the sender does not notice. */
  break(): void {
    this.#isBroken = true;
    this.drop();
  }

  #schedule(): void {
    const next = this.#parcels[0];
    if (next === undefined || this.#isDue || this.#isPaused) return;
    this.#isDue = true;
    const { queue } = this.#owner.network;
    queue.after(Math.max(0, next.arrivesAt - queue.now), 'bytes', () => this.#arrive());
  }

  #arrive(): void {
    this.#isDue = false;
    const next = this.#parcels[0];
    if (next === undefined) return;
    const { network } = this.#owner;
    if (next.arrivesAt > network.queue.now) return this.#schedule();
    if (!this.#owner.isPassable(this.#from, this.#to)) return this.#retry(next);
    this.#retryMs = RETRY_MS_MIN;
    const { process } = this.#to;
    if (process === undefined || this.#to.isClosed) {
      this.break();
      this.#owner.onUnexpected(this.#from);
      return;
    }
    this.#isDue = true;
    process.machine.whenAwake('bytes', () => {
      this.#isDue = false;
      this.#deliver();
    });
  }

  #retry(next: Parcel): void {
    const { network } = this.#owner;
    next.arrivesAt = network.queue.now + this.#retryMs;
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
    this.#schedule();
  }

  #deliver(): void {
    const { now } = this.#owner.network.queue;
    const parcels = this.#parcels;
    while (parcels.length > 0 && parcels[0]!.arrivesAt <= now && !this.#isPaused && !this.#to.isClosed) {
      const { bytes, arrive } = parcels.shift()!;
      this.#unreadBytes -= bytes;
      arrive();
    }
    if (this.onDrain !== undefined && this.bufferedBytes === 0) this.#drained(this.onDrain);
    this.#schedule();
  }

  #drained(onDrain: () => void): void {
    this.onDrain = undefined;
    const { process } = this.#from;
    process?.machine.later(0, 'drain', () => {
      if (!this.#from.isClosed) onDrain();
    });
  }
}
