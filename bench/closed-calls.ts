/** Calls in a closed loop, and what they cost; and many keys put quickly. */
import { call, Histogram, type LoadConnection, TXN } from '../src/clients/bench/index.ts';
import { PutRequest, RequestOp } from '../src/rpc/wire/index.ts';
import { sleep } from '../tests/support/harness/index.ts';
import type { Contender } from './contender.ts';
import type { Figures } from './paired-loads.ts';
import { cpuSeconds } from './process-usage.ts';

const CONNECTIONS = 8;
const SETTLE_MS = 300;
const PUTS_PER_TXN = 100;
const FILLING_CLIENTS = 64;

/** `clients` in a closed loop, each with one call under way: `one` is call `i` of client `client`. */
export async function closedLoop(
  contender: Contender,
  clients: number,
  calls: number,
  one: (connection: LoadConnection, client: number) => Promise<unknown>,
): Promise<Figures> {
  const connections = await Promise.all(
    Array.from({ length: Math.min(clients, CONNECTIONS) }, () => contender.connect()),
  );
  const latencies = new Histogram();
  let next = 0;
  await sleep(SETTLE_MS);
  const cpu = cpuSeconds(contender.pids);
  const began = performance.now();
  await Promise.all(
    Array.from({ length: clients }, async (_, client) => {
      const connection = connections[client % connections.length]!;
      while (next++ < calls) {
        const sent = performance.now();
        await one(connection, client);
        latencies.record(performance.now() - sent);
      }
    }),
  );
  const seconds = (performance.now() - began) / 1000;
  await sleep(SETTLE_MS);
  const spent = cpuSeconds(contender.pids) - cpu;
  for (const connection of connections) connection.close();
  return {
    'calls/s': calls / seconds,
    'p50 ms': latencies.percentileMs(50),
    'p99 ms': latencies.percentileMs(99),
    'CPU us per call': (spent * 1e6) / calls,
  };
}

/** Puts `count` keys by transactions. */
export async function fillWith(
  contender: Contender,
  count: number,
  putOf: (i: number) => Pick<PutRequest, 'key' | 'value'>,
): Promise<void> {
  const connection = await contender.connect();
  let next = 0;
  await Promise.all(
    Array.from({ length: FILLING_CLIENTS }, async () => {
      while (next < count) {
        const success: RequestOp[] = [];
        for (let i = 0; i < PUTS_PER_TXN && next < count; i++) {
          success.push(RequestOp.create({ requestPut: PutRequest.create(putOf(next++)) }));
        }
        await call(connection, TXN, { success });
      }
    }),
  );
  connection.close();
}
