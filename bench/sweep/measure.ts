/** Times rows on both contenders in turn. */
import { RANGE } from '../../src/clients/bench/index.ts';
import { sleep } from '../../tests/support/harness/index.ts';
import { median, pairedRatio } from '../samples.ts';
import type { Program } from '../steady/programs.ts';
import { inParallel } from './client.ts';
import { childrenCpuMs } from './cpu-time.ts';
import { bytes, listOf } from './data.ts';
import { flags } from './flags.ts';
import type { Comparison, Result } from './report.ts';
import type { Group, Row, Work } from './row.ts';
import { Server, TIMEOUT_MS } from './server.ts';

/** Both programs commit their database within 100 ms of a write. */
const COMMIT_MS = 110;
const QUIET = { windowMs: 15, cpuMs: 0.7, windowsMax: 100 };

/** Milliseconds per step. */
type Sample = Readonly<Record<'cpu' | 'wall', number>>;

/** Commits and collections come after the responses, and belong to the work that caused them. */
async function untilQuiet(cpuMs: () => number, atLeastMs: number): Promise<void> {
  await sleep(atLeastMs);
  for (let window = 0; window < QUIET.windowsMax; window++) {
    const before = cpuMs();
    await sleep(QUIET.windowMs);
    if (cpuMs() - before < QUIET.cpuMs) return;
  }
}

async function playRound(
  row: Row,
  work: Work,
  server: Server,
  ms: number,
  stepsMax = Infinity,
): Promise<Sample> {
  const cpuMs = work.cpuMs ?? (row.isTool ? childrenCpuMs : () => server.cpuMs());
  if (work.before !== undefined) {
    await work.before();
    await untilQuiet(cpuMs, COMMIT_MS + 20);
  }
  const [cpuBefore, began] = [cpuMs(), performance.now()];
  let [steps, checkingMs] = [0, 0];
  const client = async (): Promise<void> => {
    do {
      const check = await work.step(steps++);
      const ended = performance.now();
      if (typeof check === 'function') check();
      checkingMs += performance.now() - ended;
    } while (work.before === undefined && steps < stepsMax && performance.now() - began < ms);
  };
  await Promise.all(listOf(row.clients ?? 1, client));
  const wall = (performance.now() - began - checkingMs) / steps;
  if (!row.isTool) await untilQuiet(cpuMs, row.writes ? COMMIT_MS : 0);
  const cpu = (cpuMs() - cpuBefore) / steps;
  await work.after?.();
  return { cpu, wall };
}

/** Limits the time, and names the contender in an error. */
async function attempt<T>({ program }: Server, action: () => T | Promise<T>): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new Error(`no end after ${TIMEOUT_MS} ms`)), TIMEOUT_MS);
  try {
    return await Promise.race([action(), late.promise]);
  } catch (error) {
    throw new Error(`${program.name}: ${(error as Error).message}`);
  } finally {
    clearTimeout(timer);
  }
}

async function prepareAndWarm(row: Row, server: Server, ms: number): Promise<Work> {
  const prepared = await row.prepare(server);
  const work = typeof prepared === 'function' ? { step: prepared } : prepared;
  if (row.isSlow) return work;
  // Only a running Quoin compiles code, and V8 takes thousands of calls to finish that.
  if (row.isTool || server.program.name === 'etcd') await playRound(row, work, server, ms / 4);
  else await playRound(row, work, server, (row.clients === undefined ? 3 : 7) * ms, 40 * ms);
  return work;
}

async function measureRow(row: Row, servers: readonly Server[]): Promise<Result> {
  const ms = (row.isTool ? 2 : 1) * flags.roundMs;
  const sides: { server: Server; work: Work; samples: Sample[] }[] = [];
  try {
    for (const server of servers)
      sides.push({ server, work: await attempt(server, () => prepareAndWarm(row, server, ms)), samples: [] });
    for (let round = 0; round < flags.rounds / (row.isSlow ? 3 : 1); round++) {
      // Neither always goes first, so a drift of the machine's speed favours neither.
      for (const { server, work, samples } of round % 2 === 0 ? sides : sides.toReversed())
        samples.push(await attempt(server, () => playRound(row, work, server, ms)));
    }
  } finally {
    for (const { server, work } of sides) await attempt(server, () => work.end?.());
  }
  const compare = (kind: keyof Sample): Comparison => {
    const [first, second] = sides.map(({ samples }) => samples.map((sample) => sample[kind]));
    return { ms: [median(first), median(second)], ratio: pairedRatio(first, second) };
  };
  return { name: row.name, cpu: compare('cpu'), wall: compare('wall') };
}

/** A member in service has long since optimized its puts and gets, both in batches and singly. */
async function warmCommonCalls({ client }: Server): Promise<void> {
  for (const clients of [32, 2]) {
    await inParallel(500 + 150 * clients, clients, async (i) => {
      await client.put(`warm-${i % 10}`);
      await client.call(RANGE, { key: bytes(`warm-${i % 10}`) });
    });
  }
}

async function launch({ options, fill }: Group, program: Program): Promise<Server> {
  const server = await Server.prepare(program, options);
  await attempt(server, async () => {
    await server.start();
    if (program.name !== 'etcd') await warmCommonCalls(server);
    await fill?.(server);
    await untilQuiet(() => server.cpuMs(), fill === undefined ? 0 : 500);
  });
  return server;
}

/** A row that fails does not stop the others. */
export async function* measureGroup(group: Group, programs: readonly Program[]): AsyncGenerator<Result> {
  try {
    const servers = await Promise.all(programs.map((program) => launch(group, program)));
    for (const row of group.rows)
      yield measureRow(row, servers).catch(({ message }: Error) => ({ name: row.name, error: message }));
  } finally {
    await Server.discardAll();
  }
}
