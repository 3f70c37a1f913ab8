/** Uploads are sealed in pooled blocks, which tests overwrite when they are given back. */
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { giveBlockBack, takeBlockFor } from '../../../src/base/stdx/index.ts';
import { NodeEnvelope } from '../../../src/host/node/backup/envelope.ts';
import { Archive, type ObjectStore } from '../../../src/member/backup/index.ts';
import { bucketAndStore, listen, openStore, setVariables } from './bucket-support.ts';
import { refusal, TEST_CREDENTIALS } from './fake-bucket.ts';

const archiveOf = (store: ObjectStore, keys: Buffer[]): Archive =>
  new Archive(store, new NodeEnvelope(keys), () => createHash('sha256'));

const CONTENTS = [0, 1, 20_000, 65_535, 65_536, 4 * 65_535, 300_000, 3_000_000].flatMap((bytes) => [
  randomBytes(bytes),
  Buffer.alloc(bytes, 'text'),
]);

test('a block that is given back is overwritten', () => {
  const block = takeBlockFor(100_000).fill(1);
  giveBlockBack(block);
  assert.ok(!block.includes(1));
  assert.throws(() => giveBlockBack(block), /given back once/);
});

for (const keys of [[], [randomBytes(32)]]) {
  const kind = keys.length === 0 ? 'a plain' : 'an encrypted';

  test(`uploads to ${kind} archive arrive whole, also side by side and in a retry`, async (t) => {
    const { bucket, store } = await bucketAndStore(t);
    const [archive, refused] = [archiveOf(store, keys), new Set<string>()];
    bucket.rule = ({ kind, key }) =>
      kind === 'PUT' && refused.size < refused.add(key).size ? refusal(503, 'SlowDown') : undefined;
    const copies = CONTENTS.map((content) => Buffer.from(content));
    for (const round of [0, 1])
      await Promise.all(copies.map((copy, i) => archive.write(`${round}/${i}`, copy)));
    for (const [i, content] of CONTENTS.entries()) {
      assert.ok(content.equals(copies[i]!));
      for (const round of [0, 1])
        assert.ok(content.equals(await archive.read(`${round}/${i}`)), `${round}/${i}`);
    }
  });

  test(`a refused retry to ${kind} archive is compared with what has arrived`, async (t) => {
    const { bucket, store } = await bucketAndStore(t);
    const [archive, content] = [archiveOf(store, keys), randomBytes(300_000)];
    const storedBytes = await archive.write('a', content);
    bucket.rule = ({ kind }) => (kind === 'PUT' ? refusal(403, 'AccessDenied') : undefined);
    assert.equal(await archive.write('a', content), storedBytes);
    await assert.rejects(archive.write('a', randomBytes(300_000)), /AccessDenied/);
  });
}

test('a response that comes before the end of its upload does not free the body', async (t) => {
  setVariables(t, TEST_CREDENTIALS);
  const port = await listen(
    t,
    createServer((request, response) => {
      request.pause();
      response.writeHead(200, { 'content-length': 0 }).flushHeaders();
    }),
  );
  const store = await openStore(t, `s3://bucket/archive?endpoint=http://127.0.0.1:${port}`);
  const body = Buffer.alloc(64_000_000);
  await store.put('a', body).catch(() => {});
  assert.equal(store.isDoneWith(body), false);
  const { store: other } = await bucketAndStore(t);
  const small = Buffer.alloc(300_000);
  await other.put('a', small);
  assert.equal(other.isDoneWith(small), true);
});
