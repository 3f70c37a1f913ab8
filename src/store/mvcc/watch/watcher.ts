import type { Piece, PieceFile } from '../../../base/stdx/index.ts';
import type { EventPieces } from './event-pieces.ts';

/**
 * A watcher is a cursor over the revisions: it has seen all matching events below `next`, and none at or above it.
 *
 * Its state names the part of the store that moves the cursor:
 * - SYNCED: it is up to date. The live distribution delivers each new event; `next` is only a lower bound then
 *   (a start in the future, or what a catch-up already gave it).
 * - LAGGING: the catch-up reads for it.
 * - PARKED: its reader is congested, or it needs a record from the disk. The cursor stays until that is over, then it is LAGGING.
 * - COMPACTED: its next revision is gone. It stays known to its stream until the client cancels it.
 * - CANCELLED: it has ended.
 */
export const WatcherState = { SYNCED: 0, LAGGING: 1, PARKED: 2, COMPACTED: 3, CANCELLED: 4 } as const;
export type WatcherState = (typeof WatcherState)[keyof typeof WatcherState];

/** One stream to a client, shared by its watchers. */
export interface WatchReader {
  /** False while the client is too slow. Nothing is delivered until the store's `resume(reader)` is called. */
  readonly ready: boolean;
  /** How many bytes can be sent without buffering, or undefined if that is unknown. */
  readonly roomBytes?: number;
  readonly remoteAddress?: string;
  /**
   * Asks for the memory of a response, or of the part that has been assembled. After false the reader is not ready.
   */
  admits?(bytes: number): boolean;
}

/** Events of one response, encoded in pieces that do not change any more. */
export interface LongEvents {
  readonly count: number;
  /** The fragments of the response, if it was split. Nothing else may be sent between them. */
  readonly parts: readonly (readonly Piece[])[];
}

/** Where one watcher's responses go. Called only while the reader is ready. */
export interface WatchSink {
  readonly reader: WatchReader;
  /** The size of events from which a response may be split within a revision. Undefined forbids splitting. */
  readonly partBytes?: number | undefined;
  /**
   * Sends one response. It has all matching events since the last response up to `revision`, which for a synced
   * watcher are only those of `revision`. `events` is valid only during the call.
   * Some clients resume after the header's revision, so `revision` never passes an event that has not been sent.
   * During the call, the watcher's `next` is a revision from which a new watcher would get these events again.
   */
  deliver(revision: number, events: EventPieces): void;
  /**
   * Like {@link deliver}, for a very large response that was assembled over several event-loop iterations. The reader
   * may have become congested in the meantime. If this method is absent, {@link deliver} is used.
   */
  deliverLong?(revision: number, events: LongEvents): void;
  /** Returns the file to which a very large response moves if memory is short. */
  newFile?(): PieceFile | undefined;
  /**
   * Replaces {@link WatchReader.admits} for such a response, which has reached `revision`. After false the reader is not
   * ready, or the watcher is cancelled because it can never be served.
   */
  admitsLong?(heldBytes: number, revision: number): boolean;
  /** Must cancel the watcher, and tell its client that it may have missed events up to `revision`. The reader may be congested. */
  shed?(revision: number): void;
  /** The watcher needs revisions below `compactRevision`, which are compacted. This is the last call. */
  compacted(compactRevision: number): void;
  /** The watcher needs a record from a disk that hangs. It goes on waiting unless it is cancelled. */
  diskHangs?(): void;
  /** The watcher has all its events up to `revision`, and the member is about to stop. */
  caughtUp?(revision: number): void;
}

export interface WatchSpec {
  /** The key must not be empty. It and the range end are retained, so they must not change. */
  readonly key: Uint8Array;
  /** Empty for a single key, one zero byte for all keys from `key` on, or else an exclusive end greater than `key`. */
  readonly rangeEnd: Uint8Array;
  /** The first revision to deliver, or 0 for the next one. */
  readonly startRevision: number;
  /** `EVENT_PUT | EVENT_DELETE`, less what is filtered out. */
  readonly eventMask: number;
  readonly prevKv: boolean;
}

/** What a watcher adds to the RSS, here and in its stream. */
const WATCHER_BYTES = 1000;

export function bytesOfWatcher({ key, rangeEnd }: Pick<WatchSpec, 'key' | 'rangeEnd'>): number {
  return WATCHER_BYTES + key.length + rangeEnd.length;
}

export class Watcher {
  readonly spec: WatchSpec;
  readonly sink: WatchSink;
  state: WatcherState = WatcherState.CANCELLED;
  next: number;
  /**
   * The number of events in the current segment that await delivery. While they are consecutive, which is usual, only
   * the first is stored. That saves a list for each of a thousand watchers.
   */
  pendingCount = 0;
  #firstPending = 0;
  #pending: number[] | undefined;
  /** True if it may get several revisions in one response until it is synced: it began in the past, or lags in a crowd. */
  mayJoin = true;
  /** The catch-up batch that the watcher belongs to. */
  cohort = 0;
  /** The watcher's index in the list of its key or range. */
  slot = -1;

  constructor(spec: WatchSpec, sink: WatchSink, next: number) {
    this.spec = spec;
    this.sink = sink;
    this.next = next;
  }

  /** True if this is the first pending event. */
  addPending(index: number): boolean {
    const count = this.pendingCount++;
    if (count === 0) this.#firstPending = index;
    else if (this.#pending !== undefined) this.#pending.push(index);
    else if (index !== this.#firstPending + count) {
      const pending: number[] = [];
      for (let i = 0; i < count; i++) pending.push(this.#firstPending + i);
      pending.push(index);
      this.#pending = pending;
    }
    return count === 0;
  }

  /** The pending event `i`. */
  pendingAt(i: number): number {
    return this.#pending === undefined ? this.#firstPending + i : this.#pending[i]!;
  }

  clearPending(): void {
    this.#pending = undefined;
    this.pendingCount = 0;
  }
}
