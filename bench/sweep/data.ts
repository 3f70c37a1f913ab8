/** Sizes, keys and values. They depend only on `--seed` and `--scale`. */
import { hash } from 'node:crypto';
import { encodeUtf8, Prng } from '../../src/base/stdx/index.ts';
import { type KeyRange, rangeOfPrefix } from '../../src/clients/client/index.ts';
import { flags } from './flags.ts';

/** A seed moves each size by up to a quarter, so that nothing can be tuned to one size. */
export function varied(size: number): number {
  if (flags.seed === 0) return size;
  const share = hash('sha256', `${flags.seed}/${size}`, 'buffer')[0] / 255;
  return Math.max(1, Math.round(size * (0.75 + share / 2)));
}

export const scaled = (size: number): number => Math.max(2, Math.round(varied(size) * flags.scale));

/** A small and a large size, in ascending order. A low scale can make them one. */
export function sizes(small: number, large: number): number[] {
  return [...new Set([varied(small), scaled(large)])].sort((a, b) => a - b);
}

export const VALUE_BYTES = varied(256);

const OFFSETS = 1_000_003;
const TEXT = Buffer.from(
  Buffer.from(new Prng(flags.seed).bytes(Math.max(2 ** 21, OFFSETS + scaled(100_000)))).toString('base64'),
);

/** Random printable characters, which differ for each `i`. */
export function valueAt(i: number, length = VALUE_BYTES): Buffer {
  const start = (i * 131) % OFFSETS;
  return TEXT.subarray(start, start + length);
}

/** Visits all numbers below `count`, far from their order. */
export const scattered = (i: number, count: number): number => (i * OFFSETS) % count;

export const padded = (i: number): string => String(i).padStart(7, '0');

export const bytes = encodeUtf8;

export const under = (prefix: string): KeyRange => rangeOfPrefix(bytes(prefix));

export const base64 = (data: string | Uint8Array): string => Buffer.from(data).toString('base64');

export const listOf = <T>(length: number, make: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => make(i));

let lastNumber = 1000;
export const newNumber = (): number => ++lastNumber;

export function countIn(output: Buffer, text: string): number {
  let count = 0;
  for (let at = output.indexOf(text); at >= 0; at = output.indexOf(text, at + 1)) count++;
  return count;
}
