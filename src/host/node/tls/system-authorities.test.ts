import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { makeCertificate } from '../../../../tests/support/fixtures/node/certificate-fixture.ts';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { readSystemAuthorities } from './system-authorities.ts';

test('the machine trusts whom a file and folders name, whatever else lies there', async () => {
  const folder = tempDir('authorities');
  const [inFile, inFolder, linked, nowhere] = await Promise.all(
    ['CN=file', 'CN=folder', 'CN=linked', 'CN=nowhere'].map((name) => makeCertificate(name, [])),
  );
  const paths = ['one', 'two', 'elsewhere'].map((name) => join(folder, name));
  for (const path of paths) mkdirSync(path);
  const file = join(folder, 'bundle.pem');
  writeFileSync(
    file,
    `a comment\n${inFile!.cert}\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`,
  );
  writeFileSync(join(paths[0]!, 'a.pem'), inFolder!.cert);
  writeFileSync(join(paths[0]!, 'README'), 'no certificate');
  symlinkSync('a.pem', join(paths[0]!, '1234abcd.0'));
  writeFileSync(join(paths[2]!, 'b.pem'), linked!.cert);
  symlinkSync(join(paths[2]!, 'b.pem'), join(paths[1]!, 'b.pem'));
  const env = { SSL_CERT_FILE: file, SSL_CERT_DIR: `${paths[0]}:${paths[1]}:${folder}/missing` };
  const pool = readSystemAuthorities(env, 'linux');
  assert.deepEqual(
    [inFile, inFolder, linked, nowhere].map((made) => pool.has(made!.certificate)),
    [true, true, true, false],
  );
});
