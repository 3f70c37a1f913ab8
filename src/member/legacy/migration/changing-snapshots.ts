/**
 * The snapshot format of a cluster that may switch to etcd's protocol. Snapshots from before the switch use the legacy
 * format.
 */

import { readProtocolChange } from '../../../store/state-machine/index.js';
import type { SnapshotFormat } from '../../server/index.js';
import { QUOIN_SNAPSHOTS } from '../snapshot/quoin-snapshots.js';

export function changingSnapshots(etcd: SnapshotFormat): SnapshotFormat {
  // The view may be older than what the member has applied.
  const formOf = (view: Parameters<SnapshotFormat['announcement']>[0]): SnapshotFormat =>
    readProtocolChange(view) > 0 ? etcd : QUOIN_SNAPSHOTS;
  return {
    announcement: (view) => formOf(view).announcement(view),
    source: (view, header, clock, pace) => formOf(view).source(view, header, clock, pace),
    // Only a snapshot in etcd's format has data in its Raft message.
    sink: (parts) => (parts.snapshot.data.length > 0 ? etcd : QUOIN_SNAPSHOTS).sink(parts),
  };
}
