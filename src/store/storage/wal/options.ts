import type { LogSink } from '../../../base/platform/index.ts';
import type { Checksum } from './checksum.ts';

export interface WalOptions {
  readonly checksum: Checksum;
  /** Receives the failures of background work. */
  readonly log?: LogSink;
  /** Size of the first segment of a new log. */
  readonly segmentBytesFirst?: number;
  /** Size up to which segments grow. */
  readonly segmentBytesMax?: number;
}
