/**
 * The link of an entry is a hash of the last request up to it. Each request has a unique ID, so two logs with the same
 * link at an index are equal up to there. A segment's name has the links before and after it, which chains segments.
 */

import { crc32c, encodeUtf8 } from '../../../base/stdx/index.ts';
import { EntryKind } from '../../../raft/index.ts';
import { type Block, BlockCursor } from './segment.ts';

/** Empty entries and conf changes can be the same in two cluster incarnations, and do not change a restored state. */
export const isRequest = ({ kind, data }: { kind: EntryKind; data: Uint8Array }): boolean =>
  kind === EntryKind.NORMAL && data.length > 0;

export function linkOf(index: number, term: number, data: Uint8Array): string {
  // Zero stands for an unknown link in names.
  const hash = crc32c(data, crc32c(encodeUtf8(`${index} ${term} `))) >>> 0 || 1;
  return hash.toString(16).padStart(8, '0');
}

/** `blocks` are consecutive, and `linkBefore` is the link of the entry before them. */
export function linkAt(blocks: readonly Block[], index: number, linkBefore: string): string {
  for (const block of blocks.toReversed()) {
    if (block.firstIndex > index) continue;
    let last: Parameters<typeof linkOf> | undefined;
    for (const entry = new BlockCursor(block); entry.index < index && entry.next();) {
      if (isRequest(entry)) last = [entry.index, entry.term, entry.data];
    }
    if (last !== undefined) return linkOf(...last);
  }
  return linkBefore;
}

/** An unknown link contradicts nothing. */
export const contradicts = (a: string, b: string): boolean => a !== '' && b !== '' && a !== b;
