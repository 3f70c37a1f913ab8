/** The disk of one pod hangs, while a client is connected to it through the Service. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { Client } from '../../../src/programs/exports/client.ts';
import { eventually } from '../../support/harness/index.ts';
import { field, SLOWLY, step } from './commands.ts';
import { install } from './recovery.ts';
import type { Release } from './release.ts';

const SYNCS = 'pwrite64,pwritev,pwritev2,fdatasync,fsync';
/** A follower hides a stall for 8 MiB of writes. */
const FILLING_PUTS = 60;
const LEAVING_MS_MAX = 60_000;

/** Returns the process in the pod that has the log open, and the log's paths as that process sees them. */
function findLog(podId: string): { pid: string; paths: string[] } {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (!readFileSync(`/proc/${pid}/cgroup`, 'utf8').includes(podId)) continue;
      const open = readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`));
      const paths = open.filter((path) => path.endsWith('.wal'));
      if (paths.length > 0) return { pid, paths };
    } catch {
      // The process has ended, or has closed a file.
    }
  }
  throw new Error('no process of the pod has a log open');
}

/** Connects through the Service until the connection goes to a follower. */
function connectToFollower(release: Release): Promise<{ client: Client; memberId: bigint }> {
  return eventually(async () => {
    const client = release.connect();
    const { header, leader } = await client.maintenance.status();
    if (header!.memberId !== leader) return { client, memberId: header!.memberId };
    await client.close();
    throw new Error('the Service has chosen the leader');
  }, SLOWLY);
}

export async function stalledPod(): Promise<void> {
  const release = await install();
  await step('a client leaves a pod whose disk hangs, and its watch misses nothing', async () => {
    const { client, memberId } = await connectToFollower(release);
    const [name] = [...(await release.memberIds())].find(([, id]) => id === memberId)!;
    const other = release.connect({
      ...release.options,
      endpoints: `${release.hostOf(name === 'quoin-0' ? 1 : 0)}:2379`,
    });
    const seen: string[] = [];
    const watching = (async () => {
      for await (const { key } of client.watch({ startsWith: 'watched/' })) seen.push(key);
    })();
    await eventually(async () => {
      await client.put('watched/before', '');
      assert.ok(seen.length > 0);
    });
    const { pid, paths } = await eventually(async () => findLog(await field(`pod/${name}`, '.metadata.uid')));
    const hang = [
      `--trace=${SYNCS}`,
      `--inject=${SYNCS}:delay_enter=300s`,
      ...paths.map((path) => `--trace-path=${path}`),
    ];
    const strace = spawn('strace', ['-f', '-o', '/dev/null', `--attach=${pid}`, ...hang], {
      stdio: 'ignore',
    });
    try {
      await eventually(async () => {
        await other.put('filling', '');
        assert.match(await release.page(Number(name.at(-1)), 'health'), /"health":"false"/);
      }, SLOWLY);
      for (let left = FILLING_PUTS; left > 0; left--) await other.put('filling', 'x'.repeat(200_000));
      await other.put('watched/during', '');
      await eventually(() => assert.ok(seen.includes('watched/during')), LEAVING_MS_MAX);
      await eventually(() => client.put('watched/after', ''), LEAVING_MS_MAX);
      assert.notEqual((await client.maintenance.status()).header!.memberId, memberId);
    } finally {
      strace.kill('SIGKILL');
      await Promise.allSettled([client.close(), other.close(), watching]);
    }
    await release.settle(3);
  });
}
