import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { TestAuthority } from '../../../../tests/support/harness/pki.ts';
import { parseCertificate } from './parsed-certificate.ts';
import { ReloadingFiles } from './reloading-files.ts';
import { settingsToConnect } from './settings.ts';

test('the certificate, the authorities and the revocation list are each reloaded while the others are unusable', async () => {
  const authority = await TestAuthority.make('reload');
  const { cert: certFile, key: keyFile, serial } = await authority.issue();
  const shown = [parseCertificate(new X509Certificate(readFileSync(certFile)))];
  const [caFile, crlFile] = [join(authority.folder, 'bundle'), join(authority.folder, 'crl')];
  copyFileSync(authority.ca, caFile);
  await authority.revoke(crlFile, []);
  const settings = { ...settingsToConnect({ caFile, certFile, keyFile, skipVerify: false }), crlFile };
  const files = new ReloadingFiles(settings, { log() {} });
  const [validity, authorities] = [files.current().validities()[0], files.current().authorities()];
  const renewed = await authority.issue({ notAfter: new Date(Date.now() + 1e10) });

  rmSync(caFile);
  copyFileSync(renewed.key, keyFile);
  await authority.revoke(crlFile, [serial]);
  await files.refresh();
  assert.match(files.checkRevocation(new Socket(), shown)!, /revoked$/);
  assert.deepEqual(files.current().validities()[0], validity);
  assert.equal(files.current().authorities(), authorities);

  writeFileSync(crlFile, 'half a list');
  copyFileSync(authority.ca, caFile);
  await files.refresh();
  assert.notEqual(files.current().authorities(), authorities);

  copyFileSync(renewed.cert, certFile);
  await files.refresh();
  assert.notDeepEqual(files.current().validities()[0], validity);
  assert.match(files.checkRevocation(new Socket(), shown)!, /revoked$/);
});
