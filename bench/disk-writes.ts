/**
 * The bytes that reach the disk for each put at a low rate, which is what wears out flash memory. The device's counter includes
 * the file system's journal, but also other programs, so the servers take turns and the machine must be quiet.
 *
 * usage: npm run bench:disk-writes -- [--etcd PATH] [--quoin PATH] [--rounds 3] [--seconds 60] [--json FILE]
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import { call, PUT } from '../src/clients/bench/index.js';
import { sleep } from '../tests/support/harness/index.js';
import { addFigures, report, type Samples, withPair } from './paired-loads.js';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '60' },
    json: { type: 'string' },
  },
});

const PUTS_PER_SECOND = 10;
const VALUE_BYTES = 700;
const SECTOR_BYTES = 512;
/** Both servers have committed their backends by then. */
const SETTLE_MS = 2000;

const device = execFileSync('stat', ['--format=%Hd:%Ld', tmpdir()], { encoding: 'utf8' }).trim();
const counters = `/sys/dev/block/${device}/stat`;
if (!existsSync(counters)) throw new Error(`${tmpdir()} has no block device of its own; set TMPDIR`);
const [rounds, puts] = [Number(flags.rounds), Number(flags.seconds) * PUTS_PER_SECOND];
if (!(rounds >= 1 && puts >= 1)) throw new Error('--rounds and --seconds must be positive numbers');

async function writtenBytes(): Promise<number> {
  await sleep(SETTLE_MS);
  execFileSync('sync', ['--file-system', tmpdir()]);
  return Number(readFileSync(counters, 'utf8').trim().split(/\s+/)[6]) * SECTOR_BYTES;
}

await withPair({ etcd: flags.etcd, quoin: flags.quoin, members: 1 }, async (pair) => {
  const samples: Samples = new Map();
  let before = await writtenBytes();
  for (let round = 0; round < rounds; round++) {
    for (const [side, contender] of pair.entries()) {
      const connection = await contender.connect();
      for (let i = 0; i < puts; i++) {
        const request = { key: encodeUtf8(`node/${i % 100}`), value: randomBytes(VALUE_BYTES) };
        await Promise.all([call(connection, PUT, request), sleep(1000 / PUTS_PER_SECOND)]);
      }
      connection.close();
      const after = await writtenBytes();
      const figures = { 'kB written per put': (after - before) / puts / 1000 };
      addFigures(samples, `${PUTS_PER_SECOND} puts/s of ${VALUE_BYTES} B`, side, figures);
      before = after;
    }
  }
  report(samples, flags.json);
});
