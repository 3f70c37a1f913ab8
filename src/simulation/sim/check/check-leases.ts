/** Members that have applied the same entries have the same leases, with the same keys. */

import { decodeLatin1 } from '../../../base/stdx/index.ts';
import { keysOfLease, type StateMachine } from '../../../store/state-machine/index.ts';
import { demand } from '../violation.ts';

function leasesOf({ lessor, store }: StateMachine, withCheckpoints: boolean): string {
  const lines = [...lessor.all()].map((lease) => {
    const keys = keysOfLease(store, lease).map(decodeLatin1);
    const checkpoint = withCheckpoints ? `${lease.remainingTtl} ${lease.keptAlive}` : '';
    return `${lease.id} ${lease.ttl} ${checkpoint} ${keys}`;
  });
  return lines.sort().join('\n');
}

export function checkLeases(machines: readonly StateMachine[]): void {
  const byIndex = new Map<number, string>();
  // A member that has run etcd lacks the checkpoints.
  const withCheckpoints = machines.every(({ etcdPeers }) => etcdPeers.lastRelease === '');
  for (const machine of machines) {
    const leases = leasesOf(machine, withCheckpoints);
    const other = byIndex.get(machine.appliedIndex) ?? leases;
    demand(leases === other, () => `two members have different leases:\n${leases}\nand\n${other}`);
    byIndex.set(machine.appliedIndex, leases);
  }
}
