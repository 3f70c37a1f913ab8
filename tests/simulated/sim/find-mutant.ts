import { spawnSync } from 'node:child_process';
import { Prng } from '../../../src/base/stdx/index.ts';
import { simulate } from '../../../src/simulation/sim/index.ts';
import { drawPlan } from '../../../src/simulation/sim/mistakes/plan.ts';
import type { ClusterMutant } from './cluster-mutants.ts';
import { environment } from './environment.ts';
import { INCIDENT_NAMES } from './failover/failover-run.ts';
import { SITUATIONS } from './latency/plan.ts';
import type { Mutant } from './mutants.ts';
import { type PatchedSimulator, patchedSimulator, withPatches } from './patched-simulator.ts';

/** A patch that uses an outdated name fails every run, which shows nothing about the checks. */
const STALE_PATCH = /is not defined|is not a function/;

export interface Search {
  /** The seed to begin with. */
  readonly first: number;
  /** Simulated, for each seed. */
  readonly minutes: number;
  readonly seedsMax: number;
  /** A seed or the title of a scenario, to try before the others. */
  readonly recorded?: number | string | undefined;
  readonly leaseClients?: number;
  readonly guests?: number;
  readonly autopilot?: boolean;
  readonly mistakes?: boolean;
  readonly backup?: boolean;
  readonly failover?: boolean;
  readonly latency?: boolean;
  readonly impatient?: boolean;
  readonly limits?: boolean;
  readonly light?: boolean;
}

export interface Finding {
  readonly seed: number;
  /** The title of the scenario that failed. */
  readonly scenario?: string;
  /** The number of seeds that were tried. */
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

function* seedsOf({ first, recorded, mistakes, failover, latency }: Search): Generator<number> {
  if (typeof recorded === 'number') yield recorded;
  for (let seed = first; ; seed++) {
    if (mistakes && !isAlike(seed, first)) continue;
    if (failover && (seed - first) % INCIDENT_NAMES.length !== 0) continue;
    if (latency && (seed - first) % SITUATIONS.length !== 0) continue;
    yield seed;
  }
}

async function search(
  simulator: PatchedSimulator,
  options: Search,
  mutant: Mutant | undefined,
): Promise<Finding | undefined> {
  const {
    minutes,
    leaseClients = 0,
    guests = 0,
    autopilot = false,
    mistakes = false,
    light = false,
    impatient = false,
    limits = false,
  } = options;
  let tried = 0;
  for (const seed of seedsOf(options)) {
    if (++tried > options.seedsMax) break;
    const wrappers = mutant?.wrappers();
    const clients = { leaseClients, guests, autopilot, mistakes, light, impatient, limits };
    const result = await simulator.simulate({
      seed,
      minutes,
      ...clients,
      priorities: false,
      ...environment,
      ...(wrappers && { wrappers }),
    });
    const message = result.violation?.message;
    if (message === undefined) continue;
    if (STALE_PATCH.test(message)) throw new Error(`the mutant no longer fits the product: ${message}`);
    return { seed, seeds: tried, message };
  }
  return undefined;
}

/** Tries seeds until one fails. */
export function findMutant(mutant: Mutant, options: Search): Promise<Finding | undefined> {
  return search({ simulate }, options, mutant);
}

function playScenarios(file: string, title = ''): Finding | undefined {
  const env = { ...process.env, QUOIN_ONLY_TEST: title };
  const { stdout } = spawnSync(process.execPath, ['--test-reporter=tap', file], { env, encoding: 'utf8' });
  const stale = STALE_PATCH.exec(stdout)?.[0];
  if (stale !== undefined) throw new Error(`the mutant no longer fits the product: ${stale}`);
  const failed = /^not ok \d+ - (.*)/m.exec(stdout)?.[1];
  if (failed === undefined) return title === '' ? undefined : playScenarios(file);
  return { seed: 1, seeds: 1, scenario: failed, message: `this scenario fails: ${failed}` };
}

export async function findClusterMutant(
  mutant: ClusterMutant,
  options: Search,
): Promise<Finding | undefined> {
  const { patches, scenarios } = mutant;
  if (scenarios !== undefined)
    return withPatches(patches, `tests/simulated/scenarios/${scenarios}.test.ts`, async (file) =>
      playScenarios(file, typeof options.recorded === 'string' ? options.recorded : ''),
    );
  const own = { ...options, ...mutant.clients, first: options.first + (mutant.seed ?? 1) - 1 };
  return search(await patchedSimulator(patches, own), own, undefined);
}
