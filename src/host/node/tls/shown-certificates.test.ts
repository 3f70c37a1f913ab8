import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { connect as connectByTls, createSecureContext, type SecureContextOptions, TLSSocket } from 'node:tls';
import { TestAuthority } from '../../../../tests/support/harness/pki.ts';
import { CAN_TAP, tapHandshake } from './handshake-tap.ts';
import { NO_CERTIFICATE_COMPRESSION, shownCertificates } from './shown-certificates.ts';

const skip = !CAN_TAP && 'handshakes are not recorded on this runtime';
const fingerprintOf = (pem: string): string => new X509Certificate(pem).fingerprint256;

async function socketPair(t: TestContext): Promise<[accepted: Socket, dialled: Socket]> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const dialled = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(dialled, 'connect')]);
  t.after(() => {
    for (const socket of [accepted, dialled]) socket.destroy();
    server.close();
  });
  return [accepted, dialled];
}

/** Both sides present the same certificates, in records of 512 bytes. Returns what each side saw. */
async function shakeHands(t: TestContext, options: SecureContextOptions, readsEarly = false) {
  const [accepted, dialled] = await socketPair(t);
  const contextOf = (more: SecureContextOptions) =>
    createSecureContext({ ...options, ca: [], secureOptions: NO_CERTIFICATE_COMPRESSION, ...more });
  const see = (raw: Socket, socket: TLSSocket, peer: 'CLIENT' | 'SERVER') => {
    const tap = tapHandshake(raw, socket, peer);
    socket.setMaxSendFragment(512);
    socket.getPeerX509Certificate = () => assert.fail('this call holds memory');
    return once(socket, 'secure').then(() =>
      shownCertificates(socket, tap).map(({ source }) => source.fingerprint256),
    );
  };
  const secureContext = contextOf({ ecdhCurve: 'X25519:P-256' });
  const client = connectByTls({ socket: dialled, secureContext, rejectUnauthorized: false });
  const byClient = see(dialled, client, 'SERVER');
  client.write('request');
  if (readsEarly) await once(accepted, 'readable');
  const server = new TLSSocket(accepted, { isServer: true, requestCert: true, secureContext: contextOf({}) });
  const seen = await Promise.all([byClient, see(accepted, server, 'CLIENT')]);
  assert.equal(String(await once(server, 'data')), 'request');
  server.write('response');
  assert.equal(String(await once(client, 'data')), 'response');
  return seen;
}

const SETTINGS: Readonly<Record<string, SecureContextOptions>> = {
  'TLS 1.2': { maxVersion: 'TLSv1.2' },
  'AES-128': { ciphers: 'TLS_AES_128_GCM_SHA256' },
  'AES-256': { ciphers: 'TLS_AES_256_GCM_SHA384' },
  ChaCha20: { ciphers: 'TLS_CHACHA20_POLY1305_SHA256' },
  'a repeated greeting': { ecdhCurve: 'P-256' },
};

for (const [name, settings] of Object.entries(SETTINGS)) {
  test(`unordered, cross-signed and unrelated certificates are all seen with ${name}`, {
    skip,
  }, async (t) => {
    const [root, oldRoot] = [await TestAuthority.make('root'), await TestAuthority.make('old root')];
    const issuer = await TestAuthority.make('issuer', { issuer: root });
    const crossSigned = await TestAuthority.make('issuer', { issuer: oldRoot, keys: issuer.keys });
    const leaf = await issuer.issue();
    const others = [root, await TestAuthority.make('unrelated'), crossSigned, issuer];
    const pems = [readFileSync(leaf.cert, 'utf8'), ...others.map(({ pem }) => pem)];
    const options = { ...settings, cert: pems.join('\n'), key: readFileSync(leaf.key) };
    const sent = pems.map(fingerprintOf);
    for (const readsEarly of [false, true])
      assert.deepEqual(await shakeHands(t, options, readsEarly), [sent, sent]);
  });
}

test('a certificate that contains another in PEM is not taken for that one', { skip }, async (t) => {
  const authority = await TestAuthority.make('root');
  const embedded = readFileSync((await authority.issue({ commonName: 'root' })).cert, 'utf8');
  const leaf = await authority.issue({ hosts: [`\n${embedded}\n`] });
  const pems = [readFileSync(leaf.cert, 'utf8'), authority.pem];
  const sent = pems.map(fingerprintOf);
  assert.deepEqual(await shakeHands(t, { cert: pems.join('\n'), key: readFileSync(leaf.key) }), [sent, sent]);
});

test('the recording of a handshake is limited', { skip }, async (t) => {
  const [accepted, dialled] = await socketPair(t);
  const server = new TLSSocket(accepted, { isServer: true, secureContext: createSecureContext({ ca: [] }) });
  tapHandshake(accepted, server, 'CLIENT');
  // A ClientHello of 65,536 bytes, with one byte in each record.
  const hello = [1, 1, 0, 0, ...new Uint8Array(60_000)];
  dialled.on('error', () => {}).write(Buffer.from(hello.flatMap((byte) => [22, 3, 1, 0, 1, byte])));
  assert.match(String(await once(server, 'error')), /the handshake is too long/);
});
