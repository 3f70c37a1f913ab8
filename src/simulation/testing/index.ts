/**
 * Simulated clusters for the tests of applications, published as `quoin/testing`. A test connects real clients to real
 * members in its own process, and controls the network and the passing of time.
 *
 * Start with `cluster.ts`. `member.ts` has the faults that a test can inject into a member, `time.ts` explains when
 * simulated time passes, and `waits.ts` fails a test that would otherwise hang.
 */
export {
  type SimulatedClient,
  type SimulatedClientOptions,
  SimulatedCluster,
  type SimulationOptions,
  type SimulationPorts,
} from './cluster.ts';
export { SimulatedMember } from './member.ts';
export type { ProgramClock, TimerHandle } from './program-clock.ts';
