/**
 * lmdb's cursor copies each key into one buffer of 4,096 bytes without checking its length, so a damaged page could
 * overwrite the heap. The library allocates that buffer when it opens its first database, and has no option for it.
 */
const LIBRARY_BYTES = 4096;
/** A key's length has 16 bits. */
const ROOM_BYTES = LIBRARY_BYTES + 0x10000;

/** Runs `open` so that the library's buffer is followed by room for the longest key that a page can claim. */
export function withRoomForAnyKey<T>(open: () => T): T {
  const allocate = Buffer.allocUnsafeSlow;
  Buffer.allocUnsafeSlow = (bytes) =>
    bytes === LIBRARY_BYTES ? allocate(ROOM_BYTES).subarray(0, bytes) : allocate(bytes);
  try {
    return open();
  } finally {
    Buffer.allocUnsafeSlow = allocate;
  }
}
