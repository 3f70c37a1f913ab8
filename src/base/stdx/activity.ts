/** Tells the memory guard when memory may have been allocated, because timers do not run while a flood is being read. */
let bytesLeft = Number.POSITIVE_INFINITY;
let check: () => number = () => Number.POSITIVE_INFINITY;

/** `listener` returns the bytes after which it is to be called again. */
export function listenToActivity(listener: () => number): void {
  check = listener;
  bytesLeft = 0;
}

export function noteActivity(bytes: number): void {
  bytesLeft -= bytes;
  if (bytesLeft < 0) bytesLeft = check();
}

const NOTED_BYTES_MIN = 64 * 1024;

let onLargeBuffer: (bytes: number) => void = () => {};

/** `listener` is called before each large buffer is allocated. */
export function listenToLargeBuffers(listener: (bytes: number) => void): void {
  onLargeBuffer = listener;
}

/** Allocates a buffer that may be large. One request can leave tens of megabytes of garbage, so the guard may collect first. */
export function allocateBytes(length: number): Uint8Array {
  if (length >= NOTED_BYTES_MIN) {
    onLargeBuffer(length);
    noteActivity(length);
  }
  return new Uint8Array(length);
}
