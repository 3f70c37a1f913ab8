/** States of a cluster whose log goes over to etcd's words: one from before the change is in Quoin's own form. */

import type { SnapshotFormat } from '../../server/index.js';
import { readProtocolChange } from '../../state-machine/index.js';
import { QUOIN_SNAPSHOTS } from '../snapshot/quoin-snapshots.js';

export function changingSnapshots(etcd: SnapshotFormat): SnapshotFormat {
  // The view may be older than what the member has applied.
  const formOf = (view: Parameters<SnapshotFormat['announcement']>[0]): SnapshotFormat =>
    readProtocolChange(view) > 0 ? etcd : QUOIN_SNAPSHOTS;
  return {
    announcement: (view) => formOf(view).announcement(view),
    source: (view, header, clock, pace) => formOf(view).source(view, header, clock, pace),
    // Only etcd's are announced with something beside the state.
    sink: (parts) => (parts.snapshot.data.length > 0 ? etcd : QUOIN_SNAPSHOTS).sink(parts),
  };
}
