import { randomBytes } from 'node:crypto';
import { CommandError } from '../../tool/command-error.ts';
import { checkPrefixEmpty, cleanUp, type LoadName, loadName } from '../check-load.ts';
import { type Call, type Command, option, refuseSurplus } from '../command.ts';
import { type LoadResult, runLoad, standardDeviation } from '../load.ts';

const SECONDS = 60;
const KEY_BYTES = 256;
const VALUE_BYTES = 1024;

const LOADS: Readonly<Record<LoadName, { readonly rate: number; readonly clients: number }>> = {
  s: { rate: 150, clients: 50 },
  m: { rate: 1000, clients: 200 },
  l: { rate: 8000, clients: 500 },
  xl: { rate: 15_000, clients: 1000 },
};

/** The bounds of a cluster that passes. */
const THROUGHPUT_PART_MIN = 0.9;
const SLOWEST_SECONDS_MAX = 0.5;
const DEVIATION_SECONDS_MAX = 0.1;

export const checkPerf: Command = {
  operands: '',
  example: 'check perf --load=s',
  flags: [
    option('load', 'string', 's', 'Workload in writes per second: s (150), m (1000), l (8000) or xl (15000)'),
    option(
      'prefix',
      'string',
      '/etcdctl-check-perf/',
      'Prefix of the test keys; no existing key may have it',
    ),
    option('auto-compact', 'bool', false, 'Compact the history after the test'),
    option('auto-defrag', 'bool', false, 'Defragment after the test'),
  ],
  async run(call) {
    refuseSurplus(call, 0);
    const { rate, clients } = LOADS[loadName(call)];
    const prefix = call.text('prefix');
    const client = await call.connect();
    await checkPrefixEmpty(call, client, prefix);
    const signal = call.terminal.stopSignal();
    const value = randomBytes(VALUE_BYTES);
    const key = (): Uint8Array => Buffer.concat([Buffer.from(prefix), randomBytes(KEY_BYTES)]);
    const result = await runLoad({
      concurrency: clients,
      total: rate * SECONDS,
      rate,
      write: () => client.rpc.kv.put({ key: key(), value }),
      signal,
      onProgress: (part) => call.terminal.showProgress(part),
    });
    if (!signal.aborted) call.terminal.showProgress(1);
    await cleanUp(call, client, prefix, signal);
    judge(call, result, rate);
  },
};

function judge(call: Call, { seconds, latencies, failures }: LoadResult, rate: number): void {
  let isGood = true;
  const verdict = (isPassed: boolean, good: string, bad: string): void => {
    call.say(isPassed ? `PASS: ${good}` : `FAIL: ${bad}`);
    isGood &&= isPassed;
  };
  for (const [message, times] of failures) verdict(false, '', `ERROR(${message}) -> ${times}`);
  const throughput = Math.round(latencies.length / Math.max(seconds, SECONDS));
  const slowest = latencies.reduce((most, each) => Math.max(most, each), 0);
  const deviation = latencies.length === 0 ? 0 : standardDeviation(latencies);
  verdict(
    throughput > rate * THROUGHPUT_PART_MIN,
    `Throughput is ${throughput} writes/s`,
    `Throughput too low: ${throughput} writes/s`,
  );
  verdict(
    slowest <= SLOWEST_SECONDS_MAX,
    `Slowest request took ${slowest.toFixed(6)}s`,
    `Slowest request took too long: ${slowest.toFixed(6)}s`,
  );
  verdict(
    deviation <= DEVIATION_SECONDS_MAX,
    `Stddev is ${deviation.toFixed(6)}s`,
    `Stddev too high: ${deviation.toFixed(6)}s`,
  );
  call.say(isGood ? 'PASS' : 'FAIL');
  if (!isGood) throw new CommandError('');
}
