/** Names of segment files, and filling them. */
import type { DiskError, DiskFile } from '../../../base/platform/index.ts';

const NAME = /^([0-9a-f]{16})\.wal$/;

/** The file a segment is prepared in before it has a number. */
export const PREPARING_NAME = 'prepare.tmp';

export function segmentName(number: number): string {
  return `${number.toString(16).padStart(16, '0')}.wal`;
}

/** The number in a segment's name; undefined for any other name. */
export function segmentNumber(name: string): number | undefined {
  const match = NAME.exec(name);
  return match === null ? undefined : Number.parseInt(match[1]!, 16);
}

/** A file that is ready to become the active segment. */
export interface Segment {
  readonly number: number;
  readonly path: string;
  /** Bytes allocated. */
  readonly bytes: number;
}

/** Writes `filler`, or as much of it as fits between `from` and `to`. Resolves to where it ended. */
export function fillSlice(file: DiskFile, from: number, to: number, filler: Uint8Array): Promise<number> {
  const length = Math.min(filler.length, to - from);
  const slice = filler.subarray(0, length);
  return new Promise((resolve, reject) => {
    file.write(slice, from, (error?: DiskError) => {
      if (error === undefined) resolve(from + length);
      else reject(error);
    });
  });
}

/** Fills `[from, to)` with concurrent writes. It settles only after all of them, so that the file may be closed then. */
export async function fillAtOnce(
  file: DiskFile,
  from: number,
  to: number,
  filler: Uint8Array,
): Promise<number> {
  const writes: Promise<number>[] = [];
  for (let at = from; at < to; at += filler.length) writes.push(fillSlice(file, at, to, filler));
  for (const result of await Promise.allSettled(writes))
    if (result.status === 'rejected') throw result.reason;
  return to;
}
