/**
 * The CPU time of real etcd and of Quoin while they are idle, and at 20 puts of 1 kB per second. The puts alternate
 * between the two, so both see the same machine. No round is left out as a warm-up.
 *
 * usage: npm run bench:quiet -- [--etcd PATH] [--quoin PATH] [--members 1] [--rounds 5] [--seconds 20] [--only WORD] [--json FILE]
 */
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import { call, PUT } from '../src/clients/bench/index.js';
import { sleep } from '../tests/support/harness/index.js';
import type { Contender } from './contender.js';
import { addFigures, report, type Samples, withPair } from './paired-loads.js';
import { runningMs } from './process-usage.js';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    members: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '20' },
    only: { type: 'string', default: '' },
    json: { type: 'string' },
  },
});

const SECONDS = Number(flags.seconds);
const PUTS_PER_SECOND = 20;

/** Runs a load and records the CPU time of each side per unit. */
async function record(
  samples: Samples,
  pair: readonly Contender[],
  [load, figure]: readonly [string, string],
  units: number,
  run: () => Promise<unknown>,
): Promise<void> {
  if (!load.includes(flags.only)) return;
  for (let round = 0; round < Number(flags.rounds); round++) {
    const before = pair.map(({ pids }) => runningMs(pids));
    await run();
    for (const [side, { pids }] of pair.entries())
      addFigures(samples, load, side, { [figure]: (runningMs(pids) - before[side]!) / units });
  }
}

const members = Number(flags.members);
await withPair({ etcd: flags.etcd, quoin: flags.quoin, members }, async (pair) => {
  const samples: Samples = new Map();
  const idle = ['idle', 'CPU ms per second and member'] as const;
  await record(samples, pair, idle, SECONDS * members, () => sleep(SECONDS * 1000));

  const connections = await Promise.all(pair.map((contender) => contender.connect()));
  const count = SECONDS * PUTS_PER_SECOND;
  let key = 0;
  await record(samples, pair, [`${PUTS_PER_SECOND} puts/s of 1 kB`, 'CPU ms per put'], count, async () => {
    for (let i = 0; i < count; i++) {
      const request = { key: encodeUtf8(`quiet/${key++}`), value: new Uint8Array(1000) };
      for (const connection of connections)
        await Promise.all([call(connection, PUT, request), sleep(1000 / PUTS_PER_SECOND / pair.length)]);
    }
  });
  for (const connection of connections) connection.close();
  report(samples, flags.json);
});
