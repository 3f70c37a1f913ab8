/** The life of a release under writes, from its installation to a restore. Nothing here changes the membership itself. */
import assert from 'node:assert/strict';
import { randomBytes, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { eventually, sleep } from '../../support/harness/index.ts';
import {
  CHART,
  claim,
  field,
  helm,
  kubectl,
  namespace,
  replace,
  run,
  SLOWLY,
  secret,
  step,
} from './commands.ts';
import { ctr, QUOIN_IMAGE } from './images.ts';
import { followManual } from './manual.ts';
import { Release } from './release.ts';
import { Writer } from './writer.ts';

/** The archive is written every second. The rest allows for a busy machine. */
const BACKUP_LOSS_MS_MAX = 5000;

/** The node's kubelet updates a mounted ConfigMap every 15 to 23 seconds. */
const KUBELET_SYNC_MS_MAX = 25_000;

const BACKUP = ['--set=backup.existingClaim=archive', '--set=backup.keySecret=archive-key'];

const ALL = '--selector=app.kubernetes.io/instance=quoin';

const release = new Release('quoin');

const upgrade = (...flags: string[]): Promise<string> =>
  helm('upgrade', 'quoin', CHART, '--reuse-values', ...flags);

async function install(): Promise<void> {
  await followManual('Install', 1);
  const password = await secret('quoin', 'etcd-root-password');
  release.options = { user: { name: 'root', password } };
  await release.settle(3);
  await assert.rejects(
    release.use((client) => client.get('key'), {}),
    /user name is empty/,
  );
  assert.equal((await release.use((client) => client.get('greeting')))?.value, 'hello');
}

async function deleteVolume(): Promise<void> {
  const before = await release.memberIds();
  await replace('pvc/data-quoin-0', 'pod/quoin-0');
  await release.settle(3);
  assert.notEqual((await release.memberIds()).get('quoin-0'), before.get('quoin-0'));
}

/** Overwrites the file of a running member, except for its two meta pages. */
async function corruptDatabase(): Promise<void> {
  const file = openSync(join(await release.dataDirOf(2), 'member/snap/db'), 'r+');
  const noise = randomBytes(fstatSync(file).size - 8192);
  writeSync(file, noise, 0, noise.length, 8192);
  closeSync(file);
  await eventually(async () => {
    assert.match(await release.page(2, 'metrics'), /^quoin_automatic_actions_total\{action="repair-/m);
  }, SLOWLY);
}

/** `resize` must not return before the surplus members have left. */
async function scale(size: number, resize = () => upgrade(`--set=replicaCount=${size}`)): Promise<void> {
  const kept = (await release.podIds()).slice(0, size);
  await resize();
  assert.ok((await release.memberIds()).size <= size, 'pods were stopped before their members had left');
  await release.settle(size);
  assert.deepEqual((await release.podIds()).slice(0, kept.length), kept, 'scaling has restarted a pod');
}

/** A wanted member is down, so no member may leave. */
async function failToShrink(): Promise<void> {
  const members = await release.memberIds();
  const running = async (): Promise<string[]> => (await release.podIds()).filter((_, number) => number !== 1);
  const before = await running();
  await kubectl('set', 'image', 'pod/quoin-1', 'quoin=localhost/absent:1');
  await eventually(() => assert.rejects(release.page(1, 'livez')), SLOWLY);
  await assert.rejects(
    upgrade('--set=replicaCount=3,shrinkHook.timeoutSeconds=20'),
    /pre-upgrade hooks failed/,
  );
  const log = await kubectl('logs', '--selector=app.kubernetes.io/component=shrink-hook', '--tail=20');
  assert.match(log, /The desired cluster size is 5 again.*quoin-1 does not respond.*No pod was stopped/s);
  assert.deepEqual(
    [
      await field('configmap/quoin-cluster', '.data.size'),
      await field('statefulset/quoin', '.spec.replicas'),
    ],
    ['5', '5'],
  );
  assert.deepEqual(await running(), before);
  await kubectl('delete', 'jobs', ALL, '--cascade=foreground');
  // The smaller size may still be on its way to the members, and must be withdrawn before they can follow it.
  await sleep(KUBELET_SYNC_MS_MAX);
  for (const number of [0, 2, 3, 4])
    await eventually(
      async () => assert.match(await release.page(number, 'metrics'), /^quoin_members_wanted 5$/m),
      SLOWLY,
    );
  await replace('pod/quoin-1');
  await release.settle(5);
  assert.deepEqual(await release.memberIds(), members);
}

/** Takes pods 1 and 2 away for longer than a stated size needs to count. They must return as the members that they were. */
async function loseTwoPods(
  takeAway: () => Promise<unknown>,
  bringBack: () => Promise<unknown>,
): Promise<void> {
  const members = await release.memberIds();
  await takeAway();
  await eventually(
    async () =>
      assert.match(await release.page(0, 'readyz'), /not connected: (quoin-[12] \S+ ?){2}.*scale up/),
    SLOWLY,
  );
  for (let probe = 0; probe < 5; probe++) {
    assert.equal(await release.page(0, 'livez'), 'ok\n');
    assert.match(await release.page(0, 'metrics'), /^quoin_members_voting 3$/m);
    await sleep(3000);
  }
  await bringBack();
  await release.settle(3);
  assert.deepEqual(await release.memberIds(), members);
}

const stopTwoPods = (): Promise<void> =>
  loseTwoPods(
    () => kubectl('cordon', 'node').then(() => replace('pod/quoin-1', 'pod/quoin-2')),
    () => kubectl('uncordon', 'node'),
  );

const scaleByKubectl = (): Promise<void> =>
  loseTwoPods(
    () => kubectl('scale', 'statefulset/quoin', '--replicas=1'),
    () => kubectl('scale', 'statefulset/quoin', '--replicas=3'),
  );

/** As fast as the disruption budget allows. */
async function evictAll(): Promise<void> {
  for (const name of ['quoin-0', 'quoin-1', 'quoin-2']) {
    const path = `/api/v1/namespaces/${namespace()}/pods/${name}/eviction`;
    const eviction = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    await eventually(() => run('kubectl', ['create', `--raw=${path}`, '-f', '-'], eviction), SLOWLY);
  }
}

async function upgradeImage(): Promise<void> {
  await claim('archive');
  await kubectl(
    'create',
    'secret',
    'generic',
    'archive-key',
    `--from-literal=backup.key=${randomBytes(32).toString('hex')}`,
  );
  await ctr('tag', QUOIN_IMAGE, 'localhost/quoin:next');
  await assert.rejects(
    upgrade('--set=auth.peer.secureTransport=false'),
    /cannot change in a running cluster/,
  );
  const before = await release.podIds();
  await upgrade('--set=image.tag=next,initialClusterState=existing', ...BACKUP);
  await release.settle(3);
  assert.deepEqual(
    (await release.podIds()).filter((id) => before.includes(id)),
    [],
  );
}

async function rotateCertificates(): Promise<void> {
  const pods = await release.podIds();
  const issued = (): Promise<string> => secret('quoin-peer-tls', 'tls.crt');
  const before = await issued();
  await upgrade();
  const [cert, key, ca] = await Promise.all([
    issued(),
    secret('quoin-peer-tls', 'tls.key'),
    secret('quoin-peer-tls', 'ca.crt'),
  ]);
  assert.notEqual(cert, before);
  for (const number of [0, 1, 2]) {
    await eventually(async () => {
      const socket = connect({ host: release.hostOf(number), port: 2380, cert, key, ca });
      await once(socket, 'secureConnect');
      const { serialNumber } = socket.getPeerCertificate();
      socket.destroy();
      assert.equal(serialNumber, new X509Certificate(cert).serialNumber);
    }, SLOWLY);
  }
  assert.deepEqual(await release.podIds(), pods);
}

/** The new release also requires TLS and certificates from its clients. */
async function restore(writer: Writer): Promise<string> {
  // As in a disaster, the members get no time for a last upload. They are frozen and then killed.
  const ids = await field('pods', '.items[*].status.containerStatuses[0].containerID');
  const freeze = (id: string) => run('ctr', ['--namespace=k8s.io', 'tasks', 'kill', '--signal=SIGSTOP', id]);
  await Promise.all(ids.replaceAll('containerd://', '').split(' ').map(freeze));
  await kubectl('cordon', 'node');
  await replace('pods', ALL, '--grace-period=1');
  await writer.stop();
  await helm('uninstall', 'quoin');
  await kubectl('delete', 'pvc,secret', ALL);
  await kubectl('uncordon', 'node');
  const clientTls = ['secureTransport', 'enableAuthentication'].map(
    (name) => `--set=auth.client.${name}=true`,
  );
  const password = `--set=auth.rbac.rootPassword=${release.options.user!.password}`;
  await helm('install', 'quoin', CHART, ...BACKUP, '--set=restore.enabled=true', password, ...clientTls);
  const [ca, cert, key] = await Promise.all(
    ['ca.crt', 'tls.crt', 'tls.key'].map((name) => secret('quoin-client-tls', name)),
  );
  release.options = { ...release.options, tls: { ca, cert, key } };
  await release.settle(3);
  await release.agree(3);
  const lost = await writer.agesOfLost();
  const oldestMs = Math.max(0, ...lost);
  assert.ok(oldestMs <= BACKUP_LOSS_MS_MAX, `a write is lost that was ${oldestMs} ms old`);
  await release.use((client) => client.put('restored', 'yes'));
  await helm('test', 'quoin');
  return `${lost.length} writes of the last ${oldestMs} ms are missing`;
}

export async function chartLife(): Promise<void> {
  await step('helm install without values', install);
  const writer = new Writer(release);
  const disturb = (title: string, act: () => Promise<unknown>, size = 3): Promise<void> =>
    step(title, async () => {
      await act();
      await release.settle(size);
      await release.agree(size);
      return writer.check();
    });
  await disturb('evict each pod', evictAll);
  await disturb('delete a volume', deleteVolume);
  await disturb('corrupt a database', corruptDatabase);
  await disturb('scale to 5', () => scale(5), 5);
  await disturb('a failing hook stops no pod', failToShrink, 5);
  await disturb('roll back to 3', () => scale(3, () => helm('rollback', 'quoin', '1')));
  await disturb('scale to 1', () => scale(1), 1);
  await disturb('scale to 3, onto the old volumes', () => scale(3));
  await disturb('upgrade the image and turn the backup on', upgradeImage);
  await disturb('rotate the certificates', rotateCertificates);
  await disturb('stop pods 1 and 2 together', stopTwoPods);
  await disturb('kubectl scale to 1, and back to 3', scaleByKubectl);
  await disturb('delete all pods at once', () => replace('pods', ALL));
  await step('delete everything and restore the backup', () => restore(writer));
}
