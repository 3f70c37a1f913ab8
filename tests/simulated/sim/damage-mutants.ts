/**
 * Breaches of the rules for finding and repairing damage. Seeds rarely depend on the rules for a donor's index or for a
 * partly written payload, so `repair-donor.test.ts` and `wal-damage.test.ts` guard those.
 */
import type { ClusterMutant } from './cluster-mutants.ts';

function mutant(name: string, file: string, find: string, replace: string): ClusterMutant {
  return {
    name: `damage: ${name}`,
    patches: [{ file, find, replace }],
    clients: { autopilot: true, light: true },
  };
}

const INTEGRITY = 'store/storage/backend/integrity';

export const DAMAGE_MUTANTS: readonly ClusterMutant[] = [
  mutant(
    'checksums are not compared',
    `${INTEGRITY}/record-checksums`,
    'const value = this.#intactValue(table, key, stored)',
    'const value = stored.subarray(0, -TRAILER_BYTES)',
  ),
  mutant(
    'missing records go unnoticed',
    `${INTEGRITY}/tally-reader`,
    'if (difference !== undefined)',
    'if (false)',
  ),
  mutant(
    'a damaged last frame is cut',
    'store/storage/wal/recovery',
    'if (!(await wasWrittenWhole(',
    'if (true || !(await wasWrittenWhole(',
  ),
  mutant(
    'a new log forgets the term',
    'member/lifecycle/repair/install',
    'covering({ term, vote: from,',
    'covering({ term: 0, vote: from,',
  ),
  mutant('a new log allows a second vote', 'member/lifecycle/repair/install', 'vote: from,', 'vote: NOBODY,'),
  mutant(
    'the repair of a database drops the log',
    'member/lifecycle/repair/repair',
    'if (log === undefined) {\n      await installWithNewLog',
    'if (true) {\n      await installWithNewLog',
  ),
  mutant(
    'the mark of a repair stays',
    'member/lifecycle/repair/repair',
    'if (outcome !== undefined)',
    'if (false)',
  ),
];
