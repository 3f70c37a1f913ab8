import { ByteWriter } from '../../stdx/index.js';

/**
 * The bounds of one step of a range that is read in steps, and what came of it. The next one begins at {@link nextKey}, at
 * the same revision.
 */
export class RangePage {
  /** KeyValues that may be appended; keys beyond are counted only. */
  keysMax = Number.POSITIVE_INFINITY;
  /** No KeyValue is begun behind so many bytes. */
  readonly bytesMax: number;
  /** Keys looked at, dead ones included. */
  readonly visitsMax: number;

  /** Keys looked at; the caller sets it back. */
  visits = 0;
  /** KeyValues appended. */
  appended = 0;
  /** Keys of the piece that live at the revision. */
  count = 0;
  /** True if the interval ends with this piece. */
  isLast = false;
  readonly nextKey = new ByteWriter(64);

  constructor(bytesMax: number, visitsMax: number) {
    this.bytesMax = bytesMax;
    this.visitsMax = visitsMax;
  }
}
