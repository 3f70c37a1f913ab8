import { type SimProtocol, simulate } from '../../src/sim/index.js';
import { drawPlan } from '../../src/sim/mistakes/plan.js';
import { Prng } from '../../src/stdx/index.js';
import type { ClusterMutant } from './cluster-mutants.js';
import { environment } from './environment.js';
import { INCIDENT_NAMES } from './failover/failover-run.js';
import type { Mutant } from './mutants.js';
import { type PatchedSimulator, withPatches } from './patched-simulator.js';

/** More seeds than any mutant should need. */
const SEEDS_MAX = 200;

export interface Search {
  /** The seed to begin with. */
  readonly first: number;
  /** Simulated, for each seed. */
  readonly minutes: number;
  readonly seedsMax?: number;
  readonly leaseClients?: number;
  readonly guests?: number;
  readonly autopilot?: boolean;
  readonly mistakes?: boolean;
  readonly backup?: boolean;
  readonly failover?: boolean;
  readonly light?: boolean;
  readonly protocol?: SimProtocol;
}

export interface Finding {
  readonly seeds: number;
  readonly message: string;
}

/** A change to the product shifts a seed's details but not its plan, so seeds with the same plan are the likeliest to reveal a mutant. */
function isAlike(seed: number, recorded: number): boolean {
  const [plan, wanted] = [drawPlan(new Prng(seed)), drawPlan(new Prng(recorded))];
  return (
    plan.hasAutopilot === wanted.hasAutopilot && wanted.mistakes.every((each) => plan.mistakes.includes(each))
  );
}

async function search(
  simulator: PatchedSimulator,
  {
    first,
    minutes,
    seedsMax = SEEDS_MAX,
    leaseClients = 0,
    guests = 0,
    autopilot = false,
    mistakes = false,
    backup = false,
    failover = false,
    light = false,
    protocol = 'etcd',
  }: Search,
  mutant: Mutant | undefined,
): Promise<Finding | undefined> {
  for (let seed = first, tried = 0; tried < seedsMax; seed++) {
    if (mistakes && !isAlike(seed, first)) continue;
    if (failover && (seed - first) % INCIDENT_NAMES.length !== 0) continue;
    tried++;
    const wrappers = mutant?.wrappers();
    const clients = { leaseClients, guests, autopilot, mistakes, backup, failover, light };
    const result = await simulator.simulate({
      seed,
      minutes,
      ...clients,
      protocol,
      ...environment,
      ...(wrappers && { wrappers }),
    });
    if (result.violation !== undefined) return { seeds: tried, message: result.violation.message };
  }
  return undefined;
}

/** Tries seeds until one fails. */
export function findMutant(mutant: Mutant, options: Search): Promise<Finding | undefined> {
  return search({ simulate }, options, mutant);
}

export function findClusterMutant(mutant: ClusterMutant, options: Search): Promise<Finding | undefined> {
  return withPatches(mutant.patches, (simulator) =>
    search(
      simulator,
      { ...options, ...mutant.clients, first: options.first + (mutant.seed ?? 1) - 1 },
      undefined,
    ),
  );
}
