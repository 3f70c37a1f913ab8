import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { freePort, TestAuthority } from '../../../../tests/support/harness/index.ts';
import type { Failure } from '../../../base/platform/index.ts';
import { NodeHttpCaller } from '../http/http-caller.ts';
import { dial } from './dial.ts';

async function portOf(t: TestContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** Returns the kind of a request's failure. */
async function kindOf(connect: () => Promise<Socket>): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<Failure | undefined>();
  const request = {
    method: 'GET',
    server: 'http://peer',
    path: '/',
    headers: {},
    sharesConnection: false,
  } as const;
  new NodeHttpCaller(connect).call(
    { ...request, body: new Uint8Array(0) },
    { onHead() {}, onData() {}, onEnd: resolve },
  );
  return (await promise)?.kind;
}

const plain = (port: number) => () => dial({ host: '127.0.0.1', port });

test('a closed port refuses, and a server that hangs up does not', async (t) => {
  assert.equal(await kindOf(plain(await freePort())), 'refused');
  assert.equal(
    await kindOf(
      plain(
        await portOf(
          t,
          createServer((socket) => socket.resume().end()),
        ),
      ),
    ),
    'other',
  );
});

test("a member's rejection of a certificate is told from other malformed responses", async (t) => {
  const sending = async (text: string) =>
    plain(
      await portOf(
        t,
        createServer((socket) => socket.resume().end(text)),
      ),
    );
  assert.equal(
    await kindOf(await sending('tls: failed to verify certificate: x509: expired\r\n\r\n')),
    'untrusted',
  );
  assert.equal(await kindOf(await sending('SSH-2.0-OpenSSH\r\n\r\n')), 'other');
});

test('the alert of a server that requires a certificate counts as a rejection', async (t) => {
  const authority = await TestAuthority.make('authority');
  const { cert, key } = await authority.issue();
  const [ca, requestCert] = [readFileSync(authority.ca), true];
  const port = await portOf(
    t,
    createTlsServer({ cert: readFileSync(cert), key: readFileSync(key), ca, requestCert }),
  );
  const connect = async () =>
    connectTls({ host: '127.0.0.1', port, ca, checkServerIdentity: () => undefined });
  assert.equal(await kindOf(connect), 'untrusted');
});
