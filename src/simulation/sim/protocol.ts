/** The protocols that a simulated cluster can run. */
import { FROZEN_LEGACY_PROTOCOL, LEGACY_PROTOCOL, QuoinEntries } from '../../member/legacy/index.js';
import type { EntryFormat, LegacyProtocol } from '../../member/server/index.js';

/**
 * `etcd` is what a new cluster uses. `legacy` is the protocol of release 0.1. A `migrating` cluster starts with the legacy
 * protocol and switches to etcd's during the run.
 */
export type SimProtocol = 'etcd' | 'legacy' | 'migrating';

export function legacyProtocolOf(protocol: SimProtocol): LegacyProtocol | undefined {
  if (protocol === 'etcd') return undefined;
  return protocol === 'legacy' ? FROZEN_LEGACY_PROTOCOL : LEGACY_PROTOCOL;
}

/** For reading the log of a cluster with the legacy protocol. */
export function legacyEntryFormat(): EntryFormat {
  return new QuoinEntries();
}
