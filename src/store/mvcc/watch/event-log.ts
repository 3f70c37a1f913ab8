/**
 * Holds the events of the newest revisions for all watchers, in a linked list of segments. A revision never spans
 * segments. The oldest segments are dropped when the log exceeds `bytesMax`, except those that `keepFrom` marks as
 * undelivered. A reader may finish a dropped segment, which is garbage-collected afterwards.
 */
import { assert } from '../../../base/stdx/index.ts';
import type { CommittedRevision } from '../commit-listener.ts';
import { EventSegment } from './event-segment.ts';
import { RESPONSE_ENVELOPE_BYTES, SEGMENT_BYTES, SEGMENT_SLACK_BYTES } from './limits.ts';

export class EventLog {
  #head: EventSegment | undefined;
  #tail: EventSegment | undefined;
  #bytes = 0;
  #lastRevision = 0;

  get head(): EventSegment | undefined {
    return this.#head;
  }

  /** Bytes of all events held. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The oldest revision held; Infinity if none. */
  get firstRevision(): number {
    return this.#head === undefined ? Infinity : this.#head.revisions[0]!;
  }

  /** The newest revision appended since the log was last empty, 0 if none. */
  get lastRevision(): number {
    return this.#head === undefined ? 0 : this.#lastRevision;
  }

  /**
   * Appends a revision and returns its size. Above `bytesMax`, drops the oldest segments that end before `keepFrom`.
   */
  append(committed: CommittedRevision, keepFrom: number, bytesMax: number): number {
    assert(
      this.#tail === undefined || committed.revision === this.#lastRevision + 1,
      'revisions reach the event log without a gap',
    );
    const first = committed.at(0);
    const segment = this.#segmentForNext(first.end - first.start);
    const before = segment.length;
    segment.append(first);
    for (let i = 1; i < committed.count; i++) segment.append(committed.at(i));
    const appended = segment.length - before;
    this.#bytes += appended;
    this.#lastRevision = committed.revision;
    this.#evict(keepFrom, bytesMax);
    return appended;
  }

  /** The segment that holds `revision`, which must be held. */
  segmentOf(revision: number): EventSegment {
    assert(
      revision >= this.firstRevision && revision <= this.#lastRevision,
      'the event log holds the revision',
    );
    let segment = this.#head!;
    while (segment.next !== undefined && segment.next.revisions[0]! <= revision) segment = segment.next;
    return segment;
  }

  clear(): void {
    this.#head = undefined;
    this.#tail = undefined;
    this.#bytes = 0;
  }

  /** A segment that had to grow for a large value would be copied, and stay half empty. */
  #segmentForNext(firstBytes: number): EventSegment {
    const tail = this.#tail;
    const bytes = Math.max(firstBytes + RESPONSE_ENVELOPE_BYTES, SEGMENT_SLACK_BYTES);
    if (tail !== undefined && tail.length + bytes < SEGMENT_BYTES) return tail;
    // The next segment is likely to be filled as this one was.
    const fresh =
      tail === undefined
        ? new EventSegment()
        : new EventSegment(Math.max(SEGMENT_BYTES, bytes), tail.count + (tail.count >> 3) + 8);
    if (tail === undefined) this.#head = fresh;
    else tail.next = fresh;
    this.#tail = fresh;
    return fresh;
  }

  #evict(keepFrom: number, bytesMax: number): void {
    while (this.#bytes > bytesMax) {
      const head = this.#head!;
      if (head === this.#tail || head.revisions[head.count - 1]! >= keepFrom) return;
      this.#bytes -= head.length;
      this.#head = head.next;
      // A reader that still refers to this segment must not keep all later ones alive.
      head.next = undefined;
    }
  }
}
