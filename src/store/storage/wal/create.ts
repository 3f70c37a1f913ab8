/**
 * Creates a log. Its first segment is written under a temporary name, synced and renamed, so that a crash leaves either
 * no log or a complete one.
 */
import type { Disk, Random } from '../../../base/platform/index.ts';
import { ByteWriter } from '../../../base/stdx/index.ts';
import type { HardState } from '../../../raft/index.ts';
import { syncAncestors } from '../ancestors.ts';
import { publishFile } from '../publish.ts';
import { writeAll } from '../write-all.ts';
import { FIRST_FRAME_TAG, FRAME_HEADER_BYTES, sealFrame } from './frame.ts';
import { PREPARE_SLICE_BYTES, PREPARE_SLICE_BYTES_MIN, SEGMENT_BYTES_FIRST } from './limits.ts';
import type { WalOptions } from './options.ts';
import { encodeHeader, encodeRecords, type SnapshotMarker, type WalMetadata } from './record.ts';
import { EMPTY_MARKER } from './replay.ts';
import { fillSlice, PREPARING_NAME, segmentName } from './segment-file.ts';
import { UnwrittenPattern } from './unwritten.ts';

export interface WalCreateOptions extends WalOptions {
  readonly random: Random;
  /** From {@link randomSalt}, if a database must name the log before it exists. */
  readonly salt?: number;
  /** Where the log begins, for a member that starts from a snapshot; at index 0 by default. */
  readonly marker?: SnapshotMarker;
  readonly hardState?: HardState;
}

const EMPTY_HARD_STATE: HardState = { term: 0, vote: 0n, commit: 0 };

/** Makes `dir`, which holds no log, and the first segment in it. Durable when it resolves. */
export async function createFirstSegment(
  disk: Disk,
  dir: string,
  metadata: WalMetadata,
  options: WalCreateOptions,
): Promise<void> {
  await disk.makeDir(dir);
  await removePreparing(disk, dir);
  const segmentBytes = options.segmentBytesFirst ?? SEGMENT_BYTES_FIRST;
  const salt = options.salt ?? randomSalt(options.random);
  // Nothing is known of the frames yet, so the slices are small unless one write fills the segment.
  const sliceBytes = segmentBytes > PREPARE_SLICE_BYTES ? PREPARE_SLICE_BYTES_MIN : segmentBytes;
  const filler = new UnwrittenPattern(salt, 1).slice(sliceBytes);
  const writer = new ByteWriter();
  writer.len = FRAME_HEADER_BYTES;
  encodeHeader(writer, {
    salt,
    segmentBytes,
    segmentBytesMin: segmentBytes,
    isFilled: true,
    metadata,
  });
  encodeRecords(writer, options.hardState ?? EMPTY_HARD_STATE, options.marker ?? EMPTY_MARKER, []);
  sealFrame(writer.buf, writer.len, { chain: 0, segment: 1, sequence: 1 }, FIRST_FRAME_TAG, options.checksum);
  await publishFile(disk, { dir, draft: PREPARING_NAME, name: segmentName(1) }, async (file) => {
    for (let at = 0; at < segmentBytes;) at = await fillSlice(file, at, segmentBytes, filler);
    await writeAll(file, writer.view());
  });
  await syncAncestors(disk, dir);
}

/** Removes what a crash left of a segment under preparation. */
export async function removePreparing(disk: Disk, dir: string): Promise<void> {
  const names = await disk.list(dir);
  if (names.includes(PREPARING_NAME)) await disk.remove(`${dir}/${PREPARING_NAME}`);
}

/**
 * A random tag that is neither zero (as empty disk is) nor the first frame's, which is odd. It is even, which tells the log
 * from those of releases up to 0.8.
 */
export function randomSalt(random: Random): number {
  const bytes = random.bytes(4);
  return (bytes[0]! | 3) - 1 + bytes[1]! * 256 + bytes[2]! * 65536 + bytes[3]! * 16777216;
}
