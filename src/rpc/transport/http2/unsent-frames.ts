/**
 * Takes the frames of reset streams out of a connection's output before it is written. A client may count them as an
 * attack: Node.js gives up its connection after about a thousand. It provokes them itself, because it cancels a call
 * by ending it and then resetting it, and the end is answered before the reset is parsed.
 */
import { Flag, FRAME_HEADER_BYTES, FrameType, readUint31 } from './frame.ts';
import { changesTable } from './hpack-encoder.ts';

/** Frames in a buffer, with pieces of their payloads that belong at certain positions of it. */
export interface UnsentOutput {
  readonly buf: Uint8Array;
  readonly len: number;
  readonly pieces: Uint8Array[];
  readonly positions: number[];
  /** The output begins with so many bytes of a frame whose beginning has been written. */
  readonly restBytes: number;
}

export interface Withdrawal {
  /** What is left in the buffer. */
  readonly len: number;
  /** The payload of the DATA frames, which the flow-control window gets back. */
  readonly dataBytes: number;
  /** True if the peer will miss a change of its HPACK table. */
  readonly missesTableChange: boolean;
}

interface Extent {
  readonly start: number;
  readonly end: number;
  readonly firstPiece: number;
  readonly endPiece: number;
}

const lengthAt = (buf: Uint8Array, at: number): number =>
  (buf[at]! << 16) | (buf[at + 1]! << 8) | buf[at + 2]!;

/** The first extent is the rest of a written frame, and may be empty. Each other one is a frame. */
function extentsOf({ buf, len, pieces, positions, restBytes }: UnsentOutput): Extent[] {
  const extents: Extent[] = [];
  let at = 0;
  let piece = 0;
  for (let bytes = restBytes; ; bytes = FRAME_HEADER_BYTES + lengthAt(buf, at)) {
    const [start, firstPiece] = [at, piece];
    for (; piece < pieces.length && positions[piece]! - at < bytes; piece++) {
      bytes -= positions[piece]! - at + pieces[piece]!.length;
      at = positions[piece]!;
    }
    at += bytes;
    extents.push({ start, end: at, firstPiece, endPiece: piece });
    if (at >= len) return extents;
  }
}

/** Removes the frames of these streams in place. It keeps a header block that others depend on, or that has several frames. */
export function withdrawFrames(output: UnsentOutput, streamIds: ReadonlySet<number>): Withdrawal {
  const { buf, pieces, positions } = output;
  const extents = extentsOf(output);
  const withdrawn = new Set<Extent>();
  let dataBytes = 0;
  let missesTableChange = false;
  let isBlockKept = false;
  for (const extent of extents.slice(1).reverse()) {
    const { start, end } = extent;
    const type = buf[start + 3];
    let isWithdrawn = streamIds.has(readUint31(buf, start + 5));
    if (type === FrameType.HEADERS || type === FrameType.CONTINUATION) {
      isWithdrawn &&= type === FrameType.HEADERS && (buf[start + 4]! & Flag.END_HEADERS) !== 0;
      const isChange = isWithdrawn && changesTable(buf, start + FRAME_HEADER_BYTES, end);
      if (isChange && isBlockKept) continue;
      missesTableChange ||= isChange;
      isBlockKept ||= !isWithdrawn;
    }
    if (!isWithdrawn) continue;
    withdrawn.add(extent);
    if (type === FrameType.DATA) dataBytes += lengthAt(buf, start);
  }
  let len = 0;
  let pieceCount = 0;
  for (const { start, end, firstPiece, endPiece } of extents.filter((each) => !withdrawn.has(each))) {
    if (len < start) buf.copyWithin(len, start, end);
    for (let i = firstPiece; i < endPiece; i++, pieceCount++) {
      pieces[pieceCount] = pieces[i]!;
      positions[pieceCount] = positions[i]! - start + len;
    }
    len += end - start;
  }
  pieces.length = positions.length = pieceCount;
  return { len, dataBytes, missesTableChange };
}
