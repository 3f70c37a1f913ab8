/** Breaches of the rules for members without data, and of the autopilot's. */
import type { ClusterMutant } from './cluster-mutants.ts';

function mutant(name: string, file: string, find: string, replace: string): ClusterMutant {
  return {
    name,
    patches: [{ file: `member/lifecycle/${file}`, find, replace }],
    clients: { autopilot: true },
  };
}

export const AUTOPILOT_MUTANTS: readonly ClusterMutant[] = [
  mutant(
    'a majority of empty members creates a new cluster',
    'autopilot/founding',
    'if (missing.length > 0)',
    'if (missing.length > founders.length / 2)',
  ),
  mutant(
    'a member that lost its disk takes its old id',
    'autopilot/enrolment',
    "if (verdict === 'never-ran')",
    "if (verdict === 'never-ran' || verdict === 'ran')",
  ),
  mutant(
    'a member without a leader takes its old id unasked',
    'autopilot/enrolment',
    "verdict === 'never-ran' ? this.#take",
    'true ? this.#take',
  ),
  mutant(
    'a member takes an id that has voted but never announced itself',
    'autopilot/enrolment',
    "if (ownEntry.name !== '' || isMarked(this.#parts.sha1, ownEntry.id))",
    'if (false)',
  ),
  mutant('a learner is never promoted', 'autopilot/member-id', '(isMarked ? 0n : 1n)', '1n'),
  {
    ...mutant(
      'a member that is gone and not wanted stays',
      'autopilot/autopilot',
      'if (gone !== undefined)',
      'if (false)',
    ),
    scenarios: 'autopilot',
  },
  {
    ...mutant(
      'a learner that is gone blocks the next one',
      'autopilot/enrolment',
      'if (isStuck)',
      'if (false)',
    ),
    scenarios: 'autopilot',
  },
];
