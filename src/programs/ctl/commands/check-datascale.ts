import { randomBytes } from 'node:crypto';
import { CommandError } from '../../tool/command-error.ts';
import { checkPrefixEmpty, cleanUp, type LoadName, loadName } from '../check-load.ts';
import { type Call, type Command, option, refuseSurplus } from '../command.ts';
import { runLoad } from '../load.ts';
import { openProbe } from '../observe/open-probe.ts';
import type { Probe } from '../observe/probe.ts';

const KEY_BYTES = 512;
const VALUE_BYTES = 512;
const METRIC = 'process_resident_memory_bytes';

const LOADS: Readonly<Record<LoadName, { readonly keys: number; readonly clients: number }>> = {
  s: { keys: 10_000, clients: 50 },
  m: { keys: 100_000, clients: 200 },
  l: { keys: 1_000_000, clients: 500 },
  xl: { keys: 3_000_000, clients: 1000 },
};

export const checkDatascale: Command = {
  operands: '',
  example: 'check datascale --load=s',
  flags: [
    option('load', 'string', 's', 'Number of keys: s (10,000), m (100,000), l (1 million) or xl (3 million)'),
    option(
      'prefix',
      'string',
      '/etcdctl-check-datascale/',
      'Prefix of the test keys; no existing key may have it',
    ),
    option('auto-compact', 'bool', false, 'Compact the history after the test'),
    option('auto-defrag', 'bool', false, 'Defragment after the test'),
  ],
  async run(call) {
    refuseSurplus(call, 0);
    const { keys, clients } = LOADS[loadName(call)];
    const prefix = call.text('prefix');
    const client = await call.connect();
    await checkPrefixEmpty(call, client, prefix);
    const [endpoint = ''] = await call.endpoints(false);
    const probe = await openProbe(call);
    const before = await memoryOf(probe, endpoint, 'before');
    const pair = KEY_BYTES + VALUE_BYTES;
    call.say(
      `Start data scale check for work load [${keys} key-value pairs, ${pair} bytes per key-value, ${clients} concurrent clients].`,
    );
    const signal = call.terminal.stopSignal();
    const value = randomBytes(VALUE_BYTES);
    const { failures } = await runLoad({
      concurrency: clients,
      total: keys,
      rate: Number.POSITIVE_INFINITY,
      write: () =>
        client.rpc.kv.put({ key: Buffer.concat([Buffer.from(prefix), randomBytes(KEY_BYTES)]), value }),
      signal,
      onProgress: (part) => call.terminal.showProgress(part),
    });
    if (!signal.aborted) call.terminal.showProgress(1);
    const after = await memoryOf(probe, endpoint, 'after');
    await cleanUp(call, client, prefix, signal);
    judge(call, failures, after - before);
  },
};

function judge(call: Call, failures: ReadonlyMap<string, number>, bytes: number): void {
  if (failures.size === 0) {
    call.say(`PASS: Approximate system memory used : ${(bytes / (1024 * 1024)).toFixed(2)} MB.`);
    return;
  }
  call.say('FAIL: too many errors');
  for (const [message, times] of failures) call.say(`FAIL: ERROR(${message}) -> ${times}`);
  throw new CommandError('');
}

/** Returns the memory use that the member itself reports. */
async function memoryOf(probe: Probe, endpoint: string, when: string): Promise<number> {
  const value = (await probe.metrics(endpoint))?.sum(METRIC);
  if (value === undefined)
    throw new CommandError(`FAIL: Could not read ${METRIC} ${when} the put operations.`);
  return value;
}
