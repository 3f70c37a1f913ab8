/** One client lists a store that is larger than the leader's memory, on a disk as slow as a cloud volume. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { encodeUtf8 } from '../../src/base/stdx/index.ts';
import { call, PUT, RANGE, STATUS } from '../../src/clients/bench/index.ts';
import { MAINTENANCE_METHODS } from '../../src/clients/client/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { eventually, freePort, MemberProcess, removeDir } from '../../tests/support/harness/index.ts';
import { makeMemoryGroup } from '../../tests/support/harness/memory-group.ts';
import type { Entrant } from '../failover/testbed.ts';
import type { Figures } from '../paired-loads.ts';
import { runningMs } from '../process-usage.ts';
import { fill } from './fill.ts';
import type { Situation } from './situation.ts';
import { steadyCalls } from './steady-calls.ts';

const KEYS = 75_000;
const VALUE_BYTES = 3900;
const MEMORY_MIB = 224;
const DISK_LIMITS = { read_iops_device: 3000, read_bps_device: 125_000_000 };
const PAGE_KEYS = 500;
const LIST_MS = 6000;
/** A prime, so that neighbouring keys are written far apart, as in a store whose objects have been updated. */
const STRIDE = 7919;
/** A start then replays little of the log. */
const FLAGS = ['--snapshot-count=200'];
const START_MS_MAX = 120_000;
const DISK_GROUPS = '/sys/fs/cgroup/blkio';
const HOT = { key: encodeUtf8('hot') };

const keyOf = (i: number): Uint8Array => encodeUtf8(`pods/${String(i).padStart(9, '0')}`);
const connectTo = ({ clientPort }: MemberProcess) => connectForLoad({ host: '127.0.0.1', port: clientPort });

function readBytes(pid: number): number {
  return Number(/^read_bytes: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))![1]);
}

/** Limits the reads from the disk that holds `folder`. The caller removes the group. */
function limitDisk(group: string, folder: string): void {
  const { dev } = statSync(folder);
  const device = `${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
  for (const [limit, value] of Object.entries(DISK_LIMITS))
    writeFileSync(`${group}/blkio.throttle.${limit}`, `${device} ${value}`);
}

function dropFromPageCache(folder: string): void {
  const drop = ['dd', 'if={}', 'iflag=nocache', 'count=0', 'status=none'];
  execFileSync('find', [folder, '-type', 'f', '-exec', ...drop, ';']);
}

/** Starts three members and fills them. */
async function startCluster({ program, path }: Entrant, after: (cleanUp: () => unknown) => void) {
  const places = [];
  for (const name of ['m1', 'm2', 'm3']) places.push({ name, peerPort: await freePort() });
  const initialCluster = places.map(({ name, peerPort }) => `${name}=http://127.0.0.1:${peerPort}`).join(',');
  const options = { path, initialCluster, flags: FLAGS, readyTimeoutMs: START_MS_MAX };
  const members = await Promise.all(
    places.map((at) => MemberProcess.prepare(program, { ...options, ...at })),
  );
  for (const member of members) {
    after(() => removeDir(member.dataDir));
    after(() => member.isRunning && member.kill9());
  }
  await Promise.all(members.map((member) => member.start()));
  const connection = await connectTo(members[0]!);
  const value = randomBytes(VALUE_BYTES);
  await fill(connection, KEYS, 25, (i) => ({ key: keyOf((i * STRIDE) % KEYS), value }));
  await fill(connection, 600, 1, () => ({ ...HOT, value: value.subarray(0, 1) }));
  connection.close();
  return { members, options };
}

async function makeLeader(member: MemberProcess, others: readonly MemberProcess[]): Promise<void> {
  const connections = await Promise.all([member, ...others].map(connectTo));
  await eventually(async () => {
    const { header, leader } = await call(connections[0]!, STATUS, {});
    if (leader === header!.memberId) return true;
    for (const other of connections.slice(1))
      await call(other, MAINTENANCE_METHODS.moveLeader, { targetId: header!.memberId }).catch(() => {});
    return false;
  }, START_MS_MAX);
  for (const connection of connections) connection.close();
}

async function list(member: MemberProcess): Promise<Figures> {
  const [lister, other] = [await connectTo(member), await connectTo(member)];
  const termNow = async (): Promise<number> => Number((await call(other, STATUS, {})).raftTerm);
  const term = await termNow();
  const [began, read, cpuMs] = [performance.now(), readBytes(member.pid), runningMs([member.pid])];
  const endGets = steadyCalls(100, () => call(other, RANGE, { ...HOT, serializable: true }));
  const endPuts = steadyCalls(20, () => call(other, PUT, HOT));
  let keys = 0;
  while (performance.now() - began < LIST_MS) {
    const page = { key: keyOf(keys % KEYS), rangeEnd: keyOf(KEYS), limit: PAGE_KEYS, serializable: true };
    keys += (await call(lister, RANGE, page)).kvs.length;
  }
  const seconds = (performance.now() - began) / 1000;
  const [gets, puts] = await Promise.all([endGets(), endPuts()]);
  const figures = {
    'keys/s': keys / seconds,
    'kB read per key': (readBytes(member.pid) - read) / 1000 / keys,
    'CPU µs per key': ((runningMs([member.pid]) - cpuMs) * 1000) / keys,
    'p99 of other gets, ms': gets.percentileMs(99),
    'median of puts, ms': puts.percentileMs(50),
    'new terms': (await termNow()) - term,
  };
  lister.close();
  other.close();
  return figures;
}

export const cold: Situation = {
  name: 'cold',
  bounds: [
    { figure: 'keys/s', isRatio: true, min: 0.8 },
    { figure: 'p99 of other gets, ms', isRatio: true, max: 2 },
    { figure: 'new terms', max: 0 },
    { figure: 'cold start, s', isRatio: true, max: 1 },
  ],
  whyNot: () =>
    process.getuid?.() === 0 && existsSync(`${DISK_GROUPS}/cgroup.procs`)
      ? undefined
      : 'it needs root, and the memory and blkio controllers of cgroup v1',
  async prepare(entrant, after) {
    const groupName = `quoin-cold-${process.pid}-${entrant.program}`;
    const { path: memoryGroup, launcher } = makeMemoryGroup(groupName, MEMORY_MIB);
    after(() => rmdirSync(memoryGroup));
    const diskGroup = `${DISK_GROUPS}/${groupName}`;
    mkdirSync(diskGroup);
    after(() => rmdirSync(diskGroup));
    const { members, options } = await startCluster(entrant, after);
    const [first, ...others] = members as [MemberProcess, ...MemberProcess[]];
    const { name, peerPort, dataDir } = first;
    limitDisk(diskGroup, dataDir);
    await first.stop();
    const own = { name, peerPort, dataDir, launcher };
    const limited = await MemberProcess.prepare(entrant.program, { ...options, ...own });
    after(() => limited.isRunning && limited.kill9());
    return async () => {
      dropFromPageCache(dataDir);
      const began = performance.now();
      await limited.start();
      const startSeconds = (performance.now() - began) / 1000;
      await makeLeader(limited, others);
      // The limits of the disk begin only now, which keeps a round short.
      writeFileSync(`${diskGroup}/cgroup.procs`, `${limited.pid}`);
      const figures = await list(limited);
      await limited.stop();
      return { ...figures, 'cold start, s': startSeconds };
    };
  },
};
