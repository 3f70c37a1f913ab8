/** Faults that only small memory, auto-compaction, the index image and clients' snapshots can show. */
import type { ClusterMutant } from './cluster-mutants.ts';

function mutant(name: string, file: string, find: string, replace: string, light = true): ClusterMutant {
  return { name: `limits: ${name}`, patches: [{ file, find, replace }], clients: { limits: true, light } };
}

function withdrawing(name: string, file: string, find: string, replace: string): ClusterMutant {
  const patches = [{ file: `member/lifecycle/withdrawal/${file}`, find, replace }];
  return { name: `limits: ${name}`, patches, scenarios: 'small-member' };
}

export const LIMIT_MUTANTS: readonly ClusterMutant[] = [
  mutant(
    'auto-compaction keeps no period',
    'member/server/maintenance/auto-compactor',
    'advanceTo(policy.periodMs)',
    'advanceTo(0)',
  ),
  mutant(
    "a client's snapshot does not wait for the backend",
    'member/api/v3/maintenance/snapshot',
    'if (committed < index)',
    'if (false)',
  ),
  mutant(
    'an index image forgets the versions of keys',
    'store/mvcc/index-image/image-reader',
    'setLife(id, createRevision, version,',
    'setLife(id, createRevision, 1,',
  ),
  mutant(
    "a response's file is read from the wrong place",
    'base/stdx/piece',
    'next = { file, start, length: piece.bytes.length };',
    'next = { file, start: 0, length: piece.bytes.length };',
    false,
  ),
  withdrawing(
    'a member withdraws and leaves its alarm raised',
    'shortage-monitor',
    'return this.#liftAlarm();',
    ';',
  ),
  withdrawing(
    'a member that has withdrawn ignores a lost quorum',
    'decisions',
    "absence.isNeeded ? 'needed' : undefined",
    'undefined',
  ),
];
