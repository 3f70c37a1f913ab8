/** The faults of members and of the links between them. Each is undone when it resolves, and says what it did. */
import assert from 'node:assert/strict';
import type { Prng } from '../../../src/base/stdx/index.ts';
import { type MemberProcess, sleep } from '../../support/harness/index.ts';
import type { FaultCluster } from './cluster.ts';
import type { Load } from './load.ts';
import type { Fault } from './runner.ts';
import { slowDisk } from './slow-disk.ts';

export interface Scene {
  readonly cluster: FaultCluster;
  readonly load: Load;
  readonly prng: Prng;
  /** For each killed leader, the time until the next acknowledged write. */
  readonly failoverMs: number[];
}

const DOWN_MS_MAX = 2500;
const PAUSE_MS: readonly [number, number] = [200, 5000];
/** Some cuts outlast the five seconds after which members give up a silent connection. */
const CUT_MS_MAX = 7000;
const CUT_READ_MS = 1000;
const SLOW_WRITES_PER_SECOND = [5, 20, 50];
/** The others go on without the old leader, so that it comes back to a history that it does not know. */
const LEADER_DOWN_MS = 1000;
/** Short attempts find the moment at which writes succeed again. */
const ATTEMPT_MS = 100;

const endpointsOf = (members: readonly MemberProcess[]): string[] => members.map(({ endpoint }) => endpoint);

export function memberFaults(scene: Scene): Record<string, Fault> {
  const { cluster, prng } = scene;
  const some = (count: number): MemberProcess[] => prng.shuffle([...cluster.members]).slice(0, count);
  const leader = (): Promise<MemberProcess> => cluster.processes.leader();
  const follower = async (): Promise<MemberProcess> => prng.pick(await cluster.processes.followers());
  return {
    'kill the leader': async () => killLeader(scene, await leader()),
    'kill one': () => kill(some(1), prng.below(DOWN_MS_MAX)),
    'kill a minority': () => kill(some(cluster.minority), prng.below(DOWN_MS_MAX)),
    'kill all': () => kill(cluster.members, prng.below(DOWN_MS_MAX)),
    'pause the leader': async () => pause(await leader(), prng.between(...PAUSE_MS)),
    'pause a follower': async () => pause(await follower(), prng.between(...PAUSE_MS)),
    'stop the leader gracefully': async () => stopLeader(scene, await leader()),
    'restart one while it starts': () => killWhileStarting(prng.pick(cluster.members), prng.below(600)),
    'slow the disk of the leader': async () => slow(prng, await leader()),
    'slow the disk of a follower': async () => slow(prng, await follower()),
    'lose a disk': async () => {
      const [member, isAlive] = [prng.pick(cluster.members), prng.chance(0.5)];
      await cluster.replace(member, isAlive);
      return `${member.name}, removed while ${isAlive ? 'running' : 'dead'}`;
    },
  };
}

/** These need relays between the members. */
export function partitionFaults(scene: Scene): Record<string, Fault> {
  const { cluster, prng } = scene;
  const leader = (): Promise<MemberProcess> => cluster.processes.leader();
  const follower = async (): Promise<MemberProcess> => prng.pick(await cluster.processes.followers());
  return {
    'cut off the leader': async () => cut(scene, await leader(), 'both'),
    'cut off a follower': async () => cut(scene, await follower(), 'both'),
    'cut what the leader says': async () => cut(scene, await leader(), 'out'),
    'cut what the leader hears': async () => cut(scene, await leader(), 'in'),
    'cut the leader from one follower': async () => cut(scene, await follower(), 'both', [await leader()]),
  };
}

export async function kill(
  victims: readonly Pick<MemberProcess, 'name' | 'kill9' | 'start'>[],
  downMs: number,
): Promise<string> {
  await Promise.all(victims.map((victim) => victim.kill9()));
  await sleep(downMs);
  await Promise.all(victims.map((victim) => victim.start()));
  return `${victims.map(({ name }) => name).join(', ')} for ${downMs} ms`;
}

export async function killWhileStarting(member: MemberProcess, aliveMs: number): Promise<string> {
  await member.kill9();
  member.spawn();
  await sleep(aliveMs);
  await kill([member], 0);
  return `${member.name}, killed again after ${aliveMs} ms`;
}

export async function pause(
  member: Pick<MemberProcess, 'name' | 'pause' | 'resume'>,
  ms: number,
): Promise<string> {
  member.pause();
  await sleep(ms);
  member.resume();
  return `${member.name} for ${ms} ms`;
}

async function killLeader({ cluster, load, failoverMs }: Scene, leader: MemberProcess): Promise<string> {
  const began = performance.now();
  await leader.kill9();
  await load.write(endpointsOf(cluster.processes.running), ATTEMPT_MS);
  failoverMs.push(Math.round(performance.now() - began));
  await sleep(LEADER_DOWN_MS);
  await cluster.processes.start();
  return `${leader.name}, a write after ${failoverMs.at(-1)} ms`;
}

async function stopLeader({ cluster, load }: Scene, leader: MemberProcess): Promise<string> {
  const others = endpointsOf(cluster.members.filter((member) => member !== leader));
  let [last, gapMs] = [performance.now(), 0];
  const note = (): void => {
    gapMs = Math.max(gapMs, performance.now() - last);
    last = performance.now();
  };
  await Promise.all([load.probe(others, () => !leader.isRunning, note, ATTEMPT_MS), leader.stop('SIGTERM')]);
  note();
  await cluster.processes.start();
  return `${leader.name}, at most ${gapMs.toFixed(0)} ms without a write`;
}

async function slow(prng: Prng, member: MemberProcess): Promise<string> {
  const [slowMs, writes] = [prng.between(1000, 4000), prng.pick(SLOW_WRITES_PER_SECOND)];
  const disk = slowDisk(member.pid, member.dataDir, writes);
  await sleep(slowMs);
  await disk.release();
  return `${member.name}, ${writes} writes/s for ${slowMs} ms by ${disk.means}`;
}

/** Cuts a member's links to `peers` (default: all), until the others have gone on without it. */
async function cut(
  { cluster, prng, load }: Scene,
  member: MemberProcess,
  direction: 'out' | 'in' | 'both',
  peers?: readonly MemberProcess[],
): Promise<string> {
  const relays = cluster.relays!;
  const others = cluster.members.filter((other) => other !== member);
  const began = performance.now();
  for (const peer of peers ?? others) {
    if (direction !== 'in') relays.cut(member, peer);
    if (direction !== 'out') relays.cut(peer, member);
  }
  try {
    // A linearizable read needs a round trip, so this also shows that the cut works.
    const read = cluster.client(member).kv.range({ key: 'any' }, { timeoutMs: CUT_READ_MS });
    const [isRead] = await Promise.all([read.then(Boolean, () => false), sleep(prng.below(CUT_MS_MAX))]);
    assert.ok(!isRead || peers !== undefined, `${member.name} serves a read while it is cut off`);
    await load.write(endpointsOf(others), ATTEMPT_MS);
  } finally {
    relays.heal();
  }
  return `${member.name} (${member.program}) for ${(performance.now() - began).toFixed(0)} ms`;
}
