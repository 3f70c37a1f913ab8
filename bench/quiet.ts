/**
 * The CPU time of real etcd and of Quoin, in turn, while they are idle and at 20 puts of 1 kB per second.
 *
 * usage: npm run bench:quiet -- [--etcd PATH] [--quoin PATH] [--members 1] [--rounds 3] [--seconds 5] [--only WORD] [--json FILE]
 */
import { parseArgs } from 'node:util';
import { call, PUT } from '../src/bench/index.js';
import { encodeUtf8 } from '../src/stdx/index.js';
import { sleep } from '../tests/harness/index.js';
import { type Load, measure, report, withPair } from './paired-loads.js';
import { runningMs } from './process-usage.js';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    members: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '5' },
    only: { type: 'string', default: '' },
    json: { type: 'string' },
  },
});

const SECONDS = Number(flags.seconds);
const PUTS_PER_SECOND = 20;
/** Long enough for the last commit of the backend. */
const SETTLE_MS = 300;

const idle: Load = {
  name: 'idle',
  async run({ pids }) {
    const before = runningMs(pids);
    await sleep(SECONDS * 1000);
    return { 'CPU ms per second and member': (runningMs(pids) - before) / SECONDS / pids.length };
  },
};

const fewPuts: Load = {
  name: `${PUTS_PER_SECOND} puts/s of 1 kB`,
  async run(contender) {
    const connection = await contender.connect();
    const [count, before] = [SECONDS * PUTS_PER_SECOND, runningMs(contender.pids)];
    for (let i = 0; i < count; i++) {
      const request = { key: encodeUtf8(`quiet/${i}`), value: new Uint8Array(1000) };
      await Promise.all([call(connection, PUT, request), sleep(1000 / PUTS_PER_SECOND)]);
    }
    await sleep(SETTLE_MS);
    connection.close();
    return { 'CPU ms per put': (runningMs(contender.pids) - before) / count };
  },
};

await withPair({ etcd: flags.etcd, quoin: flags.quoin, members: Number(flags.members) }, async (pair) => {
  const loads = [idle, fewPuts].filter(({ name }) => name.includes(flags.only));
  report(await measure(pair, loads, Number(flags.rounds)), flags.json);
});
