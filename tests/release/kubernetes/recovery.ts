/** Disasters, and the ways out that the chart's README gives. */
import assert from 'node:assert/strict';
import { copyFileSync, readdirSync, statfsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually } from '../../support/harness/index.ts';
import { CHART, claim, field, helm, kubectl, replace, run, SLOWLY, secret, step } from './commands.ts';
import { followManual, workFolder } from './manual.ts';
import { addVolumes, volumeFolder } from './node.ts';
import { Release } from './release.ts';

const ALL = '--selector=app.kubernetes.io/instance=quoin';
const NUMBERS = [0, 1, 2];

const put = (release: Release, key: string): Promise<unknown> =>
  eventually(() => release.use((client) => client.put(`data/${key}`, key)), SLOWLY);

const loseVolumes = (...numbers: number[]): Promise<void> =>
  replace(...numbers.flatMap((number) => [`pvc/data-quoin-${number}`, `pod/quoin-${number}`]));

const logs = (pod: string, pattern: RegExp, container = 'quoin'): Promise<void> =>
  eventually(async () => assert.match(await kubectl('logs', pod, '-c', container), pattern), SLOWLY);

/** All three members must have exactly these keys. */
async function holds(release: Release, ...keys: string[]): Promise<void> {
  await release.settle(3);
  await release.agree(3);
  const stored = await eventually(
    () => release.use((client) => client.list({ startsWith: 'data/' }).toMap()),
    SLOWLY,
  );
  assert.deepEqual([...stored.values()].sort(), keys.sort());
}

async function logIn(release: Release): Promise<void> {
  release.options = { user: { name: 'root', password: await secret('quoin', 'etcd-root-password') } };
}

/** The release has the key `old`. */
export async function install(...values: string[]): Promise<Release> {
  const release = new Release('quoin');
  await helm('install', 'quoin', CHART, ...['minReadySeconds=0', ...values].map((each) => `--set=${each}`));
  await logIn(release);
  await put(release, 'old');
  await holds(release, 'old');
  return release;
}

export async function lostMajority(): Promise<void> {
  const heading = 'Continue from the surviving volume';
  const release = await install(
    'podSecurityContext.fsGroup=1000680000',
    'containerSecurityContext.runAsUser=1000680000,containerSecurityContext.runAsGroup=0',
  );
  await step('continue from the surviving volume', async () => {
    await loseVolumes(1, 2);
    await logs('quoin-1', /no working majority/);
    const [, INDEX] = /\(in use\)\W+\w+\W+\w+\W+(\d+)/.exec(await followManual(heading, 0))!;
    await followManual(heading, 1, { INDEX });
    await holds(release, 'old');
  });
  await step('restart all pods with those values', async () => {
    await put(release, 'new');
    const members = await release.memberIds();
    await replace('pods', ALL);
    await logs('quoin-0', /survivor is ignored/, 'recovery');
    await holds(release, 'old', 'new');
    assert.deepEqual(await release.memberIds(), members);
    await followManual('Recovery', 1);
  });
}

export async function lostVolumes(): Promise<void> {
  const heading = 'Restore the backup';
  await claim('archive');
  const release = await install('backup.existingClaim=archive');
  await step('found no empty cluster beside the backup', async () => {
    const list = ['exec', 'quoin-0', '--', 'quoinutl', 'backup', 'list'];
    await eventually(async () => assert.match(await kubectl(...list), /\d{4}-\d\d-\d\dT/), SLOWLY);
    await loseVolumes(...NUMBERS);
    for (const number of NUMBERS) await logs(`quoin-${number}`, /creates no empty cluster/);
  });
  await step('restore the backup', async () => {
    await followManual(heading, 0);
    await followManual(heading, 1);
    await holds(release, 'old');
  });
}

