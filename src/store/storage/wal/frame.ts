/**
 * The frame: what one write puts into a segment. It begins at a multiple of eight bytes with a header of 32:
 *
 *     0  u32 crc            of all that follows up to the frame's end, starting from the salt
 *     4  u32 payloadBytes   a multiple of eight
 *     8  u32 chain          crc of the frame before
 *    12  u32 segment        number of the segment this frame was written for
 *    16  u64 sequence       number of the frame in the log's whole life
 *    24  u32 checksum id
 *    28  u32 tag            the salt; in a segment's first frame a magic number, and crc starts from 0
 *
 * A frame can be judged alone (crc) and in its place (segment, sequence, chain). Since the next frame is written only
 * when the last one is durable, an invalid frame followed anywhere by a valid one was durable once: that is damage. An
 * invalid frame followed by none is cut only if part of it was never written (last-frame.ts). Old releases recycled
 * files, and frames of the earlier use carry another segment number.
 * The salt is random: a client cannot store a value that looks like a frame.
 */
import { assert, putUint32LE, readUint32LE } from '../../../base/stdx/index.ts';
import type { Checksum } from './checksum.ts';

export const FRAME_HEADER_BYTES = 32;
/** 'QWAL', little-endian. */
export const FIRST_FRAME_TAG = 0x4c415751;

export interface FrameHeader {
  readonly crc: number;
  readonly payloadBytes: number;
  readonly chain: number;
  readonly segment: number;
  readonly sequence: number;
  readonly checksumId: number;
  readonly tag: number;
}

/** Fills the header of the frame that occupies `buf[0, frameBytes)` and returns its crc. */
export function sealFrame(
  buf: Uint8Array,
  frameBytes: number,
  place: { readonly chain: number; readonly segment: number; readonly sequence: number },
  tag: number,
  checksum: Checksum,
): number {
  assert(frameBytes % 8 === 0, 'frames are multiples of eight bytes');
  putUint32LE(buf, 4, frameBytes - FRAME_HEADER_BYTES);
  putUint32LE(buf, 8, place.chain);
  putUint32LE(buf, 12, place.segment);
  putUint32LE(buf, 16, place.sequence % 4294967296);
  putUint32LE(buf, 20, Math.floor(place.sequence / 4294967296));
  putUint32LE(buf, 24, checksum.id);
  putUint32LE(buf, 28, tag);
  const crc = checksum.update(buf, crcSeedOf(tag), 4, frameBytes);
  putUint32LE(buf, 0, crc);
  return crc;
}

function crcSeedOf(tag: number): number {
  return tag === FIRST_FRAME_TAG ? 0 : tag;
}

/** The header at `at`, or undefined when no whole header fits before `end`. Nothing is verified. */
export function readFrameHeader(bytes: Uint8Array, at: number, end: number): FrameHeader | undefined {
  if (at + FRAME_HEADER_BYTES > end) return undefined;
  return {
    crc: readUint32LE(bytes, at),
    payloadBytes: readUint32LE(bytes, at + 4),
    chain: readUint32LE(bytes, at + 8),
    segment: readUint32LE(bytes, at + 12),
    sequence: readUint32LE(bytes, at + 16) + readUint32LE(bytes, at + 20) * 4294967296,
    checksumId: readUint32LE(bytes, at + 24),
    tag: readUint32LE(bytes, at + 28),
  };
}

/** True if the frame that begins at `at` is whole and unchanged, wherever it belongs. */
export function isIntactFrame(
  bytes: Uint8Array,
  at: number,
  end: number,
  header: FrameHeader,
  checksum: Checksum,
): boolean {
  const { payloadBytes } = header;
  if (payloadBytes % 8 !== 0 || payloadBytes > end - at - FRAME_HEADER_BYTES) return false;
  if (header.checksumId !== checksum.id) return false;
  const frameEnd = at + FRAME_HEADER_BYTES + payloadBytes;
  return checksum.update(bytes, crcSeedOf(header.tag), at + 4, frameEnd) === header.crc;
}

/**
 * Returns the next offset in `bytes[from, end)` where a frame header of `segment` may begin, or undefined. The frame
 * itself may be incomplete.
 */
export function findHeader(
  bytes: Uint8Array,
  from: number,
  end: number,
  segment: number,
  salt: number,
): number | undefined {
  const b0 = salt & 255;
  const b1 = (salt >>> 8) & 255;
  for (let at = from; at + FRAME_HEADER_BYTES <= end; at += 8) {
    if (bytes[at + 28] !== b0 || bytes[at + 29] !== b1) continue;
    if (readUint32LE(bytes, at + 28) === salt && readUint32LE(bytes, at + 12) === segment) return at;
  }
  return undefined;
}
