/**
 * Delivers a very large number of events to one lagging watcher, such as those from deleting a million keys. All events
 * of a revision belong in one response, which is assembled in slices from pieces that need no further copying. Events
 * that several watchers receive are held in memory once. A response for which memory is short moves to a file.
 */
import {
  heldBytesOfPieces,
  type Loading,
  lengthOfPieces,
  movePieces,
  type Piece,
  type PieceFile,
  PieceWriter,
} from '../../../base/stdx/index.ts';
import { EventPieces } from './event-pieces.ts';
import type { EventSegment } from './event-segment.ts';
import {
  LONG_EVENTS_PER_STEP_MAX,
  PREVIOUS_VALUES_PER_STEP_MAX,
  RESPONSE_BYTES_TARGET,
  SCAN_BYTES_PER_STEP_MAX,
} from './limits.ts';
import type { PreviousValues } from './previous-values.ts';
import { type Watcher, WatcherState } from './watcher.ts';
import type { WatcherScan } from './watcher-scan.ts';

export class LongDelivery {
  readonly watcher: Watcher;
  deliveredEventCount = 0;
  /** True once the watcher has got all its events. */
  isComplete = false;
  /** The load that the next slice needs, if any. */
  loading: Loading;
  readonly #scan: WatcherScan | undefined;
  /** The last revision that the pending events cover. */
  readonly #to: number;
  readonly #previous: PreviousValues;
  readonly #pieces = new EventPieces();
  /** The segment and index of the next event. */
  #segment: EventSegment;
  #at = 0;
  /** The revision of the last event. */
  #revision = 0;
  /** The current response: its finished parts, the part being written, and the number of its events. */
  #parts: (readonly Piece[])[] = [];
  #partsBytes = 0;
  #partsHeldBytes = 0;
  #file: PieceFile | undefined;
  #writer = new PieceWriter();
  #count = 0;

  /**
   * `segment` has the first of the pending events, or one before it. The first `sent` of them have been delivered. With
   * `scan`, the events come from that instead.
   */
  constructor(
    watcher: Watcher,
    segment: EventSegment,
    to: number,
    previous: PreviousValues,
    sent = 0,
    scan?: WatcherScan,
  ) {
    this.#at = sent;
    this.#scan = scan;
    if (scan !== undefined) watcher.clearPending();
    this.watcher = watcher;
    this.#segment = segment;
    this.#to = to;
    this.#previous = previous;
  }

  /**
   * Runs a slice. Returns true when the watcher is gone, everything is delivered, the reader is congested, or the scan
   * is compacted. In the last two cases the undelivered events begin at `watcher.next`.
   */
  step(): boolean {
    const { watcher } = this;
    this.loading = undefined;
    if (watcher.state !== WatcherState.LAGGING) return true;
    if (this.#scan !== undefined && this.#at === watcher.pendingCount) {
      const segment = this.#scan.next();
      if (segment === undefined) return true;
      this.#segment = segment;
      this.#at = 0;
      this.loading = this.#scan.loading;
    }
    const { prevKv } = watcher.spec;
    const pieces = this.#pieces;
    const eventsMax = prevKv ? PREVIOUS_VALUES_PER_STEP_MAX : LONG_EVENTS_PER_STEP_MAX;
    pieces.clear();
    this.#previous.beginResponse();
    while (this.#at < watcher.pendingCount) {
      if (pieces.count >= eventsMax || pieces.bytes >= SCAN_BYTES_PER_STEP_MAX) break;
      const index = watcher.pendingAt(this.#at);
      while (index >= this.#segment.base + this.#segment.count) this.#segment = this.#segment.next!;
      const segment = this.#segment;
      const place = index - segment.base;
      const revision = segment.revisions[place]!;
      if (revision !== this.#revision) {
        if (this.#bytes + pieces.bytes >= RESPONSE_BYTES_TARGET) {
          this.#append(pieces);
          if (!this.#admit()) return true;
          const goesOn = this.#deliver(revision - 1);
          watcher.next = revision;
          if (!goesOn) return true;
          pieces.clear();
        }
        this.#revision = revision;
      }
      if (!prevKv) {
        pieces.push(segment.buf, segment.starts[place]!, segment.starts[place + 1]!);
      } else if (this.#previous.push(pieces, segment, place) !== undefined) {
        this.loading = this.#previous.lookAhead(watcher, segment, this.#at);
        break;
      }
      this.#at++;
      this.#count++;
    }
    this.#append(pieces);
    if (!this.#admit()) return true;
    if (this.#at < watcher.pendingCount || this.#scan?.isOver === false) return false;
    watcher.clearPending();
    this.isComplete = true;
    this.#deliver(this.#to);
    return true;
  }

  /** Frees the response that has not been delivered. */
  close(): void {
    this.#file?.close();
  }

  /** Reserves capacity for the current response. Returns false if there is none. */
  #admit(): boolean {
    const { sink } = this.watcher;
    this.#file ??= sink.newFile?.();
    const file = this.#file;
    if (file?.isNeededFor(this.#partsHeldBytes + this.#writer.heldBytes) === true) {
      if (this.#partsHeldBytes > 0) {
        this.#parts = this.#parts.map((part) => movePieces(part, file));
        this.#partsHeldBytes = heldBytesOfPieces(this.#parts.flat());
      }
      this.#writer.moveTo(file);
    }
    return sink.admitsLong?.(this.#partsHeldBytes + this.#writer.heldBytes, this.#revision) !== false;
  }

  /** The size of the current response. */
  get #bytes(): number {
    return this.#partsBytes + this.#writer.bytes;
  }

  #append(pieces: EventPieces): void {
    const { sink, spec } = this.watcher;
    const partBytes = sink.partBytes ?? Number.POSITIVE_INFINITY;
    for (let from = 0; from < pieces.count;) {
      let to = from;
      let bytes = this.#writer.bytes;
      while (to < pieces.count && bytes + pieces.bytesAt(to) < partBytes) bytes += pieces.bytesAt(to++);
      if (to === from && bytes > 0) {
        this.#endPart();
        continue;
      }
      if (to === from) to++;
      // Events with previous values are copied, because their buffer is reused for the next ones.
      pieces.writePieces(this.#writer, from, to, !spec.prevKv);
      from = to;
    }
  }

  #endPart(): void {
    const part = this.#writer.finish();
    this.#parts.push(part);
    this.#partsBytes += lengthOfPieces(part);
    this.#partsHeldBytes += heldBytesOfPieces(part);
    this.#writer = new PieceWriter();
  }

  /** Returns false if the watcher accepts no more. */
  #deliver(revision: number): boolean {
    const { watcher } = this;
    this.#endPart();
    const count = this.#count;
    const parts = this.#parts;
    this.#parts = [];
    this.#partsBytes = 0;
    this.#partsHeldBytes = 0;
    this.#file = undefined;
    this.#count = 0;
    this.deliveredEventCount += count;
    watcher.sink.deliverLong!(revision, { count, parts });
    return watcher.state === WatcherState.LAGGING && watcher.sink.reader.ready;
  }
}
