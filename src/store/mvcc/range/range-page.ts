import { ByteWriter } from '../../../base/stdx/index.ts';

/**
 * The limits and the result of one step of a range read. The next step begins at {@link nextKey}, at the same revision.
 */
export class RangePage {
  /** The most KeyValues to append. Further keys are only counted. */
  keysMax = Number.POSITIVE_INFINITY;
  /** If set, it receives the key of the KeyValue that reaches {@link keysMax}. */
  lastKey: ByteWriter | undefined = undefined;
  /** If false, the interval ends with that KeyValue. */
  countsRest = true;
  /** No KeyValue is started after this many bytes. */
  readonly bytesMax: number;
  /** The most keys to visit, including deleted ones. */
  readonly visitsMax: number;

  /** The keys visited so far. The caller resets it. */
  visits = 0;
  /** KeyValues appended. */
  appended = 0;
  /** The keys of this step that are live at the revision. */
  count = 0;
  /** True if the interval ends with this step. */
  isLast = false;
  readonly nextKey = new ByteWriter(64);

  constructor(bytesMax: number, visitsMax: number) {
    this.bytesMax = bytesMax;
    this.visitsMax = visitsMax;
  }
}
