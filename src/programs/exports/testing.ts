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
 * The members run the server's own code on simulated machines in this process. There are no ports and no files, and the test
 * controls the time.
 */
import { clearTimeout, setTimeout } from 'node:timers';
import { scheduler } from 'node:timers/promises';
import { ClientOnPorts } from '../../clients/etcd3/etcd3.ts';
import type { Etcd3Options } from '../../clients/etcd3/options.ts';
import { warnOnce } from '../../host/node/client/warnings.ts';
import {
  SimulatedCluster,
  type SimulatedMember,
  type SimulationOptions,
  type SimulationPorts,
} from '../../simulation/testing/index.ts';
import { Etcd3 } from './etcd3.ts';

export {
  type ProgramClock,
  type SimulatedClient,
  type SimulatedClientOptions,
  SimulatedCluster,
  SimulatedMember,
  type SimulationOptions,
  type TimerHandle,
} from '../../simulation/testing/index.ts';

/** Kept from the time of loading, because fake timers replace them. No test runner fakes `scheduler.yield`. */
const real = { setTimeout, clearTimeout, nextTick: process.nextTick };
const turn = (): Promise<void> => scheduler.yield();
/** Jest can fake it before anything is loaded. */
const isNextTickFaked = 'clock' in real.nextTick || '_isMockFunction' in real.nextTick;

let exitText: string | undefined;
let isListening = false;

function explainExit(text: string): () => void {
  exitText = text;
  if (!isListening) {
    // With nothing left to run, Node.js fails a pending top-level await, and node:test a pending test.
    process.once('beforeExit', () =>
      process.once('exit', () => {
        if (exitText !== undefined && process.exitCode) process.stderr.write(`${exitText}\n`);
      }),
    );
  }
  isListening = true;
  return () => {
    if (exitText === text) exitText = undefined;
  };
}

const PORTS: SimulationPorts = {
  // One tick instead of a count of microtasks: test runners watch each promise, which made a run four times as long.
  settle: isNextTickFaked ? turn : () => new Promise((resolve) => real.nextTick(resolve)),
  turn,
  randomSeed: () => Math.floor(Math.random() * 2 ** 32),
  warn: warnOnce,
  explainExit,
  setRealTimer(ms, fn, keepsProcessAlive) {
    const timer = real.setTimeout(fn, ms);
    if (!keepsProcessAlive) timer.unref();
    return () => real.clearTimeout(timer);
  },
};

/** Starts a cluster of 1 to 7 members, and resolves when all of them serve requests. */
export function simulate(size: number, options: SimulationOptions = {}): Promise<SimulatedCluster> {
  return SimulatedCluster.start(size, options, PORTS);
}

export interface SimulatedEtcd3Options extends Omit<Etcd3Options, 'hosts' | 'credentials'> {
  /** The members that the client knows. Default: all. */
  readonly members?: readonly SimulatedMember[] | undefined;
}

/** Creates a client of `quoin/etcd3` for a simulated cluster. It is closed with the cluster. */
export function simulatedEtcd3(
  cluster: SimulatedCluster,
  { members, ...options }: SimulatedEtcd3Options = {},
): Etcd3 {
  // An Etcd3 in all but its ports.
  return cluster.attach(members, (hosts, ports) =>
    Reflect.construct(ClientOnPorts, [{ ...options, hosts }, ports], Etcd3),
  );
}
