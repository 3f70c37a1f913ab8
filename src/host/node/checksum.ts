/** The checksums on Node.js. An optional package computes them about ten times as fast as JavaScript or a plain zlib. */
import { crc32 as zlibCrc32 } from 'node:zlib';
import { crc32c, type NativeCrc, useNativeCrc32c, viewOf } from '../../base/stdx/index.ts';
import { loadPackage } from './runtime/load-package.ts';

interface NativeChecksums {
  readonly crc32: NativeCrc;
  readonly crc32c: NativeCrc;
}

const PACKAGE = '@node-rs/crc32';
/** For fewer bytes zlib is faster, because calling it costs less. */
const NATIVE_BYTES_MIN = 256;
/** Enough for the wide loops of both checksums, and for a remainder. */
const SAMPLE_BYTES = 1031;

let longCrc32: NativeCrc = zlibCrc32;

/** CRC-32 (IEEE 802.3). Fits the log's `Checksum` by shape. */
export const NODE_CRC32 = {
  id: 1,
  update: (bytes: Uint8Array, seed: number, start: number, end: number): number =>
    end - start < NATIVE_BYTES_MIN
      ? zlibCrc32(viewOf(bytes, start, end), seed)
      : longCrc32(viewOf(bytes, start, end), seed),
};

/** A wrong checksum would make intact files look damaged, so the binary must agree with the portable code. */
function isCorrect(native: NativeChecksums): boolean {
  const sample = Uint8Array.from({ length: SAMPLE_BYTES }, (_, i) => i * i).subarray(1);
  const seed = 0x9e3779b1;
  return (
    native.crc32(sample, seed) === zlibCrc32(sample, seed) &&
    native.crc32c(sample, seed) === crc32c(sample, seed)
  );
}

/** Makes this process use the package. Returns the reason if it cannot. */
export function loadNativeChecksums(load = () => loadPackage<NativeChecksums>(PACKAGE)): string | undefined {
  try {
    const native = load();
    if (!isCorrect(native)) return `the package ${PACKAGE} computes wrong checksums`;
    longCrc32 = native.crc32;
    useNativeCrc32c(native.crc32c);
    return undefined;
  } catch {
    return `the package ${PACKAGE} is not installed, or has no binary for this platform`;
  }
}
