/** States between members of a cluster that release 0.1 began: the stream of `snapshot-format.ts`, and nothing beside it. */

import type { SnapshotFormat } from '../../server/index.js';
import { EMPTY_BYTES } from '../../stdx/index.js';
import { SnapshotBody } from './snapshot-body.js';
import { SnapshotIntake } from './snapshot-intake.js';

export const QUOIN_SNAPSHOTS: SnapshotFormat = {
  announcement: () => EMPTY_BYTES,
  source: (view, header, clock, pace) => new SnapshotBody(view, header, clock, pace),
  sink: (parts) => new SnapshotIntake(parts),
};
