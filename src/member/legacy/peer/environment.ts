/** The dependencies that all parts of the network share. */

import type { ByteStream, Clock, Random } from '../../../base/platform/index.js';
import type { FlushQueue } from '../../../rpc/transport/index.js';
import type { PeerCounterTable, PeerLog } from '../../peer/index.js';
import type { Self, StreamNumber } from './handshake.js';

/** Begins a connection to a peer URL; undefined if the URL is of a kind that cannot be reached. */
export type PeerConnector = (url: string) => ByteStream | undefined;

/** A checksum that can be continued: `update(bytes, seed, start, end)`. `id` says which one, on the wire. */
export interface SnapshotChecksum {
  readonly id: number;
  update(bytes: Uint8Array, seed: number, start: number, end: number): number;
}

export interface PeerEnvironment {
  readonly self: Self;
  /** Numbers a new stream of ours. */
  readonly nextStream: () => StreamNumber;
  /** Never throws, see {@link careful}. */
  readonly connect: PeerConnector;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: PeerLog;
  readonly counters: PeerCounterTable;
  readonly flushQueue: FlushQueue;
  readonly checksum: SnapshotChecksum;
  /** A peer silent for so long is gone; also bounds how long a connection may take to be made. */
  readonly electionMs: number;
  /** Largest message sent or taken. */
  readonly messageBytesMax: number;
}

/**
 * Wraps a connector so that an exception means "cannot connect". Links are created whenever a membership change is
 * applied or replayed, so an exception caused by one URL would stop every member permanently.
 */
export function careful(connect: PeerConnector, log: PeerLog): PeerConnector {
  return (url) => {
    try {
      return connect(url);
    } catch (error) {
      log.warn(`connector ${url}`, 'a peer URL cannot be connected to', { url, error: String(error) });
      return undefined;
    }
  };
}
