/**
 * Quoin starts on data directories of etcd, of each version that is installed. What it then holds is compared with what etcd
 * makes of a copy of the same directory.
 */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { Prng } from '../../../../src/base/stdx/index.ts';
import { connect } from '../../../../src/programs/exports/client.ts';
import {
  findEtcdProgram,
  findEtcdServers,
  MemberProcess,
  runCommand,
  skipWithoutServer,
  sleep,
  tempDir,
  versionOf,
} from '../../../support/harness/index.ts';
import { enableAuth, Load, ROOT, WRITER } from '../../takeover/load.ts';
import { assertSameState, stateOf } from '../../takeover/state.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const etcdutl = findEtcdProgram('etcdutl') ?? '';
const SEED = Number(process.env['QUOIN_SEED'] ?? 1);

const started: MemberProcess[] = [];

after(async () => {
  for (const member of started) if (member.isRunning) await member.kill9();
});

async function launch(...args: Parameters<typeof MemberProcess.launch>): Promise<MemberProcess> {
  const member = await MemberProcess.launch(...args);
  started.push(member);
  return member;
}

/** Both programs start from the same files, on the same ports; `ended` has stopped. */
async function compare(ended: MemberProcess, path: string, hasAuth = false): Promise<MemberProcess> {
  const { name, peerPort, clientPort, dataDir } = ended;
  const copy = join(tempDir('etcd-copy'), 'data');
  cpSync(dataDir, copy, { recursive: true });
  const place = { name, peerPort, clientPort };
  const etcd = await launch('etcd', { path, ...place, dataDir: copy });
  const expected = await stateOf(etcd.endpoint, hasAuth);
  await etcd.stop();
  const quoin = await launch('quoin', { ...place, dataDir });
  assertSameState(await stateOf(quoin.endpoint, hasAuth), expected);
  assert.match(quoin.log, /took over the data directory of etcd/);
  assert.ok(existsSync(join(dataDir, 'member/etcd/snap/db')), 'the old files are kept');
  return quoin;
}

for (const path of skip === false ? findEtcdServers() : []) {
  const version = versionOf(path, ['--version']);
  const options = { path, flags: ['--snapshot-count=500', '--max-wals=0'] };

  describe(`a data directory of ${version}`, { skip }, () => {
    test('after a clean stop, with leases and a compaction', async () => {
      const etcd = await launch('etcd', options);
      {
        await using client = connect({ endpoints: [etcd.endpoint] });
        await new Load(new Prng(SEED)).run(client, 1500);
      }
      await etcd.stop();
      const quoin = await compare(etcd, path);
      // Once taken over, it is an ordinary member.
      const before = await stateOf(quoin.endpoint);
      await quoin.kill9();
      await quoin.start();
      assertSameState(await stateOf(quoin.endpoint), before);
      assert.doesNotMatch(quoin.log, /took over/);
      await quoin.stop();
    });

    test('killed under load, again and again, with logins and users without rights', async (t) => {
      t.diagnostic(`QUOIN_SEED=${SEED}`);
      const prng = new Prng(SEED);
      for (let round = 0; round < 3; round++) {
        const etcd = await launch('etcd', options);
        const load = new Load(prng);
        {
          await using client = connect({ endpoints: [etcd.endpoint] });
          await load.run(client, 300);
        }
        await enableAuth(etcd.endpoint);
        await using root = connect({ endpoints: [etcd.endpoint], user: ROOT });
        await using writer = connect({ endpoints: [etcd.endpoint], user: WRITER });
        const loads = [load.run(root, 100_000), load.run(writer, 100_000)];
        await sleep(prng.between(300, 1500));
        await etcd.kill9();
        root.close();
        writer.close();
        await Promise.allSettled(loads);
        const quoin = await compare(etcd, path, true).catch(async (error: Error) => {
          // The kill can leave a request in the log that only etcd may apply. Quoin refuses that, with this advice.
          if (!error.message.includes('start etcd once more, and stop it with SIGTERM')) throw error;
          t.diagnostic(`round ${round} followed the advice to start etcd once more`);
          await etcd.start();
          await etcd.stop();
          return compare(etcd, path, true);
        });
        await quoin.stop();
      }
    });

    test('with a log of many files, whose first are gone', async () => {
      const etcd = await launch('etcd', { path, flags: ['--snapshot-count=30'] });
      {
        await using client = connect({ endpoints: [etcd.endpoint] });
        const { kv } = client.rpc;
        const value = Buffer.alloc(1_400_000, 7);
        for (let i = 0; i < 110; i++) await kv.put({ key: Buffer.from(`large/${i % 5}`), value });
        await kv.compact({ revision: 108, physical: true });
        await new Load(new Prng(SEED)).run(client, 50);
      }
      await etcd.kill9();
      const walDir = join(etcd.dataDir, 'member/wal');
      const files = readdirSync(walDir).filter((name) => name.endsWith('.wal'));
      assert.equal(files.length, 3);
      // As etcd does it by itself every half minute.
      rmSync(join(walDir, files[0]!));
      await (await compare(etcd, path)).stop();
    });

    test('with changes of the members in the log', async () => {
      const etcd = await launch('etcd', { path });
      await using client = connect({ endpoints: [etcd.endpoint] });
      const { cluster, kv } = client.rpc;
      const added = await cluster.memberAdd({ peerUrls: ['http://127.0.0.1:1'], isLearner: true });
      await kv.put({ key: Buffer.from('a'), value: Buffer.from('1') });
      await cluster.memberRemove({ id: added.member!.id });
      await cluster.memberAdd({ peerUrls: ['http://127.0.0.1:2'], isLearner: true });
      await etcd.kill9();
      await (await compare(etcd, path)).stop();
    });

    test('made by a restored snapshot, and never started', { skip: etcdutl === '' }, async () => {
      const etcd = await launch('etcd', { path });
      const file = join(tempDir('snapshot'), 'file.db');
      await using client = connect({ endpoints: [etcd.endpoint] });
      await new Load(new Prng(SEED)).run(client, 200);
      const pieces: Uint8Array[] = [];
      for await (const { blob } of client.rpc.snapshot()) pieces.push(blob);
      writeFileSync(file, Buffer.concat(pieces));
      client.close();
      const { peerUrl, name, peerPort, clientPort } = etcd;
      const dataDir = join(tempDir('restored'), 'data');
      const restored = await MemberProcess.prepare('etcd', { name, peerPort, clientPort, dataDir });
      await etcd.stop();
      const cluster = ['--name', name, '--initial-cluster', `${name}=${peerUrl}`];
      const args = ['snapshot', 'restore', file, '--data-dir', dataDir, ...cluster];
      const { code, stderr } = await runCommand(etcdutl, [...args, '--initial-advertise-peer-urls', peerUrl]);
      assert.equal(code, 0, stderr);
      await (await compare(restored, path)).stop();
    });
  });
}
