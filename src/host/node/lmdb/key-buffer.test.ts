import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { CorruptBackendError } from './check.ts';
import { LmdbEnvironment } from './environment.ts';

test('a damaged key length neither overruns the buffer of a scan nor passes for a key', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'quoin-key-buffer-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const allocate = t.mock.method(Buffer, 'allocUnsafeSlow');
  const path = join(folder, 'db');
  const environment = await LmdbEnvironment.open(path);
  t.after(() => environment.close());
  assert.ok(allocate.mock.calls.some(({ arguments: [bytes] }) => bytes! > 0xffff + 32));

  const key = Buffer.from('the only key');
  await environment.commit((tx) => tx.put('meta', key, key));
  await environment.commit((tx) => tx.put('key', key.subarray(1), new Uint8Array(100_000)));
  const fd = openSync(path, 'r+');
  writeSync(fd, Uint8Array.of(0xff, 0xff), 0, 2, readFileSync(path).indexOf(key) - 2);
  closeSync(fd);
  assert.throws(
    () => environment.scan('meta', new Uint8Array(0), undefined, () => true),
    CorruptBackendError,
  );
});
