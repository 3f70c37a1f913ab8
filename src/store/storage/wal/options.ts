import type { LogSink } from '../../../base/platform/index.js';
import type { Checksum } from './checksum.js';

export interface WalOptions {
  readonly checksum: Checksum;
  /** Receives the failures of background work. */
  readonly log?: LogSink;
  /** Size of the first segment of a new log. */
  readonly segmentBytesFirst?: number;
  /** Size up to which segments grow. */
  readonly segmentBytesMax?: number;
}
