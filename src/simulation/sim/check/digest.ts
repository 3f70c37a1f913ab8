import { crc32c } from '../../../base/stdx/index.ts';

/**
 * Beyond this length only every sixteenth byte is hashed. Long values are unique at the start and then mostly
 * padding.
 */
const LONG_BYTES = 256;

/** A 32-bit fingerprint (FNV-1a) of byte strings; not cryptographic. */
export function digest(bytes: Uint8Array): number {
  let hash = 0x811c9dc5 ^ bytes.length;
  const head = Math.min(bytes.length, LONG_BYTES);
  for (let i = 0; i < head; i++) hash = Math.imul(hash ^ bytes[i]!, 0x01000193);
  for (let i = head; i < bytes.length; i += 16) hash = Math.imul(hash ^ bytes[i]!, 0x01000193);
  return hash >>> 0;
}

/** A number of 53 bits, which tells apart all entries of a run. Their request ids are near the start. */
export function identityOf(data: Uint8Array): number {
  return (digest(data) >>> 11) * 2 ** 32 + (crc32c(data.subarray(0, LONG_BYTES)) >>> 0);
}
