import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pemBytes } from './pem.ts';

test('PEM is read as editors leave it, other bytes as they are', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nMIIB\n\nAQAB\n-----END CERTIFICATE-----\n';
  const indented = pem.replaceAll(/^(?=.)/gm, '  ').replaceAll('\n', ' \r\n');
  for (const text of [pem, `\ufeff${pem}`, indented]) {
    assert.equal(pemBytes(Buffer.from(text)).toString(), pem);
    assert.equal(pemBytes(Buffer.from(`\ufeff${text}`, 'utf16le')).toString(), pem);
  }
  const commented = Buffer.from(`# für a\n${indented}`, 'latin1');
  assert.equal(pemBytes(commented).toString('latin1'), `# für a\n${pem}`);
  const der = Buffer.from('0\x82\xff\0 \r\nCN=-----BEGIN in a name', 'latin1');
  assert.equal(pemBytes(der), der);
});
