/**
 * `quoin/testing`: a cluster inside a test.
 *
 *     import { simulate } from 'quoin/testing';
 *
 *     await using cluster = await simulate(3, { seed: 7 });
 *     const client = cluster.client();
 *     await client.put('greeting', 'hello');
 *     cluster.leader.crash();
 *     await client.put('greeting', 'hello again');
 *
 * Whole members, the code that the server program runs, on simulated machines in this process: no ports, no files, and a
 * clock that passes when the test says so.
 */
import { SimulatedCluster, type SimulationOptions, type SimulationPorts } from '../testing/index.js';

export {
  type SimulatedClientOptions,
  SimulatedCluster,
  SimulatedMember,
  type SimulationOptions,
} from '../testing/index.js';

const PORTS: SimulationPorts = {
  // One tick instead of a count of microtasks: test runners watch each promise, which made a run four times as long.
  settle: () => new Promise((resolve) => process.nextTick(resolve)),
  turn: () => new Promise((resolve) => void setImmediate(resolve)),
  randomSeed: () => Math.floor(Math.random() * 2 ** 32),
};

/** Founds a cluster of 1 to 7 members and resolves when all of them serve. */
export function simulate(size: number, options: SimulationOptions = {}): Promise<SimulatedCluster> {
  return SimulatedCluster.start(size, options, PORTS);
}
