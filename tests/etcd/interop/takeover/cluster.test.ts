/**
 * The members of an etcd cluster are started again as Quoin, one after the other while clients write, or all after all were
 * stopped or killed: no acknowledged write is missing, whatever each log ends in, and whichever member comes first.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../../src/base/stdx/index.ts';
import { type Client, connect } from '../../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  skipWithoutServer,
  sleep,
} from '../../../support/harness/index.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');

const WRITES_MIN = 40;

/** Puts until the member is gone, and notes what was acknowledged. */
async function writeOn(client: Client, name: string, acknowledged: Map<string, string>): Promise<void> {
  try {
    for (let i = 0; ; i++) {
      const [key, value] = [`${name}/${i % 500}`, `${i}`];
      await client.rpc.kv.put({ key: Buffer.from(key), value: Buffer.from(value) }, { timeoutMs: 2000 });
      acknowledged.set(key, value);
    }
  } catch {
    // It was stopped.
  }
}

async function hashes(members: readonly MemberProcess[], revision: number): Promise<number[]> {
  return Promise.all(
    members.map(async ({ endpoint }) => {
      await using client = connect({ endpoints: [endpoint] });
      return (await client.rpc.maintenance.hashKv({ revision })).hash;
    }),
  );
}

for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
  test(`three members, stopped by ${signal}`, { skip }, async (t) => {
    const seed = Number(process.env['QUOIN_SEED'] ?? 3);
    t.diagnostic(`QUOIN_SEED=${seed}`);
    const prng = new Prng(seed);
    const cluster = await ClusterProcess.launch('etcd');
    t.after(() => endAll(cluster.members));
    const clients = cluster.members.map(({ endpoint }) => connect({ endpoints: [endpoint] }));
    const acknowledged = clients.map(() => new Map<string, string>());
    const writers = clients.map((client, i) => writeOn(client, `w${i}`, acknowledged[i]!));
    await eventually(() => acknowledged.every(({ size }) => size >= WRITES_MIN));
    // One after the other: their logs end at different places.
    for (const member of cluster.members) {
      await member.stop(signal);
      await sleep(prng.below(100));
    }
    for (const client of clients) client.close();
    await Promise.all(writers);

    const members = await Promise.all(cluster.members.map(asQuoin));
    t.after(() => endAll(members));
    for (const member of members.toReversed()) member.spawn();
    await Promise.all(members.map((member) => member.waitReady()));
    await using client = connect({ endpoints: members.map(({ endpoint }) => endpoint) });
    for (const written of acknowledged) await assertKept(client, written);
    const { header } = await client.rpc.kv.put({ key: Buffer.from('after'), value: Buffer.from('1') });
    await Promise.all(members.map((member) => connectAndRead(member)));
    const [first, ...others] = await hashes(members, header!.revision);
    for (const hash of others) assert.equal(hash, first);
  });
}

/** The same member as Quoin; it is not started. */
function asQuoin({
  name,
  dataDir,
  clientPort,
  peerPort,
  initialCluster,
}: MemberProcess): Promise<MemberProcess> {
  return MemberProcess.prepare('quoin', { name, dataDir, clientPort, peerPort, initialCluster });
}

/** Every write that was acknowledged; one under way at the end may have been done, too. */
async function assertKept(client: Client, acknowledged: ReadonlyMap<string, string>): Promise<void> {
  for (const [key, value] of acknowledged) {
    const found = (await client.rpc.kv.range({ key: Buffer.from(key) })).kvs[0];
    assert.ok(Number(Buffer.from(found!.value)) >= Number(value), `${key}: ${value}`);
  }
}

test('three members, one after the other under load', { skip }, async (t) => {
  const cluster = await ClusterProcess.launch('etcd');
  t.after(() => cluster.stop());
  const { members } = cluster;
  await using client = connect({ endpoints: members.map(({ endpoint }) => endpoint) });
  const acknowledged = new Map<string, string>();
  let isOver = false;
  let failures = 0;
  const writing = (async (): Promise<void> => {
    for (let i = 0; !isOver; i++) {
      const [key, value] = [`${i % 100}`, `${i}`];
      const put = client.rpc.kv.put(
        { key: Buffer.from(key), value: Buffer.from(value) },
        { timeoutMs: 5000 },
      );
      await put.then(
        () => acknowledged.set(key, value),
        () => failures++,
      );
    }
  })();
  for (const [i, etcd] of members.entries()) {
    const before = acknowledged.get('0');
    await eventually(() => acknowledged.get('0') !== before);
    await etcd.stop();
    members[i] = await asQuoin(etcd);
    await members[i]!.start();
  }
  isOver = true;
  await writing;
  await assertKept(client, acknowledged);
  await cluster.agree();
  t.diagnostic(`${failures} writes failed while the lead moved`);
});

async function endAll(members: readonly MemberProcess[]): Promise<void> {
  for (const member of members) if (member.isRunning) await member.kill9();
}

/** A linearizable read: the member has applied what was written before. */
async function connectAndRead({ endpoint }: MemberProcess): Promise<void> {
  await using client = connect({ endpoints: [endpoint] });
  await client.rpc.kv.range({ key: Buffer.from('after') });
}
