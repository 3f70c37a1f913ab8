/**
 * Runs a scenario once for each point at which its client awaits the network, with a fault at that point. The points are: before
 * each request, while it is in flight, at its response, and at the start of each wait.
 */
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { Prng } from '../../../../src/base/stdx/index.ts';
import { Client, type ClientPorts, EtcdError } from '../../../../src/clients/client/index.ts';
import { type SimulatedCluster, simulate } from '../../../../src/programs/exports/testing.ts';

/** Of the leases that recipes grant themselves. Faults last both shorter and longer than this. */
export const TTL = 4;

export interface Stage {
  readonly cluster: SimulatedCluster;
  /** The client that suffers the fault. */
  readonly subject: Client;
  /** A client that is only affected by faults of members. */
  readonly other: Client;
  /** For the subject's calls. One fault aborts it. */
  readonly signal: AbortSignal;
  /** No other run uses this name. */
  readonly name: string;
  /** Starts counting points. */
  arm(): void;
  /** Adds a check that runs every 10 simulated milliseconds. */
  always(check: () => void): void;
  /** Lets time pass until the work has ended, the fault is over and the cluster has calmed down. */
  settle(work: Promise<unknown>): Promise<void>;
}

export type Scenario = (stage: Stage) => Promise<void>;

/** Starts a fault, and returns the function that ends it. */
type Fault = (cluster: SimulatedCluster, subject: Client, giveUp: AbortController) => () => void;

const FAULTS: Readonly<Record<string, Fault>> = {
  'broken connections': (cluster, subject) => {
    cluster.cutOff(subject);
    return () => cluster.reconnect(subject);
  },
  'a silent network': (cluster, subject) => {
    cluster.cutOff(subject, { silently: true });
    return () => cluster.reconnect(subject);
  },
  'a paused client': (cluster, subject) => {
    cluster.pause(subject);
    return () => cluster.resume(subject);
  },
  'a crashed leader': ({ leader }) => {
    leader?.crash();
    return () => leader?.restart();
  },
  'a paused member': ({ members: [member] }) => {
    member!.pause();
    return () => member!.resume();
  },
  'giving up while cut off': (cluster, subject, giveUp) => {
    cluster.cutOff(subject, { silently: true });
    giveUp.abort();
    return () => cluster.reconnect(subject);
  },
  'giving up': (_cluster, _subject, giveUp) => {
    giveUp.abort();
    return () => {};
  },
};

/** Failures of requests are expected. Anything else is a bug. */
export function tolerate(error: unknown): undefined {
  if (!(error instanceof EtcdError)) throw error;
  return undefined;
}

function withPoints(
  ports: ClientPorts,
  cluster: SimulatedCluster,
  point: () => (() => void) | undefined,
): ClientPorts {
  const later = (ms: number): void => {
    const strike = point();
    if (strike !== undefined)
      ports.clock.defer(() => (ms === 0 ? strike() : cluster.clock.setTimeout(strike, ms)));
  };
  const { tracer, simulation } = ports;
  return {
    ...ports,
    tracer: {
      begin(path, fail) {
        later(0);
        later(1);
        const trace = tracer!.begin(path, fail);
        return (
          trace && {
            metadata: [],
            end(...outcome) {
              later(0);
              trace.end(...outcome);
            },
          }
        );
      },
    },
    simulation: {
      busy: (what, work) => simulation!.busy(what, work),
      wait(what, work, loop) {
        later(50);
        return simulation!.wait(what, work, loop);
      },
    },
  };
}

interface Plan {
  readonly name: string;
  readonly point: number;
  readonly fault: Fault;
  readonly lastsMs: number;
}

/** Resolves with the number of points that the run had. */
async function run(
  cluster: SimulatedCluster,
  scenario: Scenario,
  { name, point, fault, lastsMs }: Plan,
): Promise<number> {
  const giveUp = new AbortController();
  const checks: (() => void)[] = [];
  let points: number | undefined;
  let isArmed = false;
  let isFaulty = false;
  const strike = (): void => {
    const end = fault(cluster, subject, giveUp);
    cluster.clock.setTimeout(() => {
      end();
      isFaulty = false;
    }, lastsMs);
  };
  const count = () => {
    if (!isArmed || points!++ !== point) return undefined;
    isFaulty = true;
    return strike;
  };
  // Short time limits, so that calls fail during the longer faults.
  const subject: Client = cluster.attach(
    undefined,
    (endpoints, ports) => new Client({ endpoints, timeoutMs: 2500 }, withPoints(ports, cluster, count)),
  );
  const other = cluster.client({ members: cluster.members.slice(1) });
  const pass = (isDone: () => boolean) =>
    cluster.until(() => {
      for (const check of checks) check();
      return isDone();
    });
  await scenario({
    ...{ cluster, subject, other, name, signal: giveUp.signal },
    arm() {
      points = 0;
      isArmed = true;
    },
    always: (check) => void checks.push(check),
    async settle(work) {
      let hasEnded = false;
      const end = () => void (hasEnded = true);
      work.then(end, end);
      await pass(() => hasEnded && !isFaulty);
      isArmed = false;
      await work;
      // A new leader starts the time of every lease again.
      const calmAt = cluster.now + (TTL + 4) * 1000;
      await pass(() => cluster.now >= calmAt);
    },
  });
  assert.equal(getEventListeners(giveUp.signal, 'abort').length, 0, "listeners on the caller's signal");
  assert.equal(cluster.timerCountOf(subject), 0, 'timers of the client');
  await Promise.all([subject.shutdown(), other.shutdown()]);
  return points ?? 0;
}

/** With `all`, every fault is tried at every point; otherwise the seed chooses one for each. */
export async function atEveryPoint(scenario: Scenario, seed: number, mode: 'one' | 'all'): Promise<void> {
  const prng = new Prng(seed);
  const faults = Object.entries(FAULTS);
  await using cluster = await simulate(3, { seed });
  const points = await run(cluster, scenario, { name: 'dry', point: -1, fault: faults[0]![1], lastsMs: 0 });
  assert.ok(points >= 5, `the scenario has ${points} points`);
  for (let point = 0; point < points; point++) {
    const chosen = mode === 'all' ? faults : [faults[Math.floor(prng.float() * faults.length)]!];
    for (const [i, [kind, fault]] of chosen.entries()) {
      const lastsMs = prng.float() < 0.5 ? 800 : (TTL + 3) * 1000;
      await run(cluster, scenario, { name: `run-${point}-${i}`, point, fault, lastsMs }).catch(
        (cause: Error) => {
          const where = `${kind} for ${lastsMs} ms at point ${point} of ${points} (seed ${seed})`;
          throw new Error(`${where}: ${cause.message}`, { cause });
        },
      );
    }
  }
}
