/** The init container of the chart's pods, with a real member's data. `npm run test:long -- kubernetes` runs it in pods. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { archiveAt, archived } from '../../features/backup/support.ts';
import { ctl, listedBy, prepare } from '../../features/e2e/autopilot-support.ts';
import {
  eventually,
  freePort,
  REPOSITORY_ROOT,
  runCommand,
  sleep,
  tempDir,
} from '../../support/harness/index.ts';

/** Stops a cluster of two that has a backup. The survivor's pod is then given `url`, or else that archive. */
async function lostCluster(t: TestContext, url?: string) {
  const archive = tempDir('archive');
  const { members } = await prepare(t, { size: 2, flags: [`--backup-url=${archive}`] });
  const [survivor] = members;
  await Promise.all(members.map((member) => member.start()));
  await ctl(survivor, 'put', 'key', 'kept');
  await archived(await archiveAt(archive), 2);
  const notes = join(survivor.dataDir, 'member/backup.json');
  await eventually(() => readFileSync(notes, 'utf8').includes('timeline'));
  for (const member of members) await member.stop();

  const other = { status: 503 };
  const peer = createServer((_, response) => response.writeHead(other.status).end());
  await once(peer.listen(0, '127.0.0.1'), 'listening');
  t.after(() => peer.close());
  const folder = tempDir('pod');
  copyFileSync(join(REPOSITORY_ROOT, 'deploy/helm/quoin/files/pod.mjs'), join(folder, 'pod.mjs'));
  const env = {
    PATH: `${REPOSITORY_ROOT}/bin:${process.env['PATH']}`,
    POD_NAME: 'own',
    ETCD_NAME: survivor.name,
    ETCD_DATA_DIR: survivor.dataDir,
    ETCD_LISTEN_CLIENT_URLS: survivor.clientUrl,
    ETCD_ADVERTISE_CLIENT_URLS: survivor.clientUrl,
    ETCD_LISTEN_PEER_URLS: survivor.peerUrl,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: survivor.peerUrl,
    ETCD_INITIAL_CLUSTER_STATE: 'existing',
    ETCD_BACKUP_URL: url ?? archive,
    ETCD_LISTEN_METRICS_URLS: `http://127.0.0.1:${await freePort()}`,
  };
  const startPod = async (index: number): Promise<string> => {
    const address = `http://127.0.0.1:${(peer.address() as AddressInfo).port}`;
    const settings = { members: { other: address }, hold: ['other'], survivor: 'own', index };
    writeFileSync(join(folder, 'settings.json'), JSON.stringify(settings));
    const { code, stdout, stderr } = await runCommand(
      process.execPath,
      [join(folder, 'pod.mjs'), 'prepare'],
      { env },
    );
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const index = Number(/ignored.*at index (\d+), not at 1/.exec(await startPod(1))![1]);
  return { archive, survivor, other, index, startPod };
}

test('a survivor becomes the only member once, and never beside a working majority', async (t) => {
  const { archive, survivor, other, index, startPod } = await lostCluster(t);
  other.status = 200;
  assert.match(await startPod(index), /ignored.*other has a working majority/);
  other.status = 503;
  // The first attempt ends after the data has been set aside, because the member finds its port taken.
  const squatter = createServer();
  await once(squatter.listen(survivor.clientPort, '127.0.0.1'), 'listening');
  await assert
    .rejects(startPod(index), /has failed. The old data is preserved/)
    .finally(() => squatter.close());
  // An attempt that fails later leaves no notes on the backup.
  rmSync(join(survivor.dataDir, 'member/backup.json'));
  assert.match(await startPod(index), /now the only member/);
  assert.match(await startPod(index), /ignored.*already been recovered/);
  await survivor.start();
  assert.equal((await listedBy(survivor)).length, 1);
  assert.equal(await ctl(survivor, 'get', 'key', '--print-value-only'), 'kept');
  await archived(await archiveAt(archive), 1_000_000_002);
});

test('a survivor waits for an archive that is briefly unreachable', async (t) => {
  const { archive, survivor, index, startPod } = await lostCluster(t);
  renameSync(archive, `${archive}.away`);
  const started = startPod(index);
  await eventually(() => readFileSync(join(survivor.dataDir, `survivor-${index}.db.notes`)));
  await sleep(4000);
  renameSync(`${archive}.away`, archive);
  assert.doesNotMatch(await started, /needs another backup URL/);
  await survivor.start();
  await archived(await archiveAt(archive), 1_000_000_002);
});

test("a survivor does not continue another cluster's archive", async (t) => {
  const { archive } = await lostCluster(t);
  const { survivor, index, startPod } = await lostCluster(t, archive);
  assert.match(await startPod(index), /needs another backup URL.*now the only member/s);
  survivor.addFlags(`--backup-url=${archive}`);
  await survivor.start();
  await eventually(() => assert.match(survivor.log, /is the archive of another cluster/));
});

test('a held pod with data is not released beside a survivor, unless that value is left over', async (t) => {
  const [member] = (await prepare(t, { size: 1 })).members;
  await member.start();
  await member.stop();
  const folder = tempDir('pod');
  copyFileSync(join(REPOSITORY_ROOT, 'deploy/helm/quoin/files/pod.mjs'), join(folder, 'pod.mjs'));
  const set = (hold: string[], survivor: string): void => {
    writeFileSync(join(folder, 'new'), JSON.stringify({ members: {}, hold, survivor, index: 9 }));
    renameSync(join(folder, 'new'), join(folder, 'settings.json'));
  };
  const PATH = `${REPOSITORY_ROOT}/bin:${process.env['PATH']}`;
  const holdAndRelease = async (survivorBefore: string) => {
    set(['own'], survivorBefore);
    const env = { PATH, POD_NAME: 'own', ETCD_DATA_DIR: member.dataDir };
    const child = spawn(process.execPath, [join(folder, 'pod.mjs'), 'prepare'], { env });
    t.after(() => child.kill());
    const pod = { log: '', exited: once(child, 'close') };
    child.stdout.on('data', (chunk) => {
      pod.log += chunk;
    });
    await eventually(() => assert.match(pod.log, /is held/));
    set([], 'other');
    return pod;
  };

  assert.deepEqual(await (await holdAndRelease('other')).exited, [0, null]);
  const pod = await holdAndRelease('');
  await eventually(() => assert.match(pod.log, /still has data/));
  const setAside = ['copies', 'set-aside', `--data-dir=${member.dataDir}`];
  assert.equal((await runCommand(join(REPOSITORY_ROOT, 'bin/quoinutl'), setAside)).code, 0);
  assert.deepEqual(await pod.exited, [0, null]);
});

test('a pod delays its stop while it relays for others', async (t) => {
  const folder = tempDir('pod');
  copyFileSync(join(REPOSITORY_ROOT, 'deploy/helm/quoin/files/pod.mjs'), join(folder, 'pod.mjs'));
  const relays = ['3c', '3c', '4d', 'not asked'];
  const server = createServer(({ url }, response) => {
    if (url !== '/other/metrics') return void response.end('etcd_server_id{server_id="3c"} 1\n');
    response.end(
      `process_start_time_seconds 1\nquoin_network_peer_detour{To="2b",Via="${relays.shift()}"} 1\n`,
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const settings = { members: { other: `${address}/other` }, lingerMs: 60_000 };
  writeFileSync(join(folder, 'settings.json'), JSON.stringify(settings));
  const env = { POD_NAME: 'own', ETCD_LISTEN_METRICS_URLS: address };
  const { code } = await runCommand(process.execPath, [join(folder, 'pod.mjs'), 'linger'], { env });
  assert.deepEqual([code, relays], [0, ['not asked']]);
});
