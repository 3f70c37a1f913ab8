/**
 * Events with their previous KeyValue, for watchers that asked for it. They are encoded on demand, once for all the
 * watchers that get the same revision live.
 */

import { attempt, ByteWriter, type Loading } from '../../../base/stdx/index.ts';
import { Loads } from '../loads.ts';
import type { EventPieces } from './event-pieces.ts';
import type { EventSegment } from './event-segment.ts';
import type { WatchHistory } from './history.ts';
import type { Watcher } from './watcher.ts';

/** A scratch buffer that grew beyond this for one response is released. */
const SCRATCH_BYTES_KEPT_MAX = 4 * 1024 * 1024;

interface Encoded {
  readonly buf: Uint8Array;
  readonly start: number;
  readonly end: number;
}

export class PreviousValues {
  readonly #history: WatchHistory;
  #scratch = new ByteWriter(4096);
  #segment: EventSegment | undefined;
  #revision = 0;
  readonly #encoded = new Map<number, Encoded>();

  constructor(history: WatchHistory) {
    this.#history = history;
  }

  /** Starts the events of one revision. Encodings made for the same revision are reused. */
  beginRevision(segment: EventSegment, revision: number): void {
    if (
      segment === this.#segment &&
      revision === this.#revision &&
      this.#scratch.len <= SCRATCH_BYTES_KEPT_MAX / 2
    )
      return;
    this.beginResponse();
    this.#segment = segment;
    this.#revision = revision;
  }

  /** Starts the events of one response. No encoding is kept for another. */
  beginResponse(): void {
    this.#segment = undefined;
    this.#encoded.clear();
    if (this.#scratch.buf.length > SCRATCH_BYTES_KEPT_MAX) this.#scratch = new ByteWriter(4096);
    this.#scratch.reset();
  }

  /**
   * Appends event `index` to `pieces`, with the previous KeyValue if the key had one that is still readable. If that is not
   * cached, it appends nothing and returns the load.
   */
  push(pieces: EventPieces, segment: EventSegment, index: number): Loading {
    return attempt(() => {
      let encoded = this.#encoded.get(index);
      if (encoded === undefined) {
        encoded = this.#encode(segment, index);
        if (this.#segment === segment) this.#encoded.set(index, encoded);
      }
      pieces.push(encoded.buf, encoded.start, encoded.end);
    });
  }

  /** Starts to load the previous values of a watcher's pending events from number `from` on, which is in `segment`. */
  lookAhead(watcher: Watcher, segment: EventSegment, from: number): Loading {
    const loads = new Loads();
    for (let i = from; i < watcher.pendingCount && !loads.isFull; i++) {
      const index = watcher.pendingAt(i);
      while (index >= segment.base + segment.count) segment = segment.next!;
      const { buf, keyStarts, keyEnds, revisions, base } = segment;
      const at = index - base;
      this.#history.load(loads, buf, keyStarts[at]!, keyEnds[at]!, revisions[at]! - 1);
    }
    return loads.loading;
  }

  #encode(segment: EventSegment, index: number): Encoded {
    const prev =
      segment.creates[index] === 1
        ? undefined
        : this.#history.previous(
            segment.buf,
            segment.keyStarts[index]!,
            segment.keyEnds[index]!,
            segment.revisions[index]!,
          );
    if (prev === undefined) {
      return { buf: segment.buf, start: segment.starts[index]!, end: segment.starts[index + 1]! };
    }
    const start = this.#scratch.len;
    segment.writeWithPrevious(this.#scratch, index, prev.buf, prev.start, prev.end);
    return { buf: this.#scratch.buf, start, end: this.#scratch.len };
  }
}
