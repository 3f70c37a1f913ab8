/** Slow and stalled transfers. The limit of silence is a twentieth of the real one, and the links are that much faster. */
import assert from 'node:assert/strict';
import { createServer, type RequestListener } from 'node:http';
import { type TestContext, test } from 'node:test';
import { S3Network } from '../../../src/host/node/backup/s3-network.ts';
import { sleep } from '../../support/harness/index.ts';
import { listen } from './bucket-support.ts';

const SILENCE_MS = 500;
/** Half of what stands for 1 Mbit/s. */
const BYTES_PER_MS = 1250;

async function send(t: TestContext, bytes: number, serve: RequestListener) {
  const network = new S3Network(SILENCE_MS);
  t.after(() => network.close());
  const origin = `http://127.0.0.1:${await listen(t, createServer(serve))}`;
  const headers = { 'content-length': String(bytes) };
  return network.send({ origin, method: 'PUT', target: '/', headers, body: Buffer.alloc(bytes) });
}

test('an upload goes on while it only leaves the buffers of the kernel', async (t) => {
  const { body } = await send(t, 3_000_000, async (request, response) => {
    let bytes = 0;
    for await (const { length } of request) {
      bytes += length;
      await sleep(length / BYTES_PER_MS);
    }
    response.end(String(bytes));
  });
  assert.equal(body.toString(), '3000000');
});

test('a response may take longer than the limit of silence', async (t) => {
  const { body } = await send(t, 0, async (_, response) => {
    for (let i = 0; i < 15; i++) await sleep(SILENCE_MS / 10).then(() => response.write('x'));
    response.end();
  });
  assert.equal(body.length, 15);
});

test('an upload fails if the server stops reading, or never responds', async (t) => {
  await Promise.all([
    assert.rejects(
      send(t, 8_000_000, () => {}),
      /no response/,
    ),
    assert.rejects(
      send(t, 200_000, (request) => void request.resume()),
      /no response/,
    ),
  ]);
});
