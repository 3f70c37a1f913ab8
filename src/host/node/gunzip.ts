/** Decompresses gzip with a limit on the output size. */
import { gunzipSync } from 'node:zlib';
import { noteActivity } from '../../base/stdx/index.ts';

/** Returns undefined for invalid gzip, and 'too large' if the content would exceed `maxBytes`. */
export function gunzip(bytes: Uint8Array, maxBytes: number): Uint8Array | undefined | 'too large' {
  try {
    const content = gunzipSync(bytes, { maxOutputLength: Math.max(1, maxBytes) });
    noteActivity(content.length);
    // A short result lies in a buffer of 16 KiB, which a waiting request would keep alive.
    if (2 * content.length < content.buffer.byteLength) return new Uint8Array(content);
    return new Uint8Array(content.buffer, content.byteOffset, content.length);
  } catch (error) {
    noteActivity(maxBytes);
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    return code === 'ERR_BUFFER_TOO_LARGE' ? 'too large' : undefined;
  }
}
