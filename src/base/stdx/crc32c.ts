/** CRC-32C (Castagnoli, RFC 3720 appendix B.4), slice-by-8. etcd uses it for HashKV, WAL records and snapshots. */
import { copyBytes, viewOf } from './bytes.ts';

const TABLES: Uint32Array[] = [];
for (let k = 0; k < 8; k++) TABLES.push(new Uint32Array(256));
for (let i = 0; i < 256; i++) {
  let c = i;
  for (let bit = 0; bit < 8; bit++) c = c & 1 ? (c >>> 1) ^ 0x82f63b78 : c >>> 1;
  TABLES[0]![i] = c >>> 0;
}
for (let k = 1; k < 8; k++) {
  for (let i = 0; i < 256; i++) {
    const c = TABLES[k - 1]![i]!;
    TABLES[k]![i] = (TABLES[0]![c & 255]! ^ (c >>> 8)) >>> 0;
  }
}
const [T0, T1, T2, T3, T4, T5, T6, T7] = TABLES as [
  Uint32Array,
  Uint32Array,
  Uint32Array,
  Uint32Array,
  Uint32Array,
  Uint32Array,
  Uint32Array,
  Uint32Array,
];

/** Computes the checksum of all the bytes, continuing from `crc`, which is unsigned. */
export type NativeCrc = (bytes: Uint8Array, crc: number) => number;

/** For fewer bytes, the call of native code takes longer than the loop. */
const NATIVE_BYTES_MIN = 192;
let native: NativeCrc | undefined;

/** Lets the host supply an implementation that uses the processor's instructions. */
export function useNativeCrc32c(implementation: NativeCrc | undefined): void {
  native = implementation;
}

/** The checksum of `bytes[start, end)`, continuing from `crc` (0 to begin). */
export function crc32c(bytes: Uint8Array, crc = 0, start = 0, end = bytes.length): number {
  if (end - start >= NATIVE_BYTES_MIN && native !== undefined)
    return native(viewOf(bytes, start, end), crc >>> 0);
  let c = ~crc;
  let i = start;
  for (; i + 8 <= end; i += 8) {
    const low = c ^ (bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24));
    c =
      T7[low & 255]! ^
      T6[(low >>> 8) & 255]! ^
      T5[(low >>> 16) & 255]! ^
      T4[low >>> 24]! ^
      T3[bytes[i + 4]!]! ^
      T2[bytes[i + 5]!]! ^
      T1[bytes[i + 6]!]! ^
      T0[bytes[i + 7]!]!;
  }
  for (; i < end; i++) c = T0[(c ^ bytes[i]!) & 255]! ^ (c >>> 8);
  return ~c >>> 0;
}

/** A longer piece is not worth copying. */
const GATHERED_PIECE_BYTES_MAX = 2048;
const GATHERED_BYTES = 32 * 1024;

/** The checksum of many pieces. Short ones are gathered first, because a call of native code costs more than copying them. */
export class RunningCrc32c {
  readonly #gathered = new Uint8Array(GATHERED_BYTES);
  #length = 0;
  #crc = 0;

  add(bytes: Uint8Array, start = 0, end = bytes.length): void {
    const isLong = end - start > GATHERED_PIECE_BYTES_MAX;
    if (isLong || this.#length + end - start > GATHERED_BYTES) this.#flush();
    if (isLong) {
      this.#crc = crc32c(bytes, this.#crc, start, end);
    } else {
      copyBytes(this.#gathered, this.#length, bytes, start, end);
      this.#length += end - start;
    }
  }

  get value(): number {
    this.#flush();
    return this.#crc;
  }

  #flush(): void {
    this.#crc = crc32c(this.#gathered, this.#crc, 0, this.#length);
    this.#length = 0;
  }
}