export async function fromSnapshot(): Promise<void> {
  const heading = 'Restore a snapshot file';
  const release = await install();
  const PASSWORD = release.options.user!.password;
  await step('restore a snapshot file in place', async () => {
    await followManual('Save a snapshot', 1, { PASSWORD });
    await put(release, 'unwanted');
    await followManual(heading, 0);
    await followManual(heading, 1);
    await holds(release, 'old');
    assert.equal(readdirSync(join(await release.dataDirOf(1), 'member/copies')).length, 1);
  });
  await step('start a new release from that file', async () => {
    await helm('uninstall', 'quoin');
    await kubectl('delete', 'pvc,secret', ALL);
    await claim('snapshots');
    await kubectl('wait', 'pvc/snapshots', '--for=jsonpath={.status.phase}=Bound', '--timeout=5m');
    const file = join(volumeFolder(await field('pvc/snapshots', '.spec.volumeName')), 'backup.db');
    copyFileSync(join(workFolder(), 'backup.db'), file);
    await followManual(heading, 2, { PASSWORD });
    await holds(release, 'old');
  });
  await step('lose a volume with those values', async () => {
    await put(release, 'new');
    await loseVolumes(0);
    await holds(release, 'old', 'new');
  });
}

/** The volumes are small file systems in memory, and the test enlarges them as a storage driver would. */
export async function fullVolume(): Promise<void> {
  const heading = 'Enlarge the volumes';
  const mount = (options: string, folder: string) =>
    run('mount', ['--no-mtab', '-t', 'tmpfs', '-o', options, 'tmpfs', folder]);
  await addVolumes('small', 3);
  for (const number of NUMBERS) await mount('size=200m,mode=755', volumeFolder(`small-${number}`));
  const release = await install('persistence.storageClass=small');
  const folder = dirname(await release.dataDirOf(0));
  const sizes = (): Promise<string> => field('pvc', '.items[*].spec.resources.requests.storage');
  await step('fill a volume', async () => {
    const { bavail, bsize } = statfsSync(folder);
    writeFileSync(join(folder, 'ballast'), Buffer.alloc(bavail * bsize - 2 ** 20));
    await eventually(async () => {
      await release.use((client) => client.put('large', 'x'.repeat(1e6))).catch(() => {});
      assert.match(await kubectl('logs', 'quoin-0'), /no space left on device/);
    }, SLOWLY);
    await put(release, 'new');
  });
  await step('a class that cannot grow changes nothing', async () => {
    await assert.rejects(followManual(heading, 0), /pre-upgrade hooks failed/);
    const log = await kubectl('logs', '--selector=app.kubernetes.io/component=resize-hook');
    assert.match(log, /must support resize.*No pod was stopped/s);
    assert.deepEqual(
      [await sizes(), await field('statefulset/quoin', '.spec.replicas')],
      ['8Gi 8Gi 8Gi', '3'],
    );
  });
  await step('enlarge the volumes', async () => {
    const pods = await release.podIds();
    await kubectl('patch', 'storageclass/small', '--patch={"allowVolumeExpansion":true}');
    await followManual(heading, 0);
    assert.deepEqual([await sizes(), await release.podIds()], ['16Gi 16Gi 16Gi', pods]);
    await mount('remount,size=400m', folder);
    await followManual(heading, 1);
    await holds(release, 'old', 'new');
  });
}

export async function lostPassword(): Promise<void> {
  const heading = 'Reset the root password';
  await step('a second rendering cannot replace the password', async () => {
    const render = () => helm('template', 'twice', CHART, '--show-only=templates/secrets.yaml');
    const renderAndApply = async () => run('kubectl', ['apply', '-f', '-'], await render());
    await renderAndApply();
    const password = await secret('twice-quoin', 'etcd-root-password');
    await assert.rejects(renderAndApply(), /field is immutable/);
    assert.equal(await secret('twice-quoin', 'etcd-root-password'), password);
  });
  const release = await install();
  await step('reset a lost root password', async () => {
    assert.equal(await field('secret/quoin', '.immutable'), '');
    await kubectl('delete', 'secret/quoin');
    const [, AT] = /password-at=(\d+)/.exec(await followManual(heading, 0))!;
    await assert.rejects(helm('test', 'quoin'), /pod .* failed|not ready/i);
    await followManual(heading, 1, { AT });
    await logIn(release);
    await holds(release, 'old');
    await helm('test', 'quoin');
  });
}
