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
