/** Requests that are valid, but worded as no generated client does, asked of Quoin beside a member of etcd's. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteWriter, concatBytes, encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { MESSAGE_DEPTH_MAX } from '../../../src/rpc/wire/index.ts';
import { connect } from '../../support/harness/clients/client.ts';
import { ClusterProcess, RawClient, skipWithoutServer } from '../../support/harness/index.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');

function field(number: number, ...parts: Uint8Array[]): Uint8Array {
  const out = new ByteWriter(64);
  out.bytesFieldAlways(number, concatBytes(parts));
  return out.finish();
}

const KEY = field(1, encodeUtf8('k'));
const PUT = field(2, KEY, field(2, encodeUtf8('v')));
/** With a range at a revision, a transaction is proposed behind a read barrier. */
const OLD_RANGE = field(2, field(1, KEY, Uint8Array.of(0x20, 1)));

test('requests with unusual encodings', { skip }, async (t) => {
  const cluster = await ClusterProcess.launch('etcd', { size: 1 });
  t.after(() => cluster.stop());
  const quoin = await cluster.add(cluster.members[0]!, { program: 'quoin' });
  await quoin.start();
  const client = connect(quoin.endpoint);
  t.after(() => client.close());
  const txn = (...parts: Uint8Array[]) => client.raw('/etcdserverpb.KV/Txn', concatBytes(parts));

  await t.test('an operation that gives its put twice does the same on both', async () => {
    await txn(field(2, PUT, field(2, KEY)));
    await cluster.agree();
  });

  await t.test('an unknown group that ends with another field number is skipped', async () => {
    await txn(field(2, PUT), OLD_RANGE, Uint8Array.of(0x53, 0x5c));
    await txn(field(2, field(2, KEY, Uint8Array.of(0x53, 0x5c))));
    await client.raw('/etcdserverpb.KV/Put', concatBytes([KEY, Uint8Array.of(0x53, 0x5c)]));
    await cluster.agree();
  });

  await t.test('a number of more than 64 bits is cut off', async () => {
    await client.raw('/etcdserverpb.KV/Put', Uint8Array.of(...KEY, 0x18, ...Array(9).fill(0x80), 2));
    await cluster.agree();
  });

  await t.test(
    'a request that is nested too deeply is rejected, even if a put replaces that part',
    async () => {
      let nested = field(4, field(2));
      for (let depth = 2; depth < MESSAGE_DEPTH_MAX; depth += 2) nested = field(4, field(2, nested));
      await assert.rejects(txn(field(2, nested, PUT), OLD_RANGE), /recursion depth/);
      await cluster.agree();
    },
  );

  await t.test('names that are no UTF-8, which etcd takes, stay apart and outlast a start', async (inner) => {
    const etcd = connect(cluster.members[0]!.endpoint);
    inner.after(() => etcd.close());
    if ((await etcd.maintenance.status()).version >= '3.7') return inner.skip('etcd 3.7 refuses them');
    const names = [0xe4, 0xf6].map((byte) => Uint8Array.of(0x6e, byte));
    for (const name of names) {
      await etcd.raw('/etcdserverpb.Auth/RoleAdd', field(1, name));
      await etcd.raw('/etcdserverpb.Auth/UserAdd', concatBytes([field(1, name), field(2, KEY)]));
      await etcd.raw('/etcdserverpb.Auth/UserGrantRole', concatBytes([field(1, name), field(2, name)]));
    }
    await cluster.agree();
    await quoin.stop();
    await quoin.start();
    const again = new RawClient(quoin.endpoint);
    inner.after(() => again.close());
    const listed = concatBytes(names.map((name) => field(2, name)));
    for (const method of ['RoleList', 'UserList']) {
      const { body } = await again.unary(`/etcdserverpb.Auth/${method}`, new Uint8Array(0));
      assert.deepEqual([...body!.subarray(-listed.length)], [...listed]);
    }
  });
});
