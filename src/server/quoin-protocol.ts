/** The protocol of the first release: it stands in for whatever a protocol leaves open. */
import { QuoinEntries } from './log/quoin-entries.js';
import type { ClusterProtocol } from './protocol.js';
import { QUOIN_SNAPSHOTS } from './snapshot/quoin-snapshots.js';

export function completeProtocol(given: ClusterProtocol | undefined): Required<ClusterProtocol> {
  return {
    entries: given?.entries ?? new QuoinEntries(),
    snapshots: given?.snapshots ?? QUOIN_SNAPSHOTS,
    words: given?.words,
  };
}
