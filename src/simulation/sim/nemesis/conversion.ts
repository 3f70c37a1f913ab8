/** Imitates a member that ran etcd and was converted, and so lacks what only Quoin stores (docs/design/private-state.md). */
import { Prng } from '../../../base/stdx/index.ts';
import { UNKNOWN_RELEASE } from '../../../store/membership/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { SimHost } from '../sim-host.ts';

/** Call this before the member takes part. */
export function forgetPrivateState({ lessor, etcdPeers }: StateMachine): void {
  for (const lease of lessor.all()) {
    lease.keptAlive = false;
    lease.remainingTtl = 0;
  }
  etcdPeers.noteFormer(UNKNOWN_RELEASE);
  etcdPeers.areLeasesInDoubt = true;
}

/** Does that at random starts, in a third of the runs. It has its own random numbers, so that it does not shift the other faults. */
export function convertAtRandom(seed: number, hosts: readonly SimHost[], counts: FaultCounts): void {
  const prng = new Prng(seed ^ 0x1b873593);
  if (!prng.chance(1 / 3)) return;
  for (const host of hosts) {
    const { onOpened } = host;
    host.onOpened = (opened) => {
      onOpened?.(opened);
      if (opened.member.machine.lessor.count === 0 || !prng.chance(1 / 2)) return;
      counts.conversions++;
      forgetPrivateState(opened.member.machine);
    };
  }
}
