/** Sends a lagging watcher its share of a batch, unless that is long enough for `long-delivery.ts`. */
import type { Loading } from '../../../base/stdx/index.ts';
import { EventPieces } from './event-pieces.ts';
import type { EventSegment } from './event-segment.ts';
import {
  BYTES_AT_ONCE_MAX,
  RESPONSE_BYTES_MIN,
  RESPONSE_BYTES_TARGET,
  RESPONSE_ENVELOPE_BYTES,
} from './limits.ts';
import type { PreviousValues } from './previous-values.ts';
import { type Watcher, WatcherState, type WatchReader } from './watcher.ts';

/** The fields describe the last call of {@link Delivery.send}. */
export class Delivery {
  /** The events that were sent, and the responses that ended before the last of the pending ones. */
  eventCount = 0;
  splitCount = 0;
  /** Set if the next response needs previous values that are not cached. */
  loading: Loading;
  /** True if the next response is too long to be assembled at once. */
  isTooLong = false;
  readonly #previous: PreviousValues;
  readonly #pieces = new EventPieces();

  constructor(previous: PreviousValues) {
    this.#previous = previous;
  }

  /**
   * Sends the pending events, in a response for each revision unless they may be joined, and then in as many as their size needs.
   * The batch begins in `segment`, and ends with the revision `to`. If events remain pending, the unsent ones begin at `watcher.next`.
   * Returns the bytes sent.
   */
  send(watcher: Watcher, segment: EventSegment, to: number, isJoined: boolean): number {
    const pieces = this.#pieces;
    const { reader } = watcher.sink;
    const count = watcher.pendingCount;
    let bytes = 0;
    let last = 0;
    this.eventCount = this.splitCount = 0;
    this.loading = undefined;
    this.isTooLong = false;
    this.#previous.beginResponse();
    pieces.clear();
    if (!reader.ready) return 0;
    let bytesMax = roomOf(reader);
    for (let i = 0; i < count; i++) {
      const index = watcher.pendingAt(i);
      while (index >= segment.base + segment.count) segment = segment.next!;
      const place = index - segment.base;
      const revision = segment.revisions[place]!;
      const size = segment.starts[place + 1]! - segment.starts[place]!;
      const isFull = !isJoined || pieces.bytes >= RESPONSE_BYTES_TARGET || pieces.bytes + size > bytesMax;
      if (isFull && i > this.eventCount && revision !== last) {
        if (reader.admits?.(pieces.bytes) === false) return bytes;
        bytes += pieces.bytes;
        this.eventCount = i;
        this.splitCount++;
        watcher.sink.deliver(isJoined ? revision - 1 : last, pieces);
        watcher.next = revision;
        this.#previous.beginResponse();
        pieces.clear();
        if (!reader.ready || watcher.state !== WatcherState.LAGGING) return bytes;
        bytesMax = roomOf(reader);
      }
      last = revision;
      if (!watcher.spec.prevKv) pieces.push(segment.buf, segment.starts[place]!, segment.starts[place + 1]!);
      const loading = watcher.spec.prevKv ? this.#previous.push(pieces, segment, place) : undefined;
      if (loading !== undefined) {
        this.loading = this.#previous.lookAhead(watcher, segment, i) ?? loading;
        return bytes;
      }
      this.isTooLong = pieces.bytes > BYTES_AT_ONCE_MAX && watcher.sink.deliverLong !== undefined;
      if (this.isTooLong) return bytes;
    }
    if (reader.admits?.(pieces.bytes) === false) return bytes;
    watcher.clearPending();
    bytes += pieces.bytes;
    this.eventCount = count;
    watcher.sink.deliver(isJoined ? to : last, pieces);
    return bytes;
  }
}

/** Returns how many bytes of events to send: what the reader can transmit immediately, but at least a small minimum. */
function roomOf(reader: WatchReader): number {
  const room = (reader.roomBytes ?? Number.POSITIVE_INFINITY) - RESPONSE_ENVELOPE_BYTES;
  return Math.max(RESPONSE_BYTES_MIN, room);
}
