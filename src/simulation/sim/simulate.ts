import { Orchestrator } from './autopilot/orchestrator.ts';
import { MistakeRun } from './mistakes/mistake-run.ts';
import { Simulation } from './simulation.ts';
import type { SimulationInput, SimulationResult } from './simulation-types.ts';

/** Runs one seed. The result says what went wrong, if anything. */
export function simulate(input: SimulationInput): Promise<SimulationResult> {
  return (input.mistakes === true ? new MistakeRun(input) : new Simulation(input, Orchestrator)).run();
}
