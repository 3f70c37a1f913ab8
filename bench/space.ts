/**
 * How a full store behaves. bench/README.md describes the parts.
 *
 * usage: npm run bench -- space copies|alarms|disk [--rounds N] [--megabytes 1000]
 */
import assert from 'node:assert/strict';
import { closeSync, openSync, readdirSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Prng } from '../src/base/stdx/index.ts';
import {
  ClusterProcess,
  call,
  eventually,
  httpGet,
  type MemberProcess,
  outcome,
  RawClient,
  revisionNow,
  sleep,
} from '../tests/support/harness/index.ts';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string' }, megabytes: { type: 'string', default: '1000' } },
});

const count = (member: MemberProcess, text: string): number => member.log.split(text).length - 1;

function putAll(client: RawClient, keys: readonly number[], value: Buffer): Promise<string> {
  const keyOf = (key: number): Buffer => Buffer.from(`/key/${String(key).padStart(8, '0')}`);
  return outcome(client, 'Txn', 'Txn', {
    success: keys.map((key) => ({ request_put: { key: keyOf(key), value } })),
  });
}

const range = (from: number, length: number): number[] => Array.from({ length }, (_, i) => from + i);

/** A store that does not grow: each round rewrites random keys, as many as fit, and compacts. */
async function copies(share: number, rounds: number): Promise<void> {
  const [quotaBytes, value, prng] = [16e6, Buffer.alloc(450, 'v'), new Prng(1)];
  const cluster = await ClusterProcess.launch('quoin', {
    size: 1,
    flags: [`--quota-backend-bytes=${quotaBytes}`],
  });
  const member = cluster.members[0]!;
  const client = new RawClient(member.endpoint);
  // A record has about 45 bytes besides its value.
  const keys = 100 * Math.floor((quotaBytes * share) / (value.length + 45) / 100);
  for (let at = 0; at < keys; at += 100) assert.equal(await putAll(client, range(at, 100), value), 'OK');
  await sleep(3500);
  const used = /^quoin_quota_used_bytes (.*)$/m.exec((await httpGet(`${member.clientUrl}/metrics`)).body)![1];
  const rewritten = Math.min(0.08, 0.6 * (1 - share));
  let refused = 0;
  for (let round = 0; round < rounds; round++) {
    for (let done = 0; done < keys * rewritten; done += 50) {
      const batch = new Set(range(0, 50).map(() => prng.below(keys)));
      if ((await putAll(client, [...batch], value)) !== 'OK') refused++;
    }
    await call(client, 'Compact', 'Compaction', { revision: await revisionNow(client), physical: true });
    await sleep(1000);
  }
  const percent = (part: number): string => `${Math.round(100 * part)}%`;
  console.log(
    `${percent(Number(used) / quotaBytes)} of the quota, ${rounds} rounds that rewrite ${percent(rewritten)}: ${count(member, '"action":"defragment"')} copies, ${refused} refused writes`,
  );
  client.close();
  await cluster.stop();
}

/** Fills three members again and again. Some rounds restart or kill one while the alarm is raised. */
async function alarms(rounds: number): Promise<void> {
  const cluster = await ClusterProcess.launch('quoin', {
    flags: ['--quota-backend-bytes=8000000', '--auto-compaction-retention=5s'],
  });
  const value = Buffer.alloc(200_000, 'v');
  for (let round = 0; round < rounds; round++) {
    const member = cluster.members[round % 3]!;
    const victim = cluster.members[Math.floor(round / 4) % 3]!;
    const client = new RawClient(member.endpoint);
    while (!/space exceeded/.test(await putAll(client, [0], value)));
    const began = Date.now();
    const event = ['nothing', 'SIGKILL', 'nothing', 'SIGTERM'][round % 4]!;
    if (event !== 'nothing') {
      await victim.stop(event as NodeJS.Signals);
      victim.spawn();
    }
    const putSmall = () => putAll(client, [1], Buffer.alloc(1));
    await eventually(async () => (await putSmall()) === 'OK', 60_000);
    const seconds = (Date.now() - began) / 1000;
    for (let i = 0; i < 30; i++, await sleep(100)) assert.equal(await putSmall(), 'OK', 'the alarm is back');
    console.log(
      `round ${round + 1}: filled ${member.name}, ${event} to ${victim.name}, writable after ${seconds} s`,
    );
    client.close();
  }
  await cluster.stop();
}

/** Includes the files that the process holds open after they were deleted. */
function diskBytes({ dataDir, pid }: MemberProcess): number {
  const files = new Map<number, number>();
  for (const folder of [dataDir, `/proc/${pid}/fd`]) {
    try {
      for (const name of readdirSync(folder, { recursive: folder === dataDir })) {
        const stats = statSync(join(folder, String(name)), { throwIfNoEntry: false });
        if (stats?.isFile() && stats.dev === statSync(dataDir).dev) files.set(stats.ino, stats.blocks * 512);
      }
    } catch {
      // A folder has just been moved, or the process has ended. The next sample will do.
    }
  }
  return [...files.values()].reduce((sum, bytes) => sum + bytes, 0);
}

async function peakDuring(member: MemberProcess, work: () => Promise<unknown>): Promise<string> {
  let peak = 0;
  const timer = setInterval(() => (peak = Math.max(peak, diskBytes(member))), 50);
  await work().finally(() => clearInterval(timer));
  return `${(peak / 1e9).toFixed(2)} GB`;
}

/** The most disk that one of three members takes while its store fills, is defragmented, and is repaired. */
async function disk(valueBytes: number, quotaBytes: number): Promise<void> {
  const cluster = await ClusterProcess.launch('quoin', { flags: [`--quota-backend-bytes=${quotaBytes}`] });
  const [leader, [member]] = [await cluster.leader(), (await cluster.followers()) as [MemberProcess]];
  const [writer, client] = [new RawClient(leader.endpoint), new RawClient(member.endpoint)];
  const value = Buffer.alloc(valueBytes, 'v');
  const full = await peakDuring(member, async () => {
    for (let at = 0; !/space exceeded/.test(await putAll(writer, range(at, 128), value));) at += 128;
    await cluster.agree(600_000);
  });
  const defragment = () =>
    client.unary('/etcdserverpb.Maintenance/Defragment', new Uint8Array(0), {}, 600_000);
  const copying = await peakDuring(member, async () => assert.equal((await defragment()).code, 0));
  await member.stop();
  const fd = openSync(join(member.dataDir, 'member/snap/db'), 'r+');
  writeSync(fd, Buffer.alloc(8192, 0xff), 0, 8192, 0);
  closeSync(fd);
  member.spawn();
  const repairing = await peakDuring(member, () => eventually(() => revisionNow(client), 600_000));
  console.log(`values of ${valueBytes} bytes: full ${full}, defragmentation ${copying}, repair ${repairing}`);
  for (const each of [writer, client]) each.close();
  await cluster.stop();
}

const [part] = positionals;
if (part === 'copies') {
  await Promise.all([0.5, 0.85, 0.95].map((share) => copies(share, Number(flags.rounds ?? 100))));
} else if (part === 'alarms') {
  await alarms(Number(flags.rounds ?? 20));
} else if (part === 'disk') {
  // These sizes fill their pages worst (docs/design/disk-space.md).
  for (const valueBytes of [4200, 1980]) await disk(valueBytes, Number(flags.megabytes) * 1e6);
} else {
  throw new Error('Name a part: copies, alarms or disk.');
}
