/**
 * The source of a file's bytes. Reading is synchronous: long reads pull in slices, and a page of the system's cache
 * comes faster than a promise.
 */
export interface BoltSource {
  readonly sizeBytes: number;
  /** The bytes `[offset, offset + length)`, all within the file; they do not change while the file is read. */
  read(offset: number, length: number): Uint8Array;
}

/** A file that is in memory. */
export function bytesSource(bytes: Uint8Array): BoltSource {
  return {
    sizeBytes: bytes.length,
    read: (offset, length) => bytes.subarray(offset, offset + length),
  };
}
