/** Planning and applying an undo, and key history, against a server in this process. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import {
  applyUndo,
  planUndo,
  storedHistory,
  storedPast,
  type UndoOptions,
} from '../../../src/admin/undo/index.ts';
import { rangeOfPrefix } from '../../../src/clients/client/index.ts';
import { connectRpc } from '../../../src/host/node/client/rpc-client.ts';
import { systemClock } from '../../../src/host/node/clock.ts';
import { startServer } from '../../../src/programs/exports/server.ts';

const server = await startServer({ memory: true });
const client = connectRpc({ endpoints: [...server.endpoints] });
const { rpc } = client;
after(async () => {
  client.close();
  await server.close();
});

const bytes = (text: string): Uint8Array => Buffer.from(text);
const text = (value: Uint8Array): string => Buffer.from(value).toString();
const under = (prefix: string) => rangeOfPrefix(bytes(prefix));
const put = async (key: string, value: string, lease = 0n): Promise<number> =>
  (await rpc.kv.put({ key: bytes(key), value: bytes(value), lease })).header!.revision;
const read = async (prefix: string): Promise<string[]> =>
  (await rpc.kv.range(under(prefix))).kvs.map((kv) => `${text(kv.key)}=${text(kv.value)}@${kv.lease}`);
const plan = (prefix: string, revision: number, options: Partial<UndoOptions> = {}) =>
  planUndo(rpc, under(prefix), storedPast(rpc, revision), { goneLeases: 'skip', ...options });

test('an undo creates, changes and deletes keys, and leaves equal keys alone', async () => {
  for (const key of ['a/changed', 'a/deleted', 'a/equal']) await put(key, 'old');
  const revision = await put('outside', 'old');
  const before = await read('a/');
  await put('a/changed', 'new');
  await put('a/equal', 'old');
  await put('a/new', 'new');
  await rpc.kv.deleteRange({ key: bytes('a/deleted') });
  const planned = await plan('a/', revision);
  assert.deepEqual(
    planned.changes.map(({ kind, key }) => `${kind} ${text(key)}`),
    ['change a/changed', 'create a/deleted', 'delete a/new'],
  );
  assert.equal(planned.transactions.length, 1);
  assert.equal((await applyUndo(rpc, planned)).outcome, 'done');
  assert.deepEqual(await read('a/'), before);
});

test('a plan keeps only the bytes of its changes, and not the pages in which they came', async () => {
  await put('pages/changed', 'old');
  const revision = await put('pages/equal', 'x'.repeat(100_000));
  await put('pages/changed', 'new');
  const { key, past, current } = (await plan('pages/', revision)).changes[0]!;
  for (const kept of [key, past!.key, past!.value, current!.key, current!.value])
    assert.equal(kept.buffer.byteLength, kept.length);
});

test('a large undo takes several transactions, and stops at a key that was written meanwhile', async () => {
  const keys = Array.from({ length: 300 }, (_, i) => `b/${String(i).padStart(3, '0')}`);
  const revision = Math.max(...(await Promise.all(keys.map((key) => put(key, 'old')))));
  await rpc.kv.deleteRange(under('b/'));
  const planned = await plan('b/', revision);
  assert.deepEqual(
    planned.transactions.map(({ length }) => length),
    [128, 128, 44],
  );
  await put('b/200', 'theirs');
  const result = await applyUndo(rpc, planned);
  assert.deepEqual(result.outcome === 'conflict' && [result.applied, result.keys.map(text)], [
    128,
    ['b/200'],
  ]);
  assert.deepEqual(await read('b/200'), ['b/200=theirs@0']);
  assert.equal((await plan('b/', revision)).changes.length, 172);
  await assert.rejects(plan('b/', revision, { bytesMax: 10_000 }), /too many keys/);
});

test('large values are spread over transactions that the server accepts', async () => {
  await put('c/1', 'x'.repeat(900_000));
  const revision = await put('c/2', 'x'.repeat(1_400_000));
  await rpc.kv.deleteRange(under('c/'));
  const result = await applyUndo(rpc, await plan('c/', revision));
  assert.deepEqual([result.outcome, result.applied], ['done', 2]);
});

test('a key keeps a lease that is alive, and is skipped or detached if its lease has ended', async () => {
  for (const id of [7n, 8n]) await rpc.lease.grant({ id, ttl: 600 });
  await put('d/alive', 'v', 7n);
  const revision = await put('d/gone', 'v', 8n);
  await rpc.lease.revoke({ id: 8n });
  await rpc.kv.deleteRange(under('d/'));
  const planned = await plan('d/', revision);
  assert.deepEqual(
    planned.skipped.map(({ key }) => text(key)),
    ['d/gone'],
  );
  await applyUndo(rpc, planned);
  assert.deepEqual(await read('d/'), ['d/alive=v@7']);
  await applyUndo(rpc, await plan('d/', revision, { goneLeases: 'detach' }));
  assert.deepEqual(await read('d/'), ['d/alive=v@7', 'd/gone=v@0']);
  assert.equal((await plan('d/', revision, { goneLeases: 'detach' })).changes.length, 0);
});

test("detaching from an ended lease keeps the lease of the key's new holder", async () => {
  for (const id of [17n, 18n]) await rpc.lease.grant({ id, ttl: 600 });
  await put('holder/same', 'v', 17n);
  const revision = await put('holder/other', 'old', 17n);
  await rpc.lease.revoke({ id: 17n });
  await put('holder/same', 'v', 18n);
  await put('holder/other', 'new', 18n);
  const result = await applyUndo(rpc, await plan('holder/', revision, { goneLeases: 'detach' }));
  assert.deepEqual([result.applied, await read('holder/')], [1, ['holder/other=old@18', 'holder/same=v@18']]);
  assert.equal((await plan('holder/', revision, { goneLeases: 'detach' })).changes.length, 0);
});

test("a future revision and another cluster's past are refused", async () => {
  const revision = await put('e/key', 'v');
  await assert.rejects(plan('e/', revision + 1), /is in the future/);
  const foreign = { revision, keys: () => storedPast(rpc, revision).keys(under('a/')) };
  await assert.rejects(planUndo(rpc, under('e/'), foreign, { goneLeases: 'skip' }), /do not belong/);
});

test('the history of a key includes deletions, and after a compaction begins with the value that was kept', async () => {
  const history = async (): Promise<string[]> =>
    (await storedHistory(rpc, systemClock, under('f/'))).changes.map(({ isDelete, kv }) =>
      isDelete ? 'deleted' : text(kv.value),
    );
  assert.deepEqual(await history(), []);
  await put('f/key', 'one');
  await put('f/key', 'two');
  const revision = await put('outside', 'v');
  await rpc.kv.deleteRange(under('f/'));
  await put('outside', 'v');
  assert.deepEqual(await history(), ['one', 'two', 'deleted']);
  await rpc.kv.compact({ revision });
  assert.deepEqual(await history(), ['two', 'deleted']);
});
