import { Orchestrator } from './autopilot/orchestrator.js';
import { Simulation } from './simulation.js';
import type { SimulationInput, SimulationResult } from './simulation-types.js';

/** Runs one seed. The result says what went wrong, if anything. */
export function simulate(input: SimulationInput): Promise<SimulationResult> {
  return new Simulation(input, Orchestrator).run();
}
