import type { Random } from '../../base/platform/index.ts';

/** Web Crypto's limit for one call. */
const PIECE_BYTES_MAX = 65_536;

export const systemRandom: Random = {
  float: Math.random,
  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let at = 0; at < length; at += PIECE_BYTES_MAX) {
      crypto.getRandomValues(bytes.subarray(at, at + PIECE_BYTES_MAX));
    }
    return bytes;
  },
};
