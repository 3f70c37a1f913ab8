import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect as connectByTls } from 'node:tls';
import { makeCertificate } from '../../../../tests/support/fixtures/node/certificate-fixture.ts';
import { eventually } from '../../../../tests/support/harness/wait.ts';
import { type Rejection, TlsAcceptor } from './acceptor.ts';
import { ReloadingFiles, TlsFileError } from './reloading-files.ts';
import { settingsToConnect } from './settings.ts';

const SILENT = { log: () => {} };
const folder = mkdtempSync(join(tmpdir(), 'quoin-tls-'));
const certFile = join(folder, 'cert.pem');
const keyFile = join(folder, 'key.pem');
const settings = settingsToConnect({ caFile: '', certFile, keyFile, skipVerify: true });
const servers: Server[] = [];
const opened: Socket[] = [];

before(async () => {
  const { cert, key } = await makeCertificate('CN=x', ['127.0.0.1']);
  writeFileSync(certFile, cert);
  writeFileSync(keyFile, key);
});
after(() => {
  for (const server of servers) server.close();
  for (const socket of opened) socket.destroy();
  rmSync(folder, { recursive: true });
});

interface Accepting {
  readonly port: number;
  readonly rejections: Rejection[];
  readonly accepted: Socket[];
  readonly acceptor: TlsAcceptor;
}

async function accepting(bounds: {
  handshakeTimeoutMs?: number;
  handshakesMax?: () => number;
  hasSmallBuffers?: boolean;
  serve?: (socket: Socket) => void;
}): Promise<Accepting> {
  const rejections: Rejection[] = [];
  const accepted: Socket[] = [];
  const files = new ReloadingFiles(settings, SILENT);
  const acceptor = new TlsAcceptor(
    {
      files,
      protocols: ['h2', 'http/1.1'],
      onRejected: (rejection) => void rejections.push(rejection),
      ...bounds,
    },
    (socket) => {
      accepted.push(socket.on('error', () => {}));
      bounds.serve?.(socket);
    },
  );
  const server = createServer({ pauseOnConnect: true }, (socket) => acceptor.accept(socket));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { port: (server.address() as AddressInfo).port, rejections, accepted, acceptor };
}

function silentSocket(port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => resolve(socket));
    socket.on('error', reject);
    socket.resume();
  });
}

/** A handshake; the connection goes on. */
async function shakeHands(port: number): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const socket = connectByTls({ port, host: '127.0.0.1', rejectUnauthorized: false }, resolve);
    socket.on('error', reject);
    opened.push(socket);
  });
}

test('a silent client is disconnected after a timeout, and reported', async () => {
  const { port, rejections, accepted } = await accepting({ handshakeTimeoutMs: 2000 });
  const socket = await silentSocket(port);
  await eventually(() => socket.destroyed, { details: () => 'it is dropped' });
  await eventually(() => rejections.length === 1, { details: () => 'once' });
  assert.equal(rejections[0]!.error, 'i/o timeout');
  assert.equal(
    rejections[0]!.remoteAddress,
    `127.0.0.1:${socket.localPort ?? rejections[0]!.remoteAddress.split(':')[1]}`,
  );
  await shakeHands(port);
  await eventually(() => accepted.length === 1, { details: () => 'others are let in' });
});

test('above the limit, the oldest pending handshake is dropped for a new one', async () => {
  const { port, rejections, accepted, acceptor } = await accepting({ handshakesMax: () => 3 });
  const silent: Socket[] = [];
  for (let i = 0; i < 5; i++) {
    silent.push(await silentSocket(port));
    const dropped = Math.max(0, i - 2);
    await eventually(() => rejections.length === dropped, { details: () => `${dropped} are dropped` });
  }
  await eventually(() => silent[0]!.destroyed && silent[1]!.destroyed, {
    details: () => 'the oldest are dropped',
  });
  assert.ok(silent.slice(2).every((socket) => !socket.destroyed));
  assert.ok(rejections.every(({ error }) => error === 'too many handshakes in progress'));
  await shakeHands(port);
  await eventually(() => accepted.length === 1, { details: () => 'who speaks is let in' });
  await shakeHands(port);
  await eventually(() => accepted.length === 2, { details: () => 'those who speak are let in' });
  // The first took the place of a silent one, and gave it back for the second.
  assert.equal(rejections.length, 3);
  acceptor.close();
  await eventually(() => silent.every((socket) => socket.destroyed), {
    details: () => 'closing drops the rest',
  });
});

