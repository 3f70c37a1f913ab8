/**
 * How fast history goes, in real etcd and in Quoin: a store whose compactions remove less than its clients write grows for ever.
 * Each round overwrites objects and then compacts at the newest revision, beside steady puts.
 *
 * usage: npm run bench -- compaction [--overwrites 300000] [--rounds 3] [--etcd PATH] [--quoin PATH] [--json FILE]
 */
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.ts';
import { COMPACT, call, callUnary, type LoadConnection, STATUS } from '../src/clients/bench/index.ts';
import { CompactionRequest } from '../src/rpc/wire/index.ts';
import { sleep } from '../tests/support/harness/index.ts';
import { fillWith } from './closed-calls.ts';
import { type Load, measure, report, withPair } from './paired-loads.ts';
import { cpuSeconds } from './process-usage.ts';
import { SteadyPuts } from './steady-puts.ts';

const { values: flags } = parseArgs({
  options: {
    overwrites: { type: 'string', default: '300000' },
    rounds: { type: 'string', default: '3' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    json: { type: 'string' },
  },
});

const OVERWRITES = Number(flags.overwrites);
const KEYS = 10_000;
const PUTS_PER_SECOND = 500;
const SETTLE_MS = 500;
const TIMEOUT_MS = 300_000;

/** Resolves when the records are gone from the database. */
async function compactAll(connection: LoadConnection): Promise<void> {
  const { header } = await call(connection, STATUS, {});
  const request = CompactionRequest.toBytes({ revision: header!.revision, physical: true });
  await callUnary(connection, COMPACT.path, request, undefined, TIMEOUT_MS);
}

function compactionOf(valueBytes: number): Load {
  const value = new Uint8Array(valueBytes).fill(0x6b);
  return {
    name: `values of ${valueBytes} B`,
    async run(contender) {
      await fillWith(contender, OVERWRITES, (i) => ({ key: encodeUtf8(`/registry/${i % KEYS}`), value }));
      const connection = await contender.connect();
      const puts = new SteadyPuts(connection, PUTS_PER_SECOND);
      puts.start();
      await sleep(SETTLE_MS);
      puts.take();
      const cpu = cpuSeconds(contender.pids);
      const began = performance.now();
      await compactAll(connection);
      const seconds = (performance.now() - began) / 1000;
      const spent = cpuSeconds(contender.pids) - cpu;
      const { p99Ms } = puts.take();
      await puts.stop();
      connection.close();
      return {
        'records/s': OVERWRITES / seconds,
        'CPU us per record': (spent * 1e6) / OVERWRITES,
        [`p99 of ${PUTS_PER_SECOND} puts/s, ms`]: p99Ms,
      };
    },
  };
}

try {
  const { etcd, quoin, json } = flags;
  await withPair({ etcd, quoin, members: 1 }, async (pair) => {
    report(await measure(pair, [compactionOf(100), compactionOf(1024)], Number(flags.rounds)), json);
  });
} catch (error) {
  console.error(`compaction: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
