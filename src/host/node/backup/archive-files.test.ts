/** The URL of an archive, its key file, and the outer form of its objects. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { NodeEnvelope } from './envelope.ts';
import { readKeyFile } from './key-file.ts';
import { parseLocation } from './location.ts';

const KEY = Buffer.from(Array.from({ length: 32 }, (_, i) => 7 * i + 30));
const OTHER_KEY = Buffer.alloc(32, 1);
const CONTENT = new TextEncoder().encode('some entries');

test('a wrong URL is refused without repeating it', () => {
  for (const text of [
    's3://id:secret@b1',
    's3://id:sec/secret@b1',
    's3://b1?key=secret',
    's3://b1?endpoint=http://id:secret@h',
    'gs://secret',
    's3:/secret',
    's3://',
    's3://secret:9000/b1',
    's3://tenant:secret?path-style=false',
    's3://b1?sse=secret',
    's3://b1?sse=AES256&sse-kms-key-id=secret',
    's3://b1?sse-kms-key-id=secret%0A',
  ]) {
    assert.throws(
      () => parseLocation(text, {}),
      ({ name, message }: Error) => name === 'LocationError' && !message.includes('secret'),
      text,
    );
  }
});

test('a key file is read however it was saved, and anything else is refused', () => {
  const path = join(tempDir('key'), 'key');
  const read = (content: string | Buffer): Buffer[] => {
    writeFileSync(path, content);
    return readKeyFile(path);
  };
  const hex = KEY.toString('hex');
  const forms = [
    hex,
    `\ufeff${hex.toUpperCase()} \r\n\r\n`,
    Buffer.from(`\ufeff${hex}\r\n`, 'utf16le'),
    Buffer.from(`\ufeff# 上不\r\n${hex}\r\n`, 'utf16le').swap16(),
    Buffer.from(`${hex}\r\n`, 'utf16le').swap16(),
    Buffer.concat([Buffer.from(hex, 'utf16le'), Buffer.from('\n')]),
    Buffer.from(`# Schlüssel\n${hex}`, 'latin1'),
    `# key\n${KEY.toString('base64')}\n`,
    KEY,
  ];
  for (const content of forms) assert.deepEqual(read(content), [KEY]);
  assert.deepEqual(read(`${hex}\n${OTHER_KEY.toString('hex')}\n`), [KEY, OTHER_KEY]);
  for (const content of ['', 'password', hex.slice(0, 32), `${hex}00`, KEY.subarray(1)])
    assert.throws(() => read(content), /openssl rand/);
});

test('an object without a key is a gzip file, and a changed bit is found', async () => {
  const envelope = new NodeEnvelope([]);
  const stored = await envelope.seal('a', CONTENT);
  assert.deepEqual([...gunzipSync(stored)], [...CONTENT]);
  stored[12] ^= 1;
  for (const damaged of [stored, new Uint8Array()])
    await assert.rejects(envelope.open('a', damaged), { name: 'ArchiveDamageError' });
});

test('an encrypted object opens only with its key and under its name', async () => {
  const stored = await new NodeEnvelope([KEY]).seal('a', CONTENT);
  assert.deepEqual(await new NodeEnvelope([OTHER_KEY, KEY]).open('a', stored), CONTENT);
  await assert.rejects(new NodeEnvelope([KEY]).open('b', stored), /fails authentication/);
  await assert.rejects(new NodeEnvelope([OTHER_KEY]).open('a', stored), /wrong key/);
  await assert.rejects(new NodeEnvelope([]).open('a', stored), /is encrypted/);
  await assert.rejects(
    new NodeEnvelope([KEY]).open('a', await new NodeEnvelope([]).seal('a', CONTENT)),
    /not encrypted/,
  );
});
