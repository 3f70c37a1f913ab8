/** Conditions in which a change of leader would not help. Each row counts the terms that begin. */
import { callUnary, encodePut, PUT_PATH } from '../../src/clients/bench/index.ts';
import { sleep, type Valve, type Valves } from '../../tests/support/harness/index.ts';
import { starveByQuota, whyNoQuota } from './faults.ts';
import type { Round, Row } from './row.ts';
import { countFailed, medianPutMs, SteadyClient } from './steady-client.ts';
import type { Testbed } from './testbed.ts';

/** Brings the condition about. It ends when the testbed is repaired. */
type Condition = (testbed: Testbed) => void | Promise<void>;

/** One long run, because a starved leader needs seconds to hand over, and a restart would reset its search. */
const RUN_MS_PER_ROUND = 3000;
const RUN_MS_MIN = 6000;
const ROUND_TRIP_MS = 200;
/** In each direction, up or down. */
const JITTER_MS = 40;
const RESET_INTERVAL_MS = 1000;
const WRITERS_PER_MEMBER = 500;

async function endure(testbed: Testbed, condition: Condition | undefined): Promise<Round> {
  const before = await testbed.roles();
  const connection = await testbed.connect(before.followers[0]!);
  await condition?.(testbed);
  const client = new SteadyClient(connection);
  await sleep(Math.max(RUN_MS_MIN, RUN_MS_PER_ROUND * testbed.entrant.rounds));
  const ending = client.stop();
  await testbed.repair();
  const { term } = await testbed.roles();
  const figures = ending.then((requests) => ({
    'new terms': term - before.term,
    'failed requests': countFailed(requests),
    'median put ms': medianPutMs(requests),
  }));
  return { figures };
}

function limitAll(testbed: Testbed): void {
  for (const member of testbed.members) starveByQuota(testbed, member);
}

async function saturate(testbed: Testbed): Promise<void> {
  const connections = await Promise.all(testbed.members.map((member) => testbed.connect(member)));
  const value = Buffer.alloc(256, 'v');
  let isRunning = true;
  const writers = connections.flatMap((connection) =>
    Array.from({ length: WRITERS_PER_MEMBER }, async (_, i) => {
      const put = encodePut(Buffer.from(`heavy/${i}`), value);
      // A saturated member may refuse a request.
      while (isRunning) await callUnary(connection, PUT_PATH, put).catch(() => sleep(10));
    }),
  );
  testbed.onRepair(async () => {
    isRunning = false;
    await Promise.all(writers);
    for (const connection of connections) connection.close();
  });
}

function farValves(): Valves {
  const delay: Valve = async (_chunk, arrivedAt) => {
    const dueAt = arrivedAt + ROUND_TRIP_MS / 2 + (2 * Math.random() - 1) * JITTER_MS;
    if (dueAt > performance.now()) await sleep(dueAt - performance.now());
  };
  return { toTarget: delay, toClient: delay };
}

function resetConnections(testbed: Testbed): void {
  let timer: NodeJS.Timeout;
  const schedule = (): void => {
    timer = setTimeout(reset, RESET_INTERVAL_MS * (0.5 + Math.random()));
  };
  const reset = (): void => {
    for (const relay of testbed.relays) relay.reset();
    schedule();
  };
  schedule();
  testbed.onRepair(() => clearTimeout(timer));
}

function row(name: string, condition: Condition | undefined, rest: Partial<Row> = {}): Row {
  const run = (testbed: Testbed): Promise<Round> => endure(testbed, condition);
  return { name, isOneRun: true, must: { 'new terms': 0 }, run, ...rest };
}

export const STABILITY_ROWS: readonly Row[] = [
  row('stable/all-quota', limitAll, { whyNot: whyNoQuota }),
  row('stable/saturated', saturate),
  row('stable/far-links', undefined, { wiring: { valves: farValves } }),
  row('stable/resets', resetConnections, { wiring: { valves: () => ({}) } }),
];
