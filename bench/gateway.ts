/**
 * The JSON gateway of real etcd and of Quoin, in turn: one range of 45 MB, and small requests over HTTP/1.1.
 *
 * usage: npm run bench:gateway -- [--etcd PATH] [--quoin PATH] [--rounds 3] [--only WORD] [--json FILE]
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { postJson } from '../tests/support/harness/clients/gateway.js';
import { sleep, tempDir } from '../tests/support/harness/index.js';
import type { Contender } from './contender.js';
import { type H2loadResult, parseH2load } from './h2load.js';
import { type Load, measure, report, withPair } from './paired-loads.js';
import { cpuSeconds, peakBytesSinceLastCall } from './process-usage.js';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
    json: { type: 'string' },
  },
});

const KEYS = 45_000;
const VALUE_BYTES = 1000;
const TXN_PUTS = 100;
const READS = 3;
const SETTLE_MS = 300;

const base64 = (text: string): string => Buffer.from(text).toString('base64');

async function fill({ leaderEndpoint }: Contender): Promise<void> {
  const value = base64('v'.repeat(VALUE_BYTES));
  for (let first = 0; first < KEYS; first += TXN_PUTS) {
    const success = Array.from({ length: TXN_PUTS }, (_, i) => ({
      request_put: { key: base64(`doc/${first + i}`), value },
    }));
    await postJson(`http://${leaderEndpoint}`, '/v3/kv/txn', { success });
  }
}

async function send(
  contender: Contender,
  method: string,
  body: object,
  options: string[],
): Promise<H2loadResult> {
  const path = join(tempDir('gateway'), 'request.json');
  writeFileSync(path, JSON.stringify(body));
  const url = `http://${contender.leaderEndpoint}/v3/kv/${method}`;
  const result = parseH2load(
    (await promisify(execFile)('h2load', ['--h1', ...options, '-d', path, url])).stdout,
  );
  if (result.failed > 0) throw new Error(`${contender.label}: ${result.failed} requests failed`);
  return result;
}

const largeRange: Load = {
  name: 'range of 45 MB',
  async run(contender) {
    peakBytesSinceLastCall(contender.pids);
    const before = cpuSeconds(contender.pids);
    const request = { key: base64('doc/'), range_end: base64('doc0') };
    const { responseBytes } = await send(contender, 'range', request, ['-c1', `-n${READS}`]);
    if (responseBytes < READS * KEYS * VALUE_BYTES)
      throw new Error(`${contender.label}: only ${responseBytes} bytes`);
    await sleep(SETTLE_MS);
    return {
      'CPU ms': ((cpuSeconds(contender.pids) - before) * 1000) / READS,
      'peak RSS, MiB': peakBytesSinceLastCall(contender.pids) / 2 ** 20,
    };
  },
};

function small(method: string, body: object): Load {
  return {
    name: `small ${method}, 100 connections`,
    run: async (contender) => ({
      'requests/s': (await send(contender, method, body, ['-c100', '-D2'])).perSecond,
    }),
  };
}

const key = base64('small');
const smallLoads = [small('put', { key, value: base64('v'.repeat(256)) }), small('range', { key })];

await withPair({ etcd: flags.etcd, quoin: flags.quoin, members: 1 }, async (pair) => {
  const run = (loads: Load[]) =>
    measure(
      pair,
      loads.filter(({ name }) => name.includes(flags.only)),
      Number(flags.rounds),
    );
  for (const contender of pair) await fill(contender);
  // The puts come last, so that they add nothing to the memory that is measured.
  report(new Map([...(await run([largeRange])), ...(await run(smallLoads))]), flags.json);
});
