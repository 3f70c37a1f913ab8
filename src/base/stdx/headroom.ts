/** Large buffers with unused space in front of them, so that a header can be added without copying the content. */
import { allocateBytes } from './activity.ts';

/** Enough for the header of a log entry, unless its user's name is very long. */
const HEADROOM_BYTES = 256;
/** A smaller buffer is cheap to copy. */
export const HEADROOM_CONTENT_BYTES_MIN = 64 * 1024;

const unused = new WeakSet<ArrayBufferLike>();

export function allocateWithHeadroom(length: number): Uint8Array {
  if (length < HEADROOM_CONTENT_BYTES_MIN) return new Uint8Array(length);
  const bytes = allocateBytes(HEADROOM_BYTES + length).subarray(HEADROOM_BYTES);
  unused.add(bytes.buffer);
  return bytes;
}

/**
 * Returns `header` and `content` as one view, or undefined if the header does not fit in front of the content. That
 * space can be used only once.
 */
export function prependInPlace(header: Uint8Array, content: Uint8Array): Uint8Array | undefined {
  const fits = header.length <= HEADROOM_BYTES && content.byteOffset === HEADROOM_BYTES;
  if (!fits || !unused.delete(content.buffer)) return undefined;
  const whole = new Uint8Array(
    content.buffer,
    HEADROOM_BYTES - header.length,
    header.length + content.length,
  );
  whole.set(header);
  return whole;
}
