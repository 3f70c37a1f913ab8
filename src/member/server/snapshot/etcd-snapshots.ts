/**
 * The snapshot format of etcd's protocol: an etcd database file, with the membership repeated in the Raft message,
 * which is where etcd up to 3.6 reads it.
 */

import type { Clock } from '../../../base/platform/index.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { clusterVersionOf, v2StoreOf } from '../../../store/formats/index.ts';
import { Cluster } from '../../../store/membership/index.ts';
import type { BackendReader, BackendSnapshot } from '../../../store/mvcc/index.ts';
import { Persisted } from '../../../store/state-machine/index.ts';
import type { Pace } from '../maintenance/pacing.ts';
import type { SnapshotFormat, SnapshotSink, SnapshotSource } from '../protocol.ts';
import { DatabaseSink } from './database-sink.ts';
import { DatabaseSource } from './database-source.ts';
import type { OpenSpool } from './spool.ts';
import type { SnapshotIntakeParts } from './state-staging.ts';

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
