/**
 * The snapshot format of etcd's protocol: an etcd database file, with the membership repeated in the Raft message,
 * which is where etcd up to 3.6 reads it.
 */

import type { Clock } from '../../../base/platform/index.js';
import { encodeUtf8 } from '../../../base/stdx/index.js';
import { clusterVersionOf, v2StoreOf } from '../../../store/formats/index.js';
import { Cluster } from '../../../store/membership/index.js';
import type { BackendReader, BackendSnapshot } from '../../../store/mvcc/index.js';
import { Persisted } from '../../../store/state-machine/index.js';
import type { Pace } from '../maintenance/pacing.js';
import type { SnapshotFormat, SnapshotSink, SnapshotSource } from '../protocol.js';
import { DatabaseSink } from './database-sink.js';
import { DatabaseSource } from './database-source.js';
import type { OpenSpool } from './spool.js';
import type { SnapshotIntakeParts } from './state-staging.js';

export class EtcdSnapshots implements SnapshotFormat {
  readonly #openSpool: OpenSpool;
  readonly #onV2Keys: () => void;

  /**
   * `openSpool` opens the buffer for one incoming database at a time. `onV2Keys` is called if a snapshot has v2 keys.
   */
  constructor(openSpool: OpenSpool, onV2Keys: () => void = () => {}) {
    this.#onV2Keys = onV2Keys;
    this.#openSpool = openSpool;
  }

  announcement(view: BackendReader): Uint8Array {
    const cluster = new Cluster();
    new Persisted(cluster).restore(view);
    return encodeUtf8(v2StoreOf(cluster, clusterVersionOf(view)));
  }

  source(view: BackendSnapshot, clock: Clock, pace: Pace): SnapshotSource {
    return new DatabaseSource(view, clock, pace);
  }

  sink(parts: SnapshotIntakeParts): SnapshotSink {
    return new DatabaseSink(parts, this.#openSpool(), this.#onV2Keys);
  }
}
