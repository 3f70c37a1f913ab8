/** Traffic with each other member, counted for metrics. */

import { BucketHistogram, exponentialBounds } from '../../base/stdx/index.ts';
import { NOBODY } from '../../raft/index.ts';
import { PEERS_COUNTED_MAX } from './limits.ts';
import { RoundTrips } from './round-trips.ts';

/** Snapshots in one direction. */
export class SnapshotCounters {
  underWay = 0;
  succeeded = 0;
  failed = 0;
  readonly seconds = new BucketHistogram(exponentialBounds(0.1, 2, 10));
}

/** Counts the end of a snapshot transfer. */
function noteEnd(counters: SnapshotCounters, ok: boolean, tookMs: number): void {
  counters.underWay--;
  if (!ok) {
    counters.failed++;
    return;
  }
  counters.succeeded++;
  counters.seconds.observe(tookMs / 1000);
}

export class PeerCounters {
  /** Bytes of messages and snapshots. */
  sentBytes = 0;
  /** Messages and snapshots that could not be sent, and streams to the peer that broke. */
  failedSends = 0;
  receivedBytes = 0;
  /** Streams from the peer that were closed because of invalid data. */
  failedReceives = 0;
  /** How often the peer became inactive. */
  disconnections = 0;
  readonly roundTrips = new RoundTrips();
  readonly sentSnapshots = new SnapshotCounters();
  readonly receivedSnapshots = new SnapshotCounters();

  /** As in etcd, the bytes of a snapshot count once it is complete. */
  noteSnapshotSent(ok: boolean, bytes: number, tookMs: number): void {
    noteEnd(this.sentSnapshots, ok, tookMs);
    if (ok) this.sentBytes += bytes;
    else this.failedSends++;
  }

  noteSnapshotReceived(ok: boolean, bytes: number, tookMs: number): void {
    noteEnd(this.receivedSnapshots, ok, tookMs);
    if (ok) this.receivedBytes += bytes;
  }
}

/**
 * Counters by member. Former members stay, because counters must not decrease. Members beyond the limit share the id
 * {@link NOBODY}.
 */
export class PeerCounterTable {
  readonly #byPeer = new Map<bigint, PeerCounters>();

  of(peer: bigint): PeerCounters {
    const known = this.#byPeer.get(peer);
    if (known !== undefined) return known;
    if (peer !== NOBODY && this.#byPeer.size >= PEERS_COUNTED_MAX) return this.of(NOBODY);
    const counters = new PeerCounters();
    this.#byPeer.set(peer, counters);
    return counters;
  }

  all(): IterableIterator<[bigint, PeerCounters]> {
    return this.#byPeer.entries();
  }
}
