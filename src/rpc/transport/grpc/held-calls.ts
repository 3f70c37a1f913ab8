/**
 * The calls of a server connection that wait while unsent responses pile up: unhandled requests, whose
 * flow-control credit is withheld, and calls that are about to build a large response. A client that does not
 * read therefore cannot make us hold more than it has already requested.
 */
import type { Http2Connection } from '../http2/connection.ts';
import { UNSENT_BYTES_MAX } from '../http2/limits.ts';
import type { RequestHead } from './request-head.ts';
import type { GrpcServerCall } from './server-call.ts';

interface ParkedRequest {
  readonly call: GrpcServerCall;
  readonly buf: Uint8Array;
  readonly start: number;
  readonly end: number;
}

interface WaitingCall {
  readonly call: GrpcServerCall;
  readonly next: () => void;
}

type HandleRequest = (call: GrpcServerCall, buf: Uint8Array, start: number, end: number) => void;

export class HeldCalls {
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #handle: HandleRequest;
  #parked: ParkedRequest[] = [];
  #waiting: WaitingCall[] = [];
  #isReleasing = false;

  constructor(connection: Http2Connection<GrpcServerCall, RequestHead>, handle: HandleRequest) {
    this.#connection = connection;
    this.#handle = handle;
  }

  /** Parks the request if it has to wait; false if it may be handled at once. */
  park(call: GrpcServerCall, buf: Uint8Array, start: number, end: number): boolean {
    if (this.#parked.length === 0 && this.#hasRoomBelow(UNSENT_BYTES_MAX)) return false;
    this.#parked.push({ call, buf, start, end });
    this.#connection.windows.withhold(end - start);
    return true;
  }

  /** True if the connection can accept a large response. */
  get hasRoom(): boolean {
    return this.#connection.sender.longBytes <= UNSENT_BYTES_MAX;
  }

  whenRoom(call: GrpcServerCall, next: () => void): void {
    if (this.hasRoom) next();
    else this.#waiting.push({ call, next });
  }

  /** Called after responses were sent. Releases as many calls as the connection has capacity for. */
  release(): void {
    if (this.#isReleasing || (this.#parked.length === 0 && this.#waiting.length === 0)) return;
    this.#isReleasing = true;
    this.#releaseParked();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { call, next } of waiting) {
      if (!call.finished) this.whenRoom(call, next);
    }
    this.#isReleasing = false;
  }

  clear(): void {
    this.#parked = [];
    this.#waiting = [];
  }

  #hasRoomBelow(queuedBytesMax: number): boolean {
    const { sender } = this.#connection;
    return !sender.out.congested && sender.queuedBytes <= queuedBytesMax;
  }

  #releaseParked(): void {
    const parked = this.#parked;
    let next = 0;
    while (next < parked.length && !this.#connection.closed) {
      if (!this.#hasRoomBelow(UNSENT_BYTES_MAX / 2)) break;
      const { call, buf, start, end } = parked[next++]!;
      this.#connection.windows.withhold(start - end);
      if (!call.finished) this.#handle(call, buf, start, end);
    }
    this.#parked = parked.slice(next);
  }
}
