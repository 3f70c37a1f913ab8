/** A connection whose writes cannot proceed, with a client that queues its calls in order. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { test } from 'node:test';
import { PutRequest, RangeRequest } from '../../../src/rpc/wire/index.ts';
import { ClusterProcess, eventually, httpGet, skipWithoutServer } from '../../support/harness/index.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';

const KEY = Buffer.from('k');
const PUT = PutRequest.toBytes(PutRequest.create({ key: KEY }));
const READ = RangeRequest.toBytes(RangeRequest.create({ key: KEY, serializable: true }));
const REFUSED = 'etcdserver: too many requests';
/** Node.js gives up a connection for which it has queued 5,000 frames, which includes calls that wait for a stream. */
const QUEUED_FRAMES_MAX = 4000;

/** Resolves with the error, or with `ok`. */
function ask(session: ClientHttp2Session, method: string, message: Uint8Array): Promise<string> {
  const path = `/etcdserverpb.KV/${method}`;
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
  stream.resume().end(Buffer.from([0, 0, 0, 0, message.length, ...message]));
  return new Promise((resolve) => {
    const onHeaders = (headers: IncomingHttpHeaders): void => {
      if (headers['grpc-status'] !== undefined) resolve(String(headers['grpc-message'] || 'ok'));
    };
    stream.on('response', onHeaders).on('trailers', onHeaders);
    stream.on('error', () => {}).on('close', () => resolve('lost'));
  });
}

/** Sends the puts and then a read. Returns how the puts have ended that did so before the read. */
async function readBehind(endpoint: string, putCount: number): Promise<string[]> {
  const session = connect(`http://${endpoint}`, { maxSessionMemory: 1000 });
  try {
    await once(session, 'remoteSettings');
    const outcomes = new Set<string>();
    for (let n = 0; n < putCount; n++) {
      if (n % 100 === 0) await eventually(() => session.state.outboundQueueSize! < QUEUED_FRAMES_MAX);
      void ask(session, 'Put', PUT).then((outcome) => outcomes.add(outcome));
    }
    assert.equal(await ask(session, 'Range', READ), 'ok');
    return [...outcomes];
  } finally {
    session.destroy();
  }
}

test('a read passes the writes that wait for a leader', { skip: skipWithoutServer('quoin') }, async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { size: 2, flags: ['--memory-limit=256MiB'] });
  t.after(() => cluster.stop());
  const [member, other] = cluster.members;
  const proxy = await ProxyProcess.launch('grpc-proxy', [`--endpoints=${member!.endpoint}`]);
  t.after(() => proxy.stop('SIGKILL'));
  await other!.kill9();
  const metrics = async () => (await httpGet(`http://${member!.endpoint}/metrics`)).body;
  await eventually(async () => /^etcd_server_has_leader 0$/m.test(await metrics()));
  // The order of events is checked instead of their times: no put has had to time out to make way for the read.
  assert.deepEqual(await readBehind(member!.endpoint, 1500), []);
  assert.deepEqual(await readBehind(proxy.endpoint, 1500), []);
  // On a slow machine the first of so many may time out meanwhile.
  assert.ok((await readBehind(member!.endpoint, 12_000)).includes(REFUSED));
});
