/**
 * A cursor on a stored KeyValue. The object is reused, so it and its bytes are valid only until the next call on the
 * store. That call may be a put that takes its value from these bytes.
 */
export interface KeyValueCursor {
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: bigint;
  /** The encoded `mvccpb.KeyValue` is `buf[start, end)`; fetched when first asked for. */
  readonly buf: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly keyStart: number;
  readonly keyEnd: number;
  /** The bounds of the value in `buf`. They are equal if it is empty. */
  readonly valueStart: number;
  readonly valueEnd: number;
}
