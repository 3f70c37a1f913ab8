/** The simulator's surroundings. */
import { createHash } from 'node:crypto';
import { EtcdEntries } from '../../src/formats/index.js';
import type { ClusterProtocol, EtcdSelf } from '../../src/server/index.js';
import { EtcdSnapshots, MemorySpool } from '../../src/server/index.js';
import type { SimulationInput } from '../../src/sim/index.js';

export const environment = {
  sha1: (bytes: Uint8Array): Uint8Array => createHash('sha1').update(bytes).digest(),
  /**
   * Node.js takes what `nextTick` is given once no promise is left that could go on: a wait for all of them, whatever the length of
   * their chains, and cheaper than as many turns as the longest may need. Runs are the same, event by event.
   */
  settle: (): Promise<void> => new Promise((resolve) => process.nextTick(resolve)),
};

/** What etcd's log and states are made of. */
export interface EtcdForms {
  readonly EtcdEntries: typeof EtcdEntries;
  readonly EtcdSnapshots: typeof EtcdSnapshots;
  readonly MemorySpool: typeof MemorySpool;
}

export type Environment = typeof environment & Pick<SimulationInput, 'etcdProtocol'>;

/** The environment of members that speak etcd's protocol. */
export function etcdEnvironmentOf(forms: EtcdForms): Environment {
  return {
    ...environment,
    etcdProtocol: (self: EtcdSelf): ClusterProtocol => ({
      entries: new forms.EtcdEntries(self),
      snapshots: new forms.EtcdSnapshots(async () => new forms.MemorySpool()),
    }),
  };
}

export const etcdEnvironment = etcdEnvironmentOf({ EtcdEntries, EtcdSnapshots, MemorySpool });
