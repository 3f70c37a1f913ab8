/** Unsigned numbers within bytes, little-endian (LE) and big-endian (BE). The writers return where they end. */

export function readUint16LE(buf: Uint8Array, at: number): number {
  return buf[at]! | (buf[at + 1]! << 8);
}

/** Exact up to 2^53, rounded beyond. */
export function readUint64LE(buf: Uint8Array, at: number): number {
  return readUint32LE(buf, at) + readUint32LE(buf, at + 4) * 2 ** 32;
}

export function readUint32LE(buf: Uint8Array, at: number): number {
  return (buf[at]! | (buf[at + 1]! << 8) | (buf[at + 2]! << 16) | (buf[at + 3]! << 24)) >>> 0;
}

export function readUint32BE(buf: Uint8Array, at: number): number {
  return ((buf[at]! << 24) | (buf[at + 1]! << 16) | (buf[at + 2]! << 8) | buf[at + 3]!) >>> 0;
}

export function putUint32LE(buf: Uint8Array, at: number, value: number): number {
  buf[at] = value;
  buf[at + 1] = value >>> 8;
  buf[at + 2] = value >>> 16;
  buf[at + 3] = value >>> 24;
  return at + 4;
}

export function putUint32BE(buf: Uint8Array, at: number, value: number): number {
  buf[at] = value >>> 24;
  buf[at + 1] = value >>> 16;
  buf[at + 2] = value >>> 8;
  buf[at + 3] = value;
  return at + 4;
}
