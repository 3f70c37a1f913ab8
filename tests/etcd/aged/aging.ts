/** Drives a cluster of real etcd through a random history. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AlarmAction, AlarmType } from '../../../src/rpc/wire/index.ts';
import { removeDir, runCommand, tempDir } from '../../support/harness/index.ts';
import { ARRANGEMENTS } from '../takeover/layouts.ts';
import type { AgedCluster } from './aged-cluster.ts';
import { snapshotOf } from './agreement.ts';
import { changeMembership, remove } from './membership-steps.ts';
import { compact, grantOf, operate } from './operations.ts';
import type { Release } from './releases.ts';

type Step = (cluster: AgedCluster, releases: readonly Release[]) => Promise<void>;

export async function age(cluster: AgedCluster, releases: readonly Release[]): Promise<void> {
  const { prng } = cluster;
  for (let size = prng.pick([1, 1, 3]); size > 0; size--) await cluster.newMember();
  await cluster.startFounders();
  const change: Step = () => changeMembership(cluster, 'etcd');
  const steps = [
    change,
    change,
    change,
    change,
    upgrade,
    upgrade,
    restore,
    restore,
    forceNewCluster,
    enableAuth,
    enableAuth,
    raiseAlarm,
    compactHistory,
    kill,
  ];
  for (let left = prng.between(4, 8); left > 0; left--) {
    await operate(cluster, prng.between(3, 15));
    if (cluster.isUnderAlarm) await disarm(cluster);
    await prng.pick(steps)(cluster, releases);
  }
  if (cluster.release.minor < 5 && prng.chance(0.9)) await upgrade(cluster, releases);
  await rearrange(cluster);
  await operate(cluster, 10);
}

export async function upgrade(cluster: AgedCluster, releases: readonly Release[]): Promise<void> {
  const next = releases[releases.indexOf(cluster.release) + 1];
  if (next === undefined || next.minor > cluster.release.minor + 1) return;
  // A learner that is listed as a voter would be listed differently by members that replay the update and members that do not.
  for (const member of cluster.members) if (member.isLearner) await remove(cluster, member);
  cluster.note(`rolling upgrade to ${next.version}`);
  cluster.release = next;
  for (const member of cluster.members) {
    await member.stop('SIGTERM');
    member.release = next;
    await cluster.start([member]);
  }
  await cluster.untilVersionAgreed();
}

async function restore(cluster: AgedCluster, releases: readonly Release[]): Promise<void> {
  const { prng, release } = cluster;
  const older = releases.find(({ minor }) => minor === 4 && release.minor === 5);
  const { tool, minor } = older !== undefined && prng.chance(0.2) ? older : release;
  const bump =
    minor > 4 && prng.chance(0.6) ? [`--bump-revision=${prng.pick([10, 1e9])}`, '--mark-compacted'] : [];
  const size = prng.pick([1, 3]);
  cluster.note(`restore into ${size} members by the tool of 3.${minor} ${bump.join(' ')}`);
  await cluster.settle();
  const folder = tempDir('backup');
  const file = join(folder, 'backup.db');
  writeFileSync(file, await snapshotOf(cluster, cluster.serving[0]!));
  await cluster.close();
  for (let left = size; left > 0; left--) await cluster.newMember();
  for (const { name, peerUrl, directoryFlags } of cluster.members) {
    const identity = [
      `--name=${name}`,
      `--initial-cluster=${cluster.initialCluster}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
    ];
    const words = ['snapshot', 'restore', file, ...directoryFlags, ...identity, ...bump];
    const { code, stderr } = await runCommand(tool, words, { timeoutMs: 60_000 });
    assert.equal(code, 0, stderr);
  }
  removeDir(folder);
  await cluster.startFounders();
}

async function forceNewCluster(cluster: AgedCluster): Promise<void> {
  // Before 3.5.25 the flag overlooks learners.
  for (const member of cluster.members) if (member.isLearner) await remove(cluster, member);
  const survivor = cluster.prng.pick(cluster.voters);
  cluster.note(`--force-new-cluster on ${survivor.name}`);
  // The flag drops entries whose commit is not on disk yet; a later entry carries it there.
  await cluster.asRoot(({ kv }, options) => kv.deleteRange({ key: 'none' }, options), survivor);
  for (const member of cluster.members) if (member !== survivor) await cluster.drop(member);
  await survivor.stop('SIGTERM');
  await cluster.start([survivor], '--force-new-cluster');
}

export async function enableAuth(cluster: AgedCluster): Promise<void> {
  if (cluster.isAuthEnabled) return;
  const grants = cluster.prng.between(10, 45);
  cluster.note(`auth is enabled, with ${grants} grants to one role`);
  for (const name of ['root', 'app']) {
    await cluster.asRoot(({ auth }, options) => auth.roleAdd({ name }, options), undefined, /already exists/);
    await cluster.asRoot(
      ({ auth }, options) => auth.userAdd({ name, password: name }, options),
      undefined,
      /already exists/,
    );
    await cluster.asRoot(({ auth }, options) => auth.userGrantRole({ user: name, role: name }, options));
  }
  for (let i = 0; i < grants; i++) await cluster.asRoot(grantOf(cluster.prng));
  await cluster.asRoot(({ auth }, options) => auth.enable({}, options), undefined, /user name is empty/);
  cluster.isAuthEnabled = true;
  await cluster.settle();
}

export async function raiseAlarm(cluster: AgedCluster): Promise<void> {
  cluster.note('NOSPACE is raised');
  await setAlarm(cluster, AlarmAction.ACTIVATE);
}

export async function disarm(cluster: AgedCluster): Promise<void> {
  cluster.note('NOSPACE is disarmed');
  await setAlarm(cluster, AlarmAction.DEACTIVATE);
}

async function setAlarm(cluster: AgedCluster, action: number): Promise<void> {
  const request = { action, memberId: 1n, alarm: AlarmType.NOSPACE };
  await cluster.asRoot(({ maintenance }, options) => maintenance.alarm(request, options));
  cluster.isUnderAlarm = action === AlarmAction.ACTIVATE;
  cluster.restartedUnderAlarm = false;
  await cluster.settle();
}

async function compactHistory(cluster: AgedCluster): Promise<void> {
  cluster.note('compaction');
  await compact(cluster);
}

async function kill(cluster: AgedCluster): Promise<void> {
  const killed = cluster.prng.chance(0.5) ? cluster.members : [cluster.prng.pick(cluster.members)];
  cluster.note(`kill -9 of ${killed.map(({ name }) => name).join(', ')}`);
  for (const member of killed) await member.stop('SIGKILL');
  await cluster.start(killed);
}

async function rearrange(cluster: AgedCluster): Promise<void> {
  const { prng } = cluster;
  const member = prng.pick(cluster.members);
  const [name, arrangement] = prng.pick(Object.entries(ARRANGEMENTS));
  cluster.note(`${member.name} moves to ${name}`);
  await member.stop('SIGTERM');
  member.rearrange(arrangement);
  await cluster.start([member]);
}
