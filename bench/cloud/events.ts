/** What happens to a cluster while the open loop runs. Each event returns its own figures. */
import { PUT, TXN } from '../../src/clients/bench/index.ts';
import { LEASE_METHODS, LOCK_METHODS } from '../../src/clients/client/index.ts';
import { type Client, connect } from '../../src/programs/exports/client.ts';
import { Compare, CompareTarget, PutRequest, RequestOp } from '../../src/rpc/wire/index.ts';
import { eventually, type MemberProcess } from '../../tests/support/harness/index.ts';
import type { Figures } from '../paired-loads.ts';
import { fill } from '../recovery/fill.ts';
import type { Cluster } from './cluster.ts';
import type { Setting } from './runs.ts';
import { type Traffic, VALUE } from './traffic.ts';

export interface Scene {
  readonly setting: Setting;
  readonly cluster: Cluster;
  readonly traffic: Traffic;
}

/** A joiner needs a snapshot once the log has more entries than this. */
export const SNAPSHOT_COUNT = 10_000;
const LOCKERS_PER_MEMBER = 2;
const LOCK_TIMEOUT_MS = 20_000;
const UPDATERS_PER_MEMBER = 10;
const EVENT_TIMEOUT_MS = 60_000;

async function durationOf(work: () => Promise<unknown>): Promise<Figures> {
  const beganMs = performance.now();
  await work();
  return { 'duration, ms': performance.now() - beganMs };
}

async function withClient(member: MemberProcess, use: (client: Client) => Promise<unknown>): Promise<void> {
  const client = connect({ endpoints: [member.clientUrl], timeoutMs: EVENT_TIMEOUT_MS });
  await use(client).finally(() => client.close());
}

/** Operators leave the leader for last. */
const followersFirst = ({ members }: Cluster): MemberProcess[] => [...members].reverse();

/** Writes each key twice, so that a compaction removes half of the data. */
async function fillInEntries(
  { cluster, setting }: Scene,
  entriesMin: number,
  clients: number,
): Promise<void> {
  const puts = Math.max(entriesMin, setting.megabytes * 1000);
  // etcd allows 128 operations in a transaction.
  const perTransaction = Math.min(128, Math.floor(puts / entriesMin));
  const putOf = (i: number) => ({ key: Buffer.from(`fill/${i % Math.ceil(puts / 2)}`), value: VALUE });
  await fill(cluster.connectionOf(cluster.leader), puts, perTransaction, putOf, clients);
}

export const fillStore = (scene: Scene): Promise<void> => fillInEntries(scene, 1, 32);

export const fillLog = (scene: Scene): Promise<void> => fillInEntries(scene, SNAPSHOT_COUNT, 500);

export async function compact({ cluster, traffic }: Scene): Promise<Figures> {
  const { header } = await traffic.call(cluster.leader, PUT, { key: Buffer.from('last') });
  return durationOf(() =>
    withClient(cluster.leader, (client) => client.maintenance.compact(header!.revision, { physical: true })),
  );
}

export function defragment({ cluster }: Scene): Promise<Figures> {
  return durationOf(async () => {
    for (const member of followersFirst(cluster))
      await withClient(member, (client) => client.maintenance.defragment());
  });
}

export function join({ cluster }: Scene): Promise<Figures> {
  return durationOf(() => cluster.join());
}

export async function backUp({ cluster }: Scene): Promise<Figures> {
  let bytes = 0;
  const duration = await durationOf(() =>
    withClient(cluster.leader, async (client) => {
      for await (const chunk of client.maintenance.snapshot()) bytes += chunk.length;
    }),
  );
  return { ...duration, 'snapshot, MB': bytes / 1e6 };
}

export async function killLeader({ cluster, traffic }: Scene): Promise<Figures> {
  const stopped = cluster.stop(cluster.leader, 'SIGKILL');
  const killedAtMs = performance.now();
  await eventually(() => traffic.lastPutDueMs > killedAtMs, EVENT_TIMEOUT_MS);
  const figures = { 'until a new put succeeds, ms': performance.now() - killedAtMs };
  await stopped;
  return figures;
}

export function restartAll({ cluster }: Scene): Promise<Figures> {
  return durationOf(async () => {
    for (const member of followersFirst(cluster)) {
      await cluster.stop(member, 'SIGTERM');
      await cluster.start(member);
    }
  });
}

/** Runs closed loops on every member for the run's seconds, and returns their rate. `prepare` returns one client's request. */
async function rateOf(
  { cluster, traffic, setting }: Scene,
  kind: string,
  clientsPerMember: number,
  prepare: (member: MemberProcess, client: number) => Promise<() => Promise<void>>,
): Promise<Figures> {
  const homes = cluster.members.flatMap((member) => Array.from({ length: clientsPerMember }, () => member));
  const requests = await Promise.all(homes.map(prepare));
  const beganMs = performance.now();
  const untilMs = beganMs + setting.seconds * 1000;
  const counts = await Promise.all(
    homes.map((member, i) => traffic.repeat(kind, member, requests[i]!, untilMs)),
  );
  return { [`${kind}s per second`]: (1000 * counts.reduce((a, b) => a + b)) / (performance.now() - beganMs) };
}

/** All clients want the same lock, and release it at once. */
export function contendForLock(scene: Scene): Promise<Figures> {
  const { traffic, setting } = scene;
  const name = Buffer.from('lock');
  return rateOf(scene, 'lock', LOCKERS_PER_MEMBER, async (member) => {
    const { id: lease } = await traffic.call(member, LEASE_METHODS.grant, { ttl: setting.seconds + 60 });
    return async () => {
      // The wait for all other clients can be longer than a request may take.
      const { key } = await traffic.call(member, LOCK_METHODS.lock, { name, lease }, LOCK_TIMEOUT_MS);
      await traffic.call(member, LOCK_METHODS.unlock, { key });
    };
  });
}

/** Each client replaces its own key if that has not changed, as Kubernetes does. */
export function transact(scene: Scene): Promise<Figures> {
  return rateOf(scene, 'transaction', UPDATERS_PER_MEMBER, async (member, client) => {
    const key = Buffer.from(`object/${client}`);
    const put = [RequestOp.create({ requestPut: PutRequest.create({ key, value: VALUE }) })];
    let modRevision = 0;
    return async () => {
      const compare = [Compare.create({ key, target: CompareTarget.MOD, modRevision })];
      // The comparison is false only after a request that timed out and was applied. Both branches cost the same.
      const { header } = await scene.traffic.call(member, TXN, { compare, success: put, failure: put });
      modRevision = header!.revision;
    };
  });
}
