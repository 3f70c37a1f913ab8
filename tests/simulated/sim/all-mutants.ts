/** All mutants, and the seeds that have revealed them. */
import { readFileSync } from 'node:fs';
import { ANNOUNCEMENT_MUTANTS } from './announcement-mutants.ts';
import { AUTOPILOT_MUTANTS } from './autopilot-mutants.ts';
import { BACKUP_MUTANTS } from './backup-mutants.ts';
import { CLUSTER_MUTANTS, type ClusterMutant } from './cluster-mutants.ts';
import { DAMAGE_MUTANTS } from './damage-mutants.ts';
import { DEADLINE_MUTANTS } from './deadline-mutants.ts';
import { ETCD_MUTANTS } from './etcd-mutants.ts';
import { FAILOVER_MUTANTS } from './failover-mutants.ts';
import { LATENCY_MUTANTS } from './latency-mutants.ts';
import { LIMIT_MUTANTS } from './limit-mutants.ts';
import { LINK_MUTANTS } from './link-mutants.ts';
import { LOCK_MUTANTS } from './lock-mutants.ts';
import { MISTAKE_MUTANTS } from './mistake-mutants.ts';
import { MUTANTS } from './mutants.ts';
import { PRIORITY_MUTANTS } from './priority-mutants.ts';
import { RENEWAL_MUTANTS } from './renewal-mutants.ts';

/** The simulated time of each seed. */
export const MUTANT_MINUTES = 0.5;

/** The seed, or the title of the scenario, that last revealed each mutant. Trying it first keeps the gate short. */
export const RECORD = new URL('./mutant-seeds.json', import.meta.url);
export const readRecordedSeeds = (): Record<string, number | string> =>
  JSON.parse(readFileSync(RECORD, 'utf8'));

/** The mutants that patch the product. */
export const PATCHING_MUTANTS: readonly ClusterMutant[] = [
  ...CLUSTER_MUTANTS,
  ...ETCD_MUTANTS,
  ...AUTOPILOT_MUTANTS,
  ...LOCK_MUTANTS,
  ...LIMIT_MUTANTS,
  ...DAMAGE_MUTANTS,
  ...MISTAKE_MUTANTS,
  ...BACKUP_MUTANTS,
  ...FAILOVER_MUTANTS,
  ...LINK_MUTANTS,
  ...DEADLINE_MUTANTS,
  ...ANNOUNCEMENT_MUTANTS,
  ...LATENCY_MUTANTS,
  ...PRIORITY_MUTANTS,
  ...RENEWAL_MUTANTS,
];

/** The distinct runs that have revealed mutants. A run that also fails without its mutant shows nothing about that mutant. */
export function recordedRuns() {
  const seeds = readRecordedSeeds();
  const mutants: readonly Omit<ClusterMutant, 'patches'>[] = [...MUTANTS, ...PATCHING_MUTANTS];
  const runs = mutants
    .filter(({ name, scenarios }) => scenarios === undefined && name in seeds)
    .map(({ name, clients }) => ({
      seed: Number(seeds[name]),
      minutes: MUTANT_MINUTES,
      impatient: false,
      limits: false,
      priorities: false,
      ...clients,
    }));
  return [...new Map(runs.map((run) => [JSON.stringify(run), run])).values()];
}
