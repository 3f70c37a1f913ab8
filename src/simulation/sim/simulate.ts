import { Orchestrator } from './autopilot/orchestrator.js';
import { MistakeRun } from './mistakes/mistake-run.js';
import { Simulation } from './simulation.js';
import type { SimulationInput, SimulationResult } from './simulation-types.js';

/** Runs one seed. The result says what went wrong, if anything. */
export function simulate(input: SimulationInput): Promise<SimulationResult> {
  return (input.mistakes === true ? new MistakeRun(input) : new Simulation(input, Orchestrator)).run();
}
