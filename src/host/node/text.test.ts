import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeText, pemBytes, TextError } from './text.js';

const TEXT = 'name: größe 🐘\r\n# второй\n';

test('UTF-8 and UTF-16, with and without a byte order mark', () => {
  const little = Buffer.from(TEXT, 'utf16le');
  const big = Buffer.from(little).swap16();
  for (const bytes of [
    Buffer.from(TEXT),
    Buffer.from(`\ufeff${TEXT}`),
    Buffer.concat([Buffer.of(0xff, 0xfe), little]),
    Buffer.concat([Buffer.of(0xfe, 0xff), big]),
    little,
    big,
  ]) {
    assert.equal(decodeText(bytes), TEXT.replace('\r', ''), bytes.toString('hex').slice(0, 12));
  }
  assert.equal(decodeText(new Uint8Array(0)), '');
  assert.equal(decodeText(Buffer.from('x')), 'x');
  assert.equal(decodeText(Buffer.from('a\rb\r\nc\n')), 'a\nb\nc\n');
});

test('text in a legacy code page is reported with its line', () => {
  assert.throws(
    () => decodeText(Buffer.from('a: ä\nname: größe\nb', 'latin1').subarray(5)),
    (error: unknown) =>
      error instanceof TextError && error.line === 1 && /byte 0xF6 is not UTF-8/.test(error.message),
  );
  assert.throws(
    () => decodeText(Buffer.from('one\ntwo\nthree: \u20ac\n', 'utf8').fill(0x80, 15, 16)),
    (error: unknown) => error instanceof TextError && error.line === 3,
  );
});

test('PEM is read as editors leave it, other bytes as they are', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nMIIB\n\nAQAB\n-----END CERTIFICATE-----\n';
  const indented = pem.replaceAll(/^(?=.)/gm, '  ').replaceAll('\n', ' \r\n');
  for (const text of [pem, `\ufeff${pem}`, indented]) {
    assert.equal(pemBytes(Buffer.from(text)).toString(), pem);
    assert.equal(pemBytes(Buffer.from(`\ufeff${text}`, 'utf16le')).toString(), pem);
  }
  for (const bytes of [
    Buffer.of(0x30, 0x82, 0xff, 0x00),
    Buffer.concat([Buffer.of(0xe4), Buffer.from(pem)]),
  ]) {
    assert.equal(pemBytes(bytes), bytes);
  }
});
