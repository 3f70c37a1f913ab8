/** Fingerprints of the entries in blocks, by which a member recognizes the log of its own cluster incarnation. */
import { crc32c } from '../../../base/stdx/index.ts';
import { isRequest } from './link.ts';
import type { Fingerprint } from './records.ts';
import { type Block, BlockCursor } from './segment.ts';

/** Moves a cursor to the entry `index`, if one of the blocks has it. */
export function cursorAt(blocks: readonly Block[], index: number): BlockCursor | undefined {
  const block = blocks.findLast(({ firstIndex }) => firstIndex <= index);
  if (block === undefined || block.index < index) return undefined;
  const cursor = new BlockCursor(block);
  while (cursor.index < index) cursor.next();
  return cursor;
}

export function fingerprintAt(blocks: readonly Block[], index: number): Fingerprint | undefined {
  const entry = cursorAt(blocks, index);
  return entry && { index, term: entry.term, crc: crc32c(entry.data) };
}

/** Returns the fingerprint of the last request. */
export function lastFingerprint(blocks: readonly Block[]): Fingerprint | undefined {
  for (const block of blocks.toReversed()) {
    let index: number | undefined;
    for (const entry = new BlockCursor(block); entry.next();) {
      if (isRequest(entry)) index = entry.index;
    }
    if (index !== undefined) return fingerprintAt([block], index);
  }
  return undefined;
}
