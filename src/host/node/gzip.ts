/** Compresses the text of metrics. */
import { gzipSync } from 'node:zlib';

/** The highest of zlib's fast levels. */
const LEVEL = 3;

/** It takes less time than writing the text did. The thread pool would make a scrape wait for a stalled disk. */
export function gzip(content: string | Uint8Array): Uint8Array {
  return gzipSync(content, { level: LEVEL });
}
