/** When the certificates of a file expire. */
import { X509Certificate } from 'node:crypto';

export interface Validity {
  /** The name of the file's flag, without `peer-`. */
  readonly file: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The certificate that expires first, because a chain fails with it. Undefined if no block can be read. */
export function earliestValidity(file: string, blocks: readonly string[]): Validity | undefined {
  const all = blocks.flatMap((block) => {
    try {
      const { validFrom, validTo } = new X509Certificate(block);
      return [{ file, fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) }];
    } catch {
      return [];
    }
  });
  return all.sort((a, b) => a.untilMs - b.untilMs)[0];
}
