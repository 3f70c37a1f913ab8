/**
 * Floods a member that has little memory with a seeded mix of the largest legal requests. The member must survive, and a
 * polite client must see no error. It needs the right to create a cgroup.
 *
 * usage: npm run test:long -- overload [--seconds 600] [--mebibytes 256] [--connections 100] [--seed N] [--only REGEXP] [--verbose]
 *        npm run test:long -- overload --anonymous [--seconds 8] [--mebibytes 256] [--keys 0] [--only REGEXP]
 */
import { once } from 'node:events';
import { rmdirSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { memoryOf } from '../../../bench/process-usage.ts';
import {
  COMPACT,
  call,
  callUnary,
  type LoadConnection,
  parseEndpoint,
  STATUS,
} from '../../../src/clients/bench/index.ts';
import { connectForLoad } from '../../../src/programs/cmd/bench-connect.ts';
import { LeaseGrantRequest } from '../../../src/rpc/wire/index.ts';
import { describeExit, MemberProcess, skipUnless, sleep } from '../../support/harness/index.ts';
import { type MemoryGroup, makeMemoryGroup } from '../../support/harness/memory-group.ts';
import { floodAnonymously } from './anonymous.ts';
import type { FloodOptions, FloodResult } from './flood.ts';
import {
  LARGE_KEYS,
  LEASE_ID,
  largeKey,
  largePut,
  putOp,
  SMALL_KEYS,
  smallKey,
  txn,
} from './large-requests.ts';
import { PoliteClient } from './polite-client.ts';

const { values: flags } = parseArgs({
  options: {
    anonymous: { type: 'boolean', default: false },
    keys: { type: 'string', default: '0' },
    seconds: { type: 'string', default: process.argv.includes('--anonymous') ? '8' : '600' },
    mebibytes: { type: 'string', default: '256' },
    connections: { type: 'string', default: '100' },
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
    only: { type: 'string', default: '' },
    verbose: { type: 'boolean', default: false },
  },
});

const MIB = 2 ** 20;
const PUTS_PER_TXN = 100;
const COMPACTION_MS = 3000;
const SAMPLE_MS = 20;
const replay = `npm run test:long -- overload ${(['seconds', 'mebibytes', 'connections', 'seed', 'only'] as const).map((name) => `--${name} '${flags[name]}'`).join(' ')}`;

async function fill(connection: LoadConnection): Promise<void> {
  const send = ({ paths, type, message }: ReturnType<typeof txn>) =>
    callUnary(connection, paths[0], type.toBytes(message));
  await callUnary(
    connection,
    '/etcdserverpb.Lease/LeaseGrant',
    LeaseGrantRequest.toBytes({ id: LEASE_ID, ttl: 100_000 }),
  );
  for (let n = 0; n < LARGE_KEYS; n++) await send(largePut(largeKey(n)));
  for (let first = 0; first < SMALL_KEYS; first += PUTS_PER_TXN) {
    const success = Array.from({ length: PUTS_PER_TXN }, (_, n) =>
      putOp({ key: smallKey(first + n), value: new Uint8Array(100), lease: LEASE_ID }),
    );
    await send(txn({ success }));
  }
}

/** Keeps the history between one and two intervals long. */
async function compactUntil(
  isOver: () => boolean,
  connection: LoadConnection,
  oldRevision: Int32Array,
): Promise<void> {
  for (let next = oldRevision[0]!; !isOver(); await sleep(COMPACTION_MS)) {
    const revision = oldRevision[0]!;
    oldRevision[0] = next;
    next = (await call(connection, STATUS, {})).header!.revision;
    if (revision < oldRevision[0]!) await call(connection, COMPACT, { revision });
  }
}

async function flood(member: MemberProcess): Promise<string[]> {
  const connect = (): Promise<LoadConnection> => connectForLoad(parseEndpoint(member.endpoint)!);
  const operator = await connect();
  await fill(operator);
  const oldRevision = new Int32Array(new SharedArrayBuffer(4)).fill(
    (await call(operator, STATUS, {})).header!.revision,
  );
  const [seed, seconds, connections] = [flags.seed, flags.seconds, flags.connections].map(Number) as [
    number,
    number,
    number,
  ];
  const workerData: FloodOptions = {
    url: member.clientUrl,
    seed,
    seconds,
    connections,
    only: flags.only,
    oldRevision,
  };
  const worker = new Worker(new URL('./flood.ts', import.meta.url), { workerData });
  let result: FloodResult | undefined;
  void once(worker, 'message').then(([message]) => (result = message));
  const isOver = (): boolean => result !== undefined || !member.isRunning;
  const polite = new PoliteClient(await connect());
  const running = [polite.run(isOver), compactUntil(isOver, operator, oldRevision)].map((work) =>
    work.catch((error: Error) => void polite.problems.push(error.message)),
  );
  let peakBytes = 0;
  for (; !isOver(); await sleep(SAMPLE_MS)) {
    try {
      peakBytes = Math.max(peakBytes, memoryOf([member.pid]).anonymousBytes);
    } catch {
      // The process has just ended.
    }
  }
  await Promise.all([...running, worker.terminate()]);
  if (result !== undefined) report(result);
  const { puts, problems } = polite;
  console.log(
    `polite client: ${puts.count} puts, p50 ${puts.percentileMs(50).toFixed(1)} ms, p99 ${puts.percentileMs(99).toFixed(0)} ms, slowest ${puts.slowestMs.toFixed(0)} ms`,
  );
  console.log(`member: at most ${Math.round(peakBytes / MIB)} MiB of anonymous memory`);
  const failures = [...new Set(problems)].map((problem) => `polite client: ${problem}`);
  if (member.exited !== undefined)
    failures.push(`the member ended with ${describeExit(member.exited)}\n${member.log.slice(-1500)}`);
  else if (![...result!.outcomes.keys()].some((name) => name.endsWith(': ok')))
    failures.push('no large request was served');
  return failures;
}

function report({ outcomes, receivedBytes }: FloodResult): void {
  const totals = new Map<string, number>();
  for (const [name, count] of outcomes) {
    const line = flags.verbose ? name : name.slice(name.indexOf(': ') + 2);
    totals.set(line, (totals.get(line) ?? 0) + count);
  }
  for (const [name, count] of [...totals].sort()) console.log(`${String(count).padStart(8)}  ${name}`);
  console.log(`greedy clients: ${Math.round(receivedBytes / MIB)} MiB received`);
}

function limitMemory(): MemoryGroup | undefined {
  try {
    return makeMemoryGroup(`quoin-overload-${process.pid}`, Number(flags.mebibytes));
  } catch (error) {
    const reason = `a cgroup with a memory limit cannot be created (${(error as Error).message})`;
    console.log(`skipped: ${skipUnless(false, reason)}`);
    return undefined;
  }
}

const limit = limitMemory();
if (limit !== undefined && flags.anonymous) {
  const [seconds, mebibytes, keys] = [Number(flags.seconds), Number(flags.mebibytes), Number(flags.keys)];
  const failures = await floodAnonymously(limit, { seconds, mebibytes, keys, only: flags.only });
  if (failures.length > 0) console.error(`FAILED\n${failures.join('\n')}`);
  process.exit(failures.length === 0 ? 0 : 1);
} else if (limit !== undefined) {
  console.log(`seed ${flags.seed}`);
  const member = await MemberProcess.launch('quoin', {
    launcher: limit.launcher,
    flags: ['--quota-backend-bytes=8000000000'],
  });
  const failures = await flood(member).catch((error: Error) => [
    `${error.stack}\n${member.log.slice(-1500)}`,
  ]);
  if (member.isRunning) await member.kill9();
  rmdirSync(limit.path);
  if (failures.length > 0) console.error(`FAILED\n${failures.join('\n')}\nreplay: ${replay}`);
  process.exit(failures.length === 0 ? 0 : 1);
}
