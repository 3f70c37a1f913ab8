/**
 * The flags about connections, through Node.js's own HTTP/2 client, which lets a test misbehave. Run with
 * QUOIN_TEST_PROGRAM=etcd, the suite shows that etcd does the same.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { connect as connectTcp, type Socket } from 'node:net';
import { after, before, describe, type TestContext, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import {
  eventually,
  freePort,
  MemberProcess,
  programUnderTest,
  skipWithoutServer,
  sleep,
} from '../../support/harness/index.ts';
import { AUTO_TLS } from '../../support/harness/tls.ts';

const program = programUnderTest();

const ANY_CERTIFICATE = { rejectUnauthorized: false };

/** etcd serves the second with Go's HTTP server, and the others with grpc-go's. */
const PORTS = ['plain text', 'TLS', 'TLS for gRPC alone'] as const;

/** Returns the member and the URL for gRPC. */
async function launch(port: (typeof PORTS)[number], flags: readonly string[]): Promise<[MemberProcess, URL]> {
  const clientPort = await freePort();
  const isSplit = port === 'TLS for gRPC alone';
  const url = `${port === 'plain text' ? 'http' : 'https'}://127.0.0.1:${isSplit ? await freePort() : clientPort}`;
  const split = [`--listen-client-urls=${url}`, `--listen-client-http-urls=https://127.0.0.1:${clientPort}`];
  const options =
    port === 'plain text'
      ? { flags }
      : { ...AUTO_TLS, flags: [...AUTO_TLS.flags, ...flags, ...(isSplit ? split : [])] };
  return [await MemberProcess.launch(program, { clientPort, ...options }), new URL(url)];
}

async function openSession(t: TestContext, url: URL): Promise<ClientHttp2Session> {
  const session = connect(url, ANY_CERTIFICATE).on('error', () => {});
  t.after(() => session.destroy());
  await once(session, 'connect');
  return session;
}

/** Sends the preface and empty SETTINGS (RFC 9113, section 3.4), and then nothing. */
function openSilent({ protocol, hostname: host, port }: URL): Socket {
  const options = { host, port: Number(port), ALPNProtocols: ['h2'], ...ANY_CERTIFICATE };
  const socket: Socket = protocol === 'http:' ? connectTcp(options) : connectTls(options);
  socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
  socket.write(Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]));
  return socket.on('error', () => {}).resume();
}

/** A watch stream, which stays open. */
function openStream(session: ClientHttp2Session): ClientHttp2Stream {
  const stream = session.request({
    [constants.HTTP2_HEADER_METHOD]: 'POST',
    [constants.HTTP2_HEADER_PATH]: '/etcdserverpb.Watch/Watch',
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  stream.on('error', () => {});
  return stream;
}

function ping(session: ClientHttp2Session): Promise<void> {
  return new Promise((resolve, reject) => {
    if (!session.ping((error) => (error === null ? resolve() : reject(error)))) reject(new Error('closed'));
  });
}

/** The code of the GOAWAY that so many pings in a row lead to; undefined if they are borne. */
async function codeOfPings(session: ClientHttp2Session, count: number): Promise<number | undefined> {
  let code: number | undefined;
  session.on('goaway', (each: number) => {
    code = each;
  });
  for (let i = 0; i < count && code === undefined && !session.destroyed; i++) {
    await ping(session).catch(() => {});
    await sleep(20);
  }
  await eventually(() => code !== undefined, 500).catch(() => false);
  return code;
}

const skip = skipWithoutServer(program);

for (const port of PORTS) {
  describe(`connection flags, ${port}`, { skip }, () => {
    const isStrict = port !== 'TLS';
    const outcome = isStrict ? 'is disconnected' : 'stays connected';
    let member: MemberProcess;
    let url: URL;
    before(async () => {
      [member, url] = await launch(port, [
        '--max-concurrent-streams=7',
        '--grpc-keepalive-min-time=1h',
        '--grpc-keepalive-interval=1s',
        '--grpc-keepalive-timeout=2s',
      ]);
    });
    after(() => member.kill9());

    test('max-concurrent-streams is announced', async (t) => {
      const session = await openSession(t, url);
      await eventually(() => session.remoteSettings.maxConcurrentStreams === 7);
    });

    test(`grpc-keepalive-min-time: a client that pings more often, or without a call, ${outcome}`, async (t) => {
      for (const hasCall of [true, false]) {
        const session = await openSession(t, url);
        if (hasCall) openStream(session);
        assert.equal(
          await codeOfPings(session, 20),
          isStrict ? constants.NGHTTP2_ENHANCE_YOUR_CALM : undefined,
        );
      }
    });

    test(`grpc-keepalive-interval and grpc-keepalive-timeout: a client that ignores pings ${outcome}`, async (t) => {
      const silent = openSilent(url);
      t.after(() => silent.destroy());
      const talkative = await openSession(t, url);
      openStream(talkative);
      await (isStrict ? eventually(() => silent.closed) : sleep(5000));
      await ping(talkative);
      assert.equal(silent.closed, isStrict);
    });

    // With --auto-tls, etcd logs no failed handshake at all.
    if (port !== 'TLS' || program === 'etcd') return;
    test('a TCP probe is no warning, but plain text is', async () => {
      for (const text of ['', 'GET / HTTP/1.0\r\n\r\n']) {
        const probe = connectTcp(member.clientPort, '127.0.0.1')
          .on('error', () => {})
          .resume()
          .end(text);
        await eventually(() => probe.closed);
      }
      await eventually(() => /rejected connection.*does not look like a TLS handshake/.test(member.log));
      assert.doesNotMatch(member.log, /rejected connection.*EOF/);
    });
  });
}

test('grpc-keepalive-min-time: a client that pings less often stays connected', { skip }, async (t) => {
  const [member, url] = await launch('plain text', ['--grpc-keepalive-min-time=1ms']);
  t.after(() => member.kill9());
  const session = await openSession(t, url);
  openStream(session);
  assert.equal(await codeOfPings(session, 20), undefined);
});
