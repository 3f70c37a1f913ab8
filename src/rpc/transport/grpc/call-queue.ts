/**
 * The calls of a Node.js client that are beyond its stream limit. Node.js closes a connection on which 5,000 calls wait
 * for that limit, so such a client is told of none, and its calls wait here instead. They begin in order, as they would
 * have left the client, so the services see no difference (docs/design/overload.md).
 */
import { RecentMap } from '../../../base/stdx/index.ts';
import type { Http2Connection } from '../http2/connection.ts';
import type { HeaderField } from '../http2/hpack-table.ts';
import type { StreamLimit } from '../http2/stream-limit.ts';
import { countRefused } from './call-accounting.ts';
import {
  FIELD_BYTES,
  PLACE_BYTES,
  PLACE_REVIEW_MS,
  QUEUED_CALL_BYTES,
  QUEUED_INPUT_BYTES,
} from './limits.ts';
import type { PlaceHolder, QueuePlaces } from './queue-places.ts';
import type { RequestHead } from './request-head.ts';
import type { GrpcServerCall } from './server-call.ts';

export class CallQueue implements PlaceHolder {
  hasPlace = false;
  queuedBytes = 0;
  /** The connection's other calls, so that a search among those need not pass a long queue. */
  readonly begun = new RecentMap<GrpcServerCall>();
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #limit: StreamLimit;
  readonly #places: QueuePlaces;
  readonly #announce: () => void;
  /** The calls, with the memory of each. */
  readonly #calls = new Map<GrpcServerCall, number>();
  /** A new iterator would have to pass all entries that have been deleted. */
  readonly #order = this.#calls.keys();
  /** How many of the calls have each header field. They share most of them, which more than halves their memory. */
  readonly #fields = new Map<HeaderField, number>();
  #askedAt = Number.NEGATIVE_INFINITY;
  #willStart = false;

  constructor(
    connection: Http2Connection<GrpcServerCall, RequestHead>,
    limit: StreamLimit,
    places: QueuePlaces,
    announce: () => void,
  ) {
    this.#connection = connection;
    this.#limit = limit;
    this.#places = places;
    this.#announce = announce;
  }

  get count(): number {
    return this.#calls.size;
  }

  get isBusy(): boolean {
    return this.#limit.isNearlyReachedAt(this.#connection.streamCount);
  }

  askForPlace(): void {
    this.hasPlace = this.#places.take(this);
    this.#announce();
  }

  /** Queues or refuses a new call, unless it may begin now. Returns false in that case. */
  holds(call: GrpcServerCall): boolean {
    const { streamCount } = this.#connection;
    if (!this.hasPlace && this.isBusy) this.#askAgain();
    if (call.isOpenEnded || (this.count === 0 && streamCount <= this.#limit.announced)) return false;
    call.isQueued = true;
    this.#calls.set(call, 0);
    call.noteKept(-call.head.bytes);
    this.#countFields(call, 1);
    this.noteInput(call, 0);
    return true;
  }

  /** Counts the input of a queued call. Refuses the call if memory is short and the queue has had what it was promised. */
  noteInput(call: GrpcServerCall, inputBytes: number): void {
    const bytes = QUEUED_CALL_BYTES + (call.assembler === undefined ? 0 : QUEUED_INPUT_BYTES + inputBytes);
    const addedBytes = bytes - this.#calls.get(call)!;
    this.#calls.set(call, bytes);
    this.queuedBytes += addedBytes;
    call.noteKept(addedBytes);
    if (this.queuedBytes <= PLACE_BYTES || this.#places.parts.spareBytes() >= 0) return;
    const { code, message } = this.#places.parts.refuse();
    countRefused(call, code);
    call.owner.abort(call, code, message);
  }

  /** Call it when a stream has ended, or without one when the limit has changed. */
  advance(ended?: GrpcServerCall): void {
    if (ended?.isQueued === true) this.#remove(ended);
    if (this.count === 0 || this.#willStart) return;
    this.#willStart = true;
    this.#places.parts.clock.defer(this.#start);
  }

  onPlaceLost(): void {
    this.hasPlace = false;
    this.#announce();
  }

  close(): void {
    this.#places.leave(this);
  }

  /** Each change of places takes two SETTINGS frames, so a connection does not ask often. */
  #askAgain(): void {
    const now = this.#places.parts.clock.now();
    if (now - this.#askedAt < PLACE_REVIEW_MS) return;
    this.#askedAt = now;
    this.askForPlace();
  }

  #remove(call: GrpcServerCall): void {
    const bytes = this.#calls.get(call)!;
    this.#calls.delete(call);
    this.queuedBytes -= bytes;
    this.#countFields(call, -1);
    call.isQueued = false;
    call.noteKept(call.head.bytes - bytes);
  }

  #countFields({ head }: GrpcServerCall, sign: 1 | -1): void {
    for (const field of head.fields) {
      const before = this.#fields.get(field) ?? 0;
      if (before + sign === 0) this.#fields.delete(field);
      else this.#fields.set(field, before + sign);
      if (before > 0 && before + sign > 0) continue;
      const bytes = sign * (field.name.length + field.value.length + FIELD_BYTES);
      this.queuedBytes += bytes;
      this.#connection.noteKept(bytes);
    }
  }

  /** Calls that are answered at once leave their streams to the next iteration, so that a long queue cannot fill this one. */
  readonly #start = (): void => {
    this.#willStart = false;
    const connection = this.#connection;
    let freeCount = this.#limit.announced - (connection.streamCount - this.count);
    for (; freeCount > 0 && this.count > 0 && !connection.closed; freeCount--) {
      const call = this.#order.next().value!;
      this.#remove(call);
      call.owner.startCall(call);
    }
  };
}
