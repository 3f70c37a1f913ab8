/** Reads the frames of a segment again while the log is in use. */
import type { Disk } from '../../../base/platform/index.ts';
import type { Checksum } from './checksum.ts';
import { CorruptWalError } from './errors.ts';
import { FRAME_HEADER_BYTES, isIntactFrame, readFrameHeader } from './frame.ts';
import type { UsedSegment } from './recovery.ts';
import { SegmentReader } from './segment-reader.ts';

/**
 * Verifies what had been written when it began, and awaits `pause` before each read. Rejects with
 * {@link CorruptWalError}, with DiskError, or with what `pause` rejects with.
 */
export async function scrubSegment(
  disk: Disk,
  { path, number, bytes, endOffset }: UsedSegment,
  checksum: Checksum,
  pause: () => Promise<void>,
): Promise<void> {
  const file = await disk.open(path, 'read');
  try {
    const size = await file.size();
    if (size < bytes) throw new CorruptWalError(path, size, `the file has ${size} bytes of ${bytes}`);
    const reader = new SegmentReader(file, endOffset);
    const load = async (at: number, length: number): Promise<void> => {
      await pause();
      await reader.load(at, length);
    };
    let chain: number | undefined;
    for (let at = 0; at < endOffset;) {
      if (!reader.has(at, FRAME_HEADER_BYTES)) await load(at, FRAME_HEADER_BYTES);
      const header = readFrameHeader(reader.bytes, at - reader.base, reader.filled);
      const frameBytes = FRAME_HEADER_BYTES + (header?.payloadBytes ?? 0);
      const isInPlace = header?.segment === number && header.chain === (chain ?? header.chain);
      if (isInPlace && !reader.has(at, frameBytes)) await load(at, frameBytes);
      if (!isInPlace || !isIntactFrame(reader.bytes, at - reader.base, reader.filled, header, checksum)) {
        throw new CorruptWalError(path, at, 'a frame does not match its checksum');
      }
      chain = header.crc;
      at += frameBytes;
    }
  } finally {
    await file.close();
  }
}
