/** Real processes: what the connections of a member that is cut off see. The scenarios have the rules for the calls. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import * as http2 from 'node:http2';
import * as net from 'node:net';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { ClusterProcess, eventually, findServer, skipWithoutServer } from '../../support/harness/index.ts';

const GO_CLIENT = { 'client-api-version': '3.7', 'user-agent': 'grpc-go/1.80.0' };

function watch(session: http2.ClientHttp2Session, metadata = {}): http2.ClientHttp2Stream {
  const head = {
    ':method': 'POST',
    ':path': '/etcdserverpb.Watch/Watch',
    'content-type': 'application/grpc',
  };
  return session.request({ ...head, ...metadata }).on('error', () => {});
}

test('beside etcd, a member that is cut off keeps the watch of a Go client that would have to log in', {
  skip: skipWithoutServer('etcd'),
}, async (t) => {
  const cluster = await ClusterProcess.prepare('quoin', { size: 2 });
  const [member, etcd] = [cluster.members[0]!, cluster.members[1]!];
  etcd.replaceProgram(findServer('etcd')!);
  await cluster.start();
  const session = http2.connect(member.clientUrl).on('error', () => {});
  t.after(async () => {
    session.destroy();
    await cluster.stop();
  });
  const staying = watch(session, { ...GO_CLIENT, token: 'a.1' }).resume();
  const moving = watch(session, GO_CLIENT).resume();
  await etcd.kill9();
  await eventually(() => moving.readableEnded);
  assert.equal(staying.readableEnded, false);
});

test('a member that is cut off asks its clients to connect again', {
  skip: skipWithoutServer('quoin'),
}, async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { size: 2 });
  const [member, other] = [cluster.members[0]!, cluster.members[1]!];
  const client = connect({ endpoints: [member.endpoint], userAgent: 'app/1' });
  const sessions: http2.ClientHttp2Session[] = [];
  const dial = () => {
    const seen = { session: http2.connect(member.clientUrl), isAsked: false };
    sessions.push(
      seen.session.on('error', () => {}).on('goaway', () => Object.assign(seen, { isAsked: true })),
    );
    return seen;
  };
  t.after(async () => {
    for (const session of sessions) session.destroy();
    await client.close();
    await cluster.stop();
  });
  const old = dial();
  const staying = watch(old.session);
  watch(old.session, GO_CLIENT);
  const unknown = dial();
  watch(unknown.session);
  await client.lock('lock', { ttl: 300 });
  const waiter = connect({ endpoints: [member.endpoint] });
  t.after(() => waiter.close());
  const lease = await waiter.rpc.lease.grant({ ttl: 300 });
  let waitError: unknown;
  waiter.rpc.lock.lock({ name: Buffer.from('lock'), lease: lease.id }).catch((error) => {
    waitError = error;
  });
  await eventually(async () => (await client.count()) === 2);
  await other.kill9();

  await t.test('by GOAWAY, which leaves open streams alone, and reaches new connections too', async () => {
    await eventually(() => old.isAsked);
    const fresh = dial();
    await eventually(() => fresh.isAsked || !watch(fresh.session, GO_CLIENT));
    assert.equal(unknown.isAsked, false, 'a client that is not known to move on waits');
    assert.equal(staying.closed, false);
  });

  await t.test('by REFUSED_STREAM, if the Go client has logged in for the stream', async () => {
    const stream = watch(dial().session, { ...GO_CLIENT, token: 'a.1' });
    await eventually(() => stream.closed);
    assert.equal(stream.rstCode, http2.constants.NGHTTP2_REFUSED_STREAM);
  });

  await t.test('by closing a connection of the gateway after a refusal', async () => {
    for (const path of ['kv/put', 'watch']) {
      const socket = net.connect(member.clientPort, '127.0.0.1');
      let text = '';
      socket.on('data', (bytes) => (text += bytes));
      const head = `POST /v3/${path} HTTP/1.1\r\nHost: h\r\nGrpc-Metadata-Hasleader: true\r\nContent-Length: 14`;
      socket.write(`${head}\r\n\r\n{"key":"eA=="}`);
      await once(socket, 'close', { signal: AbortSignal.timeout(10_000) });
      assert.match(text, /^HTTP\/1.1 503 /);
      assert.deepEqual(text.match(/^Connection: \S+/gm), ['Connection: close']);
    }
  });

  await t.test('our client is recognized with a user agent of its own', async () => {
    await assert.rejects(client.put('k', 'v', { requireLeader: false, timeoutMs: 3000 }), {
      reason: 'DISK_STALLED',
    });
  });

  await t.test('closing our client ends the calls of a connection that it has replaced', async () => {
    await waiter.rpc.maintenance.status({});
    assert.equal(waitError, undefined);
    await waiter.close();
    await eventually(() => waitError !== undefined);
  });
});