test('with small buffers, TLS begins with the first bytes, and failures before them are reported', async () => {
  const { port, rejections, accepted } = await accepting({ hasSmallBuffers: true, handshakesMax: () => 1 });
  const silent = await silentSocket(port);
  const leaving = await silentSocket(port);
  await eventually(() => silent.destroyed, { details: () => 'the oldest is dropped' });
  leaving.end();
  await eventually(() => rejections.length === 2, { details: () => 'both are reported' });
  assert.deepEqual(
    rejections.map(({ error }) => error),
    ['too many handshakes in progress', 'EOF'],
  );
  let wasReadFirst = false;
  servers.at(-1)!.once('connection', (raw: Socket) => {
    raw.on('newListener', (name) => {
      wasReadFirst ||= name === 'data';
    });
  });
  await shakeHands(port);
  await eventually(() => accepted.length === 1, { details: () => 'the handshake succeeds' });
  assert.ok(wasReadFirst);
});

test('a connection that is not TLS is dropped and reported', async () => {
  const { port, rejections } = await accepting({});
  const socket = await silentSocket(port);
  socket.write('GET / HTTP/1.1\r\n\r\n');
  await eventually(() => rejections.length === 1, { details: () => 'it is told' });
  assert.equal(rejections[0]!.error, 'tls: first record does not look like a TLS handshake');
  assert.equal(rejections[0]!.remoteAddress.split(':')[0], '127.0.0.1');
  await eventually(() => socket.destroyed, { details: () => 'it is dropped' });
});

test('unusable files give an error when they are opened', async () => {
  const open = (given: Partial<typeof settings>) => (): unknown =>
    new ReloadingFiles({ ...settings, ...given }, SILENT);
  assert.throws(open({ certFile: '/missing' }), new TlsFileError('open /missing: no such file or directory'));
  assert.throws(open({ trustedCaFile: keyFile }), /no certificate found/);
  const other = join(folder, 'other.pem');
  writeFileSync(other, (await makeCertificate('CN=y', [])).key);
  assert.throws(open({ keyFile: other }), new TlsFileError('tls: private key does not match public key'));
  const written = (name: string, content: string | Buffer): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const key = createPrivateKey(readFileSync(keyFile));
  const der = written('key.der', key.export({ type: 'pkcs8', format: 'der' }));
  assert.throws(
    open({ keyFile: der }),
    /key\.der: tls: failed to find any PEM data in key input: it is in DER/,
  );
  const locked = key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' });
  assert.throws(open({ keyFile: written('locked.pem', locked) }), /locked\.pem: .*it is encrypted/);
  assert.throws(
    open({ certFile: keyFile }),
    new TlsFileError(`${keyFile}: tls: failed to find any PEM data in certificate input`),
  );
  const cut = readFileSync(keyFile, 'utf8').slice(0, 100);
  assert.throws(open({ keyFile: written('cut.pem', cut) }), /cut\.pem: tls: failed to parse private key: /);
});

test('unreadable files leave the current certificate in use', async () => {
  const lines: string[] = [];
  const log = { log: (_level: string, message: string) => void lines.push(message) };
  const files = new ReloadingFiles(settings, log);
  const material = files.current();
  const circle = join(folder, 'circle');
  symlinkSync(circle, circle);
  renameSync(certFile, `${certFile}.kept`);
  renameSync(circle, certFile);
  for (let i = 0; i < 2; i++) await files.refresh();
  assert.equal(files.current(), material);
  assert.deepEqual(lines, ['failed to reload TLS files; the former ones go on']);
  rmSync(certFile);
  renameSync(`${certFile}.kept`, certFile);
  assert.equal(files.current(), material, 'only a refresh touches the files');
  await files.refresh();
  assert.notEqual(files.current(), material);
  assert.equal(lines.at(-1), 'reloaded TLS files');
});

test('a connection that is reset right after its handshake is closed', async () => {
  const serve = (socket: Socket): void => void setImmediate(() => socket.resume().write('response'));
  const { port, accepted } = await accepting({ serve });
  const raw = await silentSocket(port);
  const client = connectByTls({ socket: raw, rejectUnauthorized: false }).on('error', () => {});
  // The reset must follow the client's Finished before the server has read that.
  client.once('secureConnect', () => setImmediate(() => raw.resetAndDestroy()));
  await eventually(() => accepted.length === 1);
  await eventually(() => accepted[0]!.destroyed);
});
