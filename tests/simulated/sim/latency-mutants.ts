/** Leaders that are unfair, or that hand over at the wrong time. Each names the situation that reveals it. */
import type { ClusterMutant } from './cluster-mutants.ts';
import { SITUATIONS, type Situation } from './latency/plan.ts';
import type { Patch } from './patched-simulator.ts';

const STALLED = 'member/server/stall/stalled-leader';
const ALWAYS_URGENT: Patch = { file: STALLED, find: '|| isBlocked()', replace: '|| true' };

function mutant(name: string, situation: Situation, ...patches: Patch[]): ClusterMutant {
  const seed = SITUATIONS.length + SITUATIONS.indexOf(situation);
  return { name: `latency: ${name}`, patches, clients: { latency: true }, seed };
}

export const LATENCY_MUTANTS: readonly ClusterMutant[] = [
  // As in release 0.8, the leader's own proposals wait for an idle log, and forwarded ones keep it busy.
  mutant(
    'forwarded writes starve the leader’s own',
    'the disks are equal',
    {
      file: 'member/server/request-batcher',
      find: '#propose(bytesMax: number): void {',
      replace:
        "#propose(bytesMax: number): void { if (this.#parts.node.role === 'leader' && this.#parts.writer.busy) return;",
    },
    {
      file: 'member/server/member',
      find: 'this.#parts.publication.noteDurable();',
      replace: 'this.#parts.publication.noteDurable(); this.#parts.batcher.schedule();',
    },
  ),
  // As in release 0.8, any voter counts as a successor.
  mutant(
    'the leader hands over when all disks stall',
    'all disks stall',
    {
      file: STALLED,
      find: 'logMs, this.#withBetterLog(now - graceMs)',
      replace: 'logMs, this.#otherVoters()',
    },
    ALWAYS_URGENT,
  ),
  mutant(
    'a leader hands over although it can hide its stall',
    'the disk of the leader stalls',
    ALWAYS_URGENT,
  ),
  mutant('a leader whose log alone stalls stays', 'the disk of the leader stalls until its budget is used', {
    file: STALLED,
    find: 'const isLogDue = isLong || stalls.isLogOverdue;',
    replace: 'const isLogDue = false;',
  }),
  mutant('a leader whose backend alone stalls stays', 'the backend of the leader stalls', {
    file: STALLED,
    find: 'backendMs >= commitMsMax() &&',
    replace: 'false &&',
  }),
  {
    ...mutant('leases run out while the leader cannot renew them', 'all disks stall', {
      file: 'member/server/lease/lease-keeper',
      find: '|| isStuck',
      replace: '',
    }),
    seed: 85,
  },
  {
    ...mutant('leases run out behind a renewal that waits for its entry', 'all disks stall', {
      file: 'member/server/lease/lease-keeper',
      find: 'waitsLong ? lastIndex : commitIndex',
      replace: 'commitIndex',
    }),
    seed: 85,
  },
];
