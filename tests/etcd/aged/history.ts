/** One history: etcd ages, Quoin joins or is swapped in, leads and takes requests, and etcd returns. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Prng } from '../../../src/base/stdx/index.ts';
import { REPOSITORY_ROOT, runCommand } from '../../support/harness/index.ts';
import { AgedCluster } from './aged-cluster.ts';
import type { AgedMember } from './aged-member.ts';
import { age, disarm, raiseAlarm } from './aging.ts';
import { checkAgreement } from './agreement.ts';
import { addLearner, changeMembership, promote, remove } from './membership-steps.ts';
import { compact, operate } from './operations.ts';
import type { Release } from './releases.ts';

export interface Outcome {
  /** `etcd failed`: etcd broke on its own history, before Quoin came. */
  readonly result: 'agreed' | 'refused' | 'etcd failed' | 'FAULT';
  readonly reason: string;
  readonly steps: readonly string[];
  readonly logs: string;
}

class Refused extends Error {}

export async function playHistory(seed: number, releases: readonly Release[]): Promise<Outcome> {
  const prng = new Prng(seed);
  const cluster = new AgedCluster(
    prng,
    prng.pick([...releases, ...releases.filter(({ minor }) => minor <= 5)]),
  );
  const { steps } = cluster;
  let failure: Outcome['result'] = 'etcd failed';
  try {
    await age(cluster, releases);
    await checkAgreement(cluster);
    failure = 'FAULT';
    await visit(cluster);
    return { result: 'agreed', reason: '', steps, logs: '' };
  } catch (error) {
    const result = error instanceof Refused ? 'refused' : failure;
    return { result, reason: (error as Error).message, steps, logs: cluster.describe() };
  } finally {
    await cluster.close();
  }
}

async function visit(cluster: AgedCluster): Promise<void> {
  const { prng } = cluster;
  const stop = async (operations: number): Promise<void> => {
    await operate(cluster, operations, true);
    await checkAgreement(cluster);
  };
  const user = cluster.isAuthEnabled ? ['--user=root:root'] : [];
  await preflight(cluster, [`--endpoints=${cluster.serving[0]!.endpoint}`, ...user]);
  if (prng.chance(0.35)) await joinAsQuoin(cluster);
  else await swapIn(cluster);
  await stop(15);
  if (cluster.isUnderAlarm) await disarm(cluster);
  const guest = cluster.voters.find(({ program }) => program === 'quoin');
  if (guest !== undefined) {
    cluster.note(`${guest.name} leads`);
    await cluster.lead(guest);
  }
  await stop(30);
  if (prng.chance(0.3)) {
    await raiseAlarm(cluster);
    await stop(15);
    await disarm(cluster);
  }
  await compact(cluster);
  if (prng.chance(0.6)) await changeMembership(cluster, prng.pick(['etcd', 'quoin']));
  await restartEtcdWithCheck(cluster);
  await stop(10);
  for (const member of cluster.members) if (member.program === 'quoin') await swapBack(cluster, member);
  await stop(10);
}

async function runTool(program: string, words: readonly string[]) {
  return runCommand(join(REPOSITORY_ROOT, 'bin', program), words, { timeoutMs: 60_000 });
}

/** Throws {@link Refused} if the preflight blocks for a reason that the history confirms. */
async function preflight(cluster: AgedCluster, flags: readonly string[]): Promise<void> {
  const { code, stdout, stderr } = await runTool('quoinctl', ['preflight', '--write-out=json', ...flags]);
  if (code === 0) return;
  assert.ok(stdout.startsWith('{'), stderr);
  const { minor } = cluster.release;
  const isTrue: Record<string, boolean> = {
    'release-too-old': minor < 5,
    'alarm-with-auth': minor === 5 && cluster.isUnderAlarm && cluster.isAuthEnabled,
  };
  const { blockers } = JSON.parse(stdout) as { blockers: { code: string }[] };
  assert.ok(
    blockers.length > 0 && blockers.every(({ code }) => isTrue[code]),
    `the preflight says ${stdout}`,
  );
  throw new Refused([...new Set(blockers.map(({ code }) => code))].join(', '));
}

async function joinAsQuoin(cluster: AgedCluster): Promise<void> {
  for (const member of cluster.members) if (member.isLearner) await remove(cluster, member);
  await promote(cluster, await addLearner(cluster, 'quoin'));
}

async function swapIn(cluster: AgedCluster): Promise<void> {
  const { prng, members } = cluster;
  const chosen = members.filter((member) => member.isRearranged || prng.chance(0.4));
  for (const group of prng.chance(0.3) ? [chosen] : chosen.map((member) => [member])) {
    const signal = prng.pick(['SIGTERM', 'SIGKILL'] as const);
    cluster.note(`${group.map(({ name }) => name).join(', ')}: ${signal}, swapped for Quoin`);
    for (const member of group) await member.stop(signal);
    for (const member of group) {
      await preflight(cluster, member.directoryFlags);
      member.program = 'quoin';
    }
    await cluster.start(group);
    await checkAgreement(cluster);
  }
}

/** etcd does not start if a peer reports another hash. */
async function restartEtcdWithCheck(cluster: AgedCluster): Promise<void> {
  const member = cluster.voters.find(({ program }) => program === 'etcd');
  if (member === undefined) return;
  cluster.note(`${member.name} restarts with the initial corruption check`);
  await member.stop('SIGTERM');
  const isOld = member.release.minor < 6;
  await cluster.start(
    [member],
    isOld ? '--experimental-initial-corrupt-check' : '--feature-gates=InitialCorruptCheck=true',
  );
}

async function swapBack(cluster: AgedCluster, member: AgedMember): Promise<void> {
  const signal = cluster.prng.pick(['SIGTERM', 'SIGKILL'] as const);
  cluster.note(`${member.name}: ${signal}, swapped back`);
  await member.stop(signal);
  const { code, stderr } = await runTool('quoinutl', [
    'export-data-dir',
    '--in-place',
    ...member.directoryFlags,
  ]);
  assert.equal(code, 0, stderr);
  member.program = 'etcd';
  await cluster.start([member]);
  await checkAgreement(cluster);
}
