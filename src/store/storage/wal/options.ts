import type { LogSink } from '../../../base/platform/index.js';
import type { Checksum } from './checksum.js';

export interface WalOptions {
  readonly checksum: Checksum;
  /** Receives the failures of background work. */
  readonly log?: LogSink;
  /**
   * Fills segments with zeros and recycles them, as release 0.2 did, so that a damaged last frame looks unfinished. This
   * exists only because that release's Raft Lab links must replay event by event.
   */
  readonly leavesUnmarked?: boolean;
  /** Size of the first segment of a new log. */
  readonly segmentBytesFirst?: number;
  /** Size up to which segments grow. */
  readonly segmentBytesMax?: number;
}
