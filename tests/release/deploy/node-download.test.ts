/** The download of Node.js, from a mirror on loopback whose releases are signed with a key of the test. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { downloadNode } from '../../../scripts/release/download.ts';
import { run, sha256, tar, writeFile } from '../../../scripts/release/tools.ts';
import { tempDir } from '../../support/harness/index.ts';
import { skipWithout } from './release-files.ts';

const NAME = 'node-v26.0.0-linux-arm64';

function newSigner(t: TestContext): { keyring: Buffer; sign(text: string): Buffer } {
  const home = tempDir('gpg');
  const gpg = (...words: string[]) =>
    run('gpg', ['--homedir', home, '--batch', '--yes', '--output', join(home, 'out'), ...words]);
  t.after(() => run('gpgconf', ['--homedir', home, '--kill', 'gpg-agent']));
  gpg('--passphrase=', '--quick-generate-key', 'test', 'ed25519');
  gpg('--export');
  return {
    keyring: readFileSync(join(home, 'out')),
    sign: (text) => {
      writeFile(join(home, 'in'), text);
      gpg('--detach-sign', join(home, 'in'));
      return readFileSync(join(home, 'out'));
    },
  };
}

function archiveWith(program: string): Buffer {
  const folder = tempDir('node');
  writeFile(join(folder, NAME, 'bin/node'), program);
  tar(join(folder, 'archive'), folder, [NAME], 0, ['--gzip']);
  return readFileSync(join(folder, 'archive'));
}

test('only a release with signed checksums is accepted', {
  skip: skipWithout('gpg', 'gpgv', 'gpg-agent'),
}, async (t) => {
  const [maker, stranger] = [newSigner(t), newSigner(t)];
  const [genuine, other] = [archiveWith('genuine'), archiveWith('other')];
  const sumsOf = (archive: Buffer, name = NAME): string => `${sha256(archive)}  ${name}.tar.gz\n`;
  let files: Record<string, string | Buffer> = {};
  const server = createServer(({ url = '' }, response) => {
    const content = files[url.replace('/v26.0.0/', '')];
    response.writeHead(content === undefined ? 404 : 200, { connection: 'close' }).end(content);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const mirror = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const download = (
    archive: Buffer,
    sums: string,
    signature: Buffer,
    version = '26.0.0',
  ): Promise<string> => {
    files = {
      '/keys': maker.keyring,
      [`${NAME}.tar.gz`]: archive,
      'SHASUMS256.txt': sums,
      'SHASUMS256.txt.sig': signature,
    };
    return downloadNode({ version, mirror, keyring: `${mirror}/keys` }, 'arm64', tempDir('download'));
  };
  const sums = sumsOf(genuine);
  const signature = maker.sign(sums);
  assert.equal(readFileSync(await download(genuine, sums, signature), 'utf8'), 'genuine');
  await assert.rejects(download(other, sums, signature), /does not match the signed checksums/);
  await assert.rejects(download(other, sumsOf(other), signature), /BAD signature/);
  await assert.rejects(download(other, sumsOf(other), stranger.sign(sumsOf(other))), /No public key/);
  const older = sumsOf(other, 'node-v22.0.0-linux-arm64');
  await assert.rejects(download(other, older, maker.sign(older)), /does not match the signed checksums/);
  await assert.rejects(download(genuine, sums, signature, '26.0.1'), /status 404/);
});
