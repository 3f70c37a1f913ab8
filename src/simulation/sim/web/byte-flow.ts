/**
 * One direction of a connection. As in TCP, bytes arrive once and in order: data that a fault blocks is
 * retransmitted until it gets through, followed by everything sent after it.
 */
import type { SimNetwork } from '../network/sim-network.ts';
import type { ConnectionEnd } from './connection-end.ts';

/** The number of bytes that the sender's kernel accepts without an acknowledgement. */
const SYSTEM_BYTES = 65_536;
/** The sender must wait once this many further bytes are buffered. */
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
  /** True if data can currently reach `to`. */
  isPassable(from: ConnectionEnd, to: ConnectionEnd): boolean;
  /** True if a broken link loses a piece of this size. */
  loses(from: ConnectionEnd, to: ConnectionEnd, bytes: number): boolean;
  /** Something has reached the machine of an end that is closed, or never was open. */
  onUnexpected(from: ConnectionEnd): void;
}

export class ByteFlow {
  /** Called when the flow can accept data again, after {@link hasRoom} was false. */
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

  /** Calls `arrive` at the other end if the bytes get there, after the transit time plus `delayMs`. */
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

  /** Discards everything in flight. */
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
    if (this.#isLost(next) || !this.#owner.isPassable(this.#from, this.#to)) return this.#retry(next);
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

  #isLost({ bytes }: Parcel): boolean {
    return this.#owner.loses(this.#from, this.#to, bytes);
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
      if (this.#isLost(parcels[0]!)) break;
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
