/** Decides whether the invalid bytes at the end of a log are a write that a crash interrupted, or damage. */
import { copyOf, putUint32LE } from '../../../base/stdx/index.ts';
import type { Checksum } from './checksum.ts';
import { FRAME_HEADER_BYTES, type FrameHeader, isIntactFrame } from './frame.ts';
import type { SegmentReader } from './segment-reader.ts';
import { PATTERN_BYTES, type UnwrittenPattern } from './unwritten.ts';

/**
 * True if a whole frame may once have been at `at` in a segment that was filled with `pattern`. `header` is undefined
 * unless the bytes there begin the frame that the log expects.
 */
export async function wasWrittenWhole(
  reader: SegmentReader,
  at: number,
  header: FrameHeader | undefined,
  pattern: UnwrittenPattern,
  checksum: Checksum,
): Promise<boolean> {
  if (at + FRAME_HEADER_BYTES + PATTERN_BYTES > reader.size) return false;
  if ((await pattern.find(reader, at, at + FRAME_HEADER_BYTES, true)) !== undefined) return false;
  if (header === undefined) return true;
  const claimedEnd = at + FRAME_HEADER_BYTES + header.payloadBytes;
  if (claimedEnd % PATTERN_BYTES !== 0 || claimedEnd > reader.size) return true;
  const unwritten = await pattern.find(reader, at, claimedEnd, true);
  if (unwritten === undefined) return true;
  // The frame may look unfinished only because its length is damaged.
  const frameBytes = unwritten - at;
  await reader.load(at, frameBytes);
  const frame = copyOf(reader.bytes, 0, frameBytes);
  const payloadBytes = frameBytes - FRAME_HEADER_BYTES;
  putUint32LE(frame, 4, payloadBytes);
  return isIntactFrame(frame, 0, frameBytes, { ...header, payloadBytes }, checksum);
}
