/**
 * Puts on one member with the audit log, beside etcd and beside Quoin without it (h2load, 100 connections with 10 calls each).
 * It fails below twice etcd's rate, or if a line is dropped.
 *
 * usage: npm run bench -- audit [--etcd PATH] [--rounds 3] [--seconds 3]
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { encodePut, PUT_PATH } from '../src/clients/bench/index.ts';
import { httpGet, MemberProcess, removeDir, tempDir } from '../tests/support/harness/index.ts';
import { grpcFrame, runH2load } from './h2load.ts';
import { runningMs } from './process-usage.ts';
import { formatColumns, median } from './samples.ts';

const { values: flags } = parseArgs({
  options: {
    etcd: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
  },
});

const RATIO_MIN = 2;
/** The prefix and the header of a response. A refusal has no message. */
const RESPONSE_BYTES_MIN = 20;

const folder = tempDir('audit');
const bodyPath = join(folder, 'put');
writeFileSync(bodyPath, grpcFrame(encodePut(Buffer.from('/registry/pods/default/a'), new Uint8Array(256))));

const SIDES = {
  etcd: () => MemberProcess.launch('etcd', flags.etcd === undefined ? {} : { path: flags.etcd }),
  quoin: () => MemberProcess.launch('quoin'),
  'quoin, audited': () => MemberProcess.launch('quoin', { flags: [`--audit-log=${folder}/audit.log`] }),
};

async function measure(
  member: MemberProcess,
): Promise<{ rate: number; microseconds: number; dropped: number }> {
  const load = { url: member.clientUrl + PUT_PATH, bodyPath, connections: 100, streams: 10 };
  await runH2load({ ...load, seconds: 1 });
  const before = runningMs([member.pid]);
  const { perSecond, done, failed, responseBytes } = await runH2load({
    ...load,
    seconds: Number(flags.seconds),
  });
  if (failed > 0 || responseBytes < done * RESPONSE_BYTES_MIN) throw new Error('some puts have failed');
  const microseconds = (1000 * (runningMs([member.pid]) - before)) / done;
  const { body } = await httpGet(`${member.clientUrl}/metrics`);
  return {
    rate: perSecond,
    microseconds,
    dropped: Number(/^quoin_audit_lines_dropped_total (.*)/m.exec(body)?.[1] ?? 0),
  };
}

const results = Object.keys(SIDES).map((): Awaited<ReturnType<typeof measure>>[] => []);
for (let round = 0; round < Number(flags.rounds); round++) {
  for (const [side, launch] of Object.values(SIDES).entries()) {
    const member = await launch();
    results[side]!.push(await measure(member).finally(() => member.kill9()));
  }
}
removeDir(folder);
const rates = results.map((runs) => median(runs.map(({ rate }) => rate)));
const dropped = results.at(-1)!.reduce((sum, run) => sum + run.dropped, 0);
const rows = Object.keys(SIDES).map((name, side) => [
  name,
  rates[side]!.toFixed(0),
  `${(rates[side]! / rates[0]!).toFixed(2)}x`,
  median(results[side]!.map(({ microseconds }) => microseconds)).toFixed(1),
]);
console.log(formatColumns([['', 'puts/s', 'of etcd', 'CPU us per put'], ...rows]));
console.log(`${dropped} lines were dropped`);
if (dropped > 0 || rates.at(-1)! < RATIO_MIN * rates[0]!) process.exitCode = 1;
