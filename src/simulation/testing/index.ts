export {
  type SimulatedClient,
  type SimulatedClientOptions,
  SimulatedCluster,
  type SimulationOptions,
  type SimulationPorts,
} from './cluster.js';
export { SimulatedMember } from './member.js';
export type { ProgramClock, TimerHandle } from './program-clock.js';
