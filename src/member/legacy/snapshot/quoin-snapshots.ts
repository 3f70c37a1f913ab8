/** The snapshot format of release 0.1: the stream of `snapshot-format.ts`, with no data in the Raft message. */

import { EMPTY_BYTES } from '../../../base/stdx/index.js';
import type { SnapshotFormat } from '../../server/index.js';
import { SnapshotBody } from './snapshot-body.js';
import { SnapshotIntake } from './snapshot-intake.js';

export const QUOIN_SNAPSHOTS: SnapshotFormat = {
  announcement: () => EMPTY_BYTES,
  source: (view, header, clock, pace) => new SnapshotBody(view, header, clock, pace),
  sink: (parts) => new SnapshotIntake(parts),
};
