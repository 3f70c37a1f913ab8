/** What the fuzzers have in common: sizes, damage, and the pieces in which input arrives. */
import type { Prng } from '../../../src/base/stdx/index.ts';

/** What one read from a socket returns at most. */
export const READ_BYTES = 65_536;

/** Every order of magnitude up to `most` is as likely as any other. */
export function anySize(prng: Prng, most: number): number {
  return Math.floor((most + 1) ** prng.float());
}

export function times<T>(count: number, make: (n: number) => T): T[] {
  return Array.from({ length: count }, (_, n) => make(n));
}

/** Changes, removes, repeats or inserts bytes in a few places. */
export function damaged(prng: Prng, input: Buffer, insertions: readonly string[] = ['\0']): Buffer {
  let bytes = input;
  for (let n = prng.between(1, 3); n > 0; n--) {
    const at = prng.below(bytes.length + 1);
    const to = Math.min(bytes.length, at + anySize(prng, 40));
    const middle = prng.pick([
      () => prng.bytes(to - at),
      () => Buffer.alloc(0),
      () => Buffer.concat(times(anySize(prng, 200), () => bytes.subarray(at, to))),
      () => Buffer.from(prng.pick(insertions), 'latin1'),
    ])();
    bytes = Buffer.concat([
      bytes.subarray(0, at),
      middle,
      bytes.subarray(prng.chance(0.05) ? bytes.length : to),
    ]);
  }
  return bytes;
}

/** Cuts the input into a few hundred pieces at most. */
export function piecesOf(prng: Prng, bytes: Uint8Array): Uint8Array[] {
  const most = Math.min(READ_BYTES, Math.max(anySize(prng, READ_BYTES), Math.ceil(bytes.length / 100)));
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += pieces.at(-1)!.length) {
    const length = Math.min(bytes.length - at, prng.between(Math.ceil(most / 2), most));
    pieces.push(new Uint8Array(bytes.buffer, bytes.byteOffset + at, length));
  }
  return pieces;
}
