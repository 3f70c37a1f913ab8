/** From Quoin's data directories to etcd's: one member, and a cluster of three, one after the other or stopped as a whole. */
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { Prng } from '../../../../src/base/stdx/index.ts';
import { connect } from '../../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  eventually,
  findEtcdServers,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../../support/harness/index.ts';
import { enableAuth, Load, ROOT } from '../../takeover/load.ts';
import { assertSameState, stateOf } from '../../takeover/state.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const QUOINUTL = join(REPOSITORY_ROOT, 'bin', 'quoinutl');

async function utl(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(QUOINUTL, args, { timeoutMs: 60_000 });
  assert.equal(code, 0, stderr);
  return stdout;
}

interface Verified {
  readonly log: { readonly lastTerm: number; readonly lastIndex: number };
}

describe('etcd starts on what quoinutl export-data-dir makes', { skip }, () => {
  test('of one member, killed with logins demanded', async (t) => {
    const quoin = await MemberProcess.launch('quoin');
    t.after(() => quoin.stop());
    {
      await using client = connect({ endpoints: [quoin.endpoint] });
      await new Load(new Prng(2)).run(client, 400);
    }
    await enableAuth(quoin.endpoint);
    {
      await using client = connect({ endpoints: [quoin.endpoint], user: ROOT });
      await new Load(new Prng(3)).run(client, 100);
    }
    // The hash at the compacted revision is another one after a start, in etcd, too, unless that compacts once more: a kill
    // may leave the database behind the compaction.
    await quoin.stop();
    await quoin.start();
    const expected = await stateOf(quoin.endpoint, true);
    await quoin.kill9();
    const { name, peerPort, clientPort } = quoin;
    for (const path of findEtcdServers()) {
      const dataDir = join(tempDir('exported'), 'data');
      const { stderr } = await runCommand(
        QUOINUTL,
        ['export-data-dir', dataDir, '--data-dir', quoin.dataDir],
        { timeoutMs: 60_000 },
      );
      const quota = /etcd needs (--quota-backend-bytes=(\d+))/.exec(stderr);
      assert.ok(Number(quota?.[2]) > statSync(join(dataDir, 'member/snap/db')).size, stderr);
      const flags = [quota![1]!];
      const etcd = await MemberProcess.launch('etcd', { path, name, peerPort, clientPort, dataDir, flags });
      t.after(() => etcd.stop());
      assertSameState(await stateOf(etcd.endpoint, true), expected);
      await etcd.stop();
    }
  });

  test('of three members that speak its protocol, one after the other while clients write', async (t) => {
    const cluster = await ClusterProcess.launch('quoin');
    t.after(() => cluster.stop());
    const { members } = cluster;
    await using client = connect({ endpoints: members.map(({ endpoint }) => endpoint) });
    let isOver = false;
    let written = 0;
    const writing = (async (): Promise<void> => {
      for (let i = 1; !isOver; i++) {
        const request = { key: Buffer.from('counter'), value: Buffer.from(`${i}`) };
        await client.rpc.kv.put(request, { timeoutMs: 5000 }).then(
          () => {
            written = i;
          },
          () => {},
        );
      }
    })();
    for (const [i, quoin] of members.entries()) {
      const before = written;
      await eventually(() => written > before + 20);
      await quoin.kill9();
      const dataDir = join(tempDir('exported'), 'data');
      await utl('export-data-dir', dataDir, '--data-dir', quoin.dataDir);
      const { name, peerPort, clientPort, initialCluster } = quoin;
      members[i] = await MemberProcess.prepare('etcd', {
        name,
        peerPort,
        clientPort,
        initialCluster,
        dataDir,
      });
      await members[i]!.start();
    }
    isOver = true;
    await writing;
    await cluster.agree();
    const { kvs } = await client.rpc.kv.range({ key: Buffer.from('counter') });
    assert.ok(Number(Buffer.from(kvs[0]!.value)) >= written);
  });

  test('of three members, all from the one with the newest log', async (t) => {
    const cluster = await ClusterProcess.launch('quoin');
    t.after(() => cluster.stop());
    {
      await using client = connect({ endpoints: cluster.members.map(({ endpoint }) => endpoint) });
      await new Load(new Prng(5)).run(client, 300);
      await client.rpc.kv.put({ key: Buffer.from('last'), value: Buffer.from('word') });
    }
    for (const member of cluster.members) await member.kill9();
    const positions = await Promise.all(
      cluster.members.map(async ({ dataDir }) => {
        const { log } = JSON.parse(await utl('verify', '-w', 'json', '--data-dir', dataDir)) as Verified;
        return { dataDir, ...log };
      }),
    );
    positions.sort((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex);
    const from = ['--data-dir', positions[0]!.dataDir];
    const members: MemberProcess[] = [];
    for (const { name, peerPort, clientPort, initialCluster } of cluster.members) {
      const dataDir = join(tempDir('exported'), 'data');
      await utl('export-data-dir', dataDir, ...from, '--newest-log', '--member', name);
      members.push(
        await MemberProcess.prepare('etcd', { name, peerPort, clientPort, initialCluster, dataDir }),
      );
    }
    t.after(() => Promise.all(members.map((member) => member.stop())));
    for (const member of members) member.spawn();
    await Promise.all(members.map((member) => member.waitReady()));
    const [first, ...others] = await Promise.all(members.map(({ endpoint }) => stateOf(endpoint)));
    assert.ok(first!.some((line) => line.includes(Buffer.from('last').toString('base64'))));
    // The first line names the member.
    for (const other of others) assert.deepEqual(other.slice(1), first!.slice(1));
  });
});
