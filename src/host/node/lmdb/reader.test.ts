import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { EMPTY_BYTES, Prng } from '../../../base/stdx/index.ts';
import { type BackendReader, TABLES } from '../../../store/mvcc/index.ts';
import { LmdbBackend } from './backend.ts';
import { LmdbFileReader } from './reader.ts';

function shown(reader: BackendReader, from: Uint8Array, to: Uint8Array | undefined): string[] {
  const lines: string[] = [];
  for (const table of TABLES) {
    reader.scan(table, from, to, (key, value) => {
      lines.push(`${table} ${Buffer.from(key).toString('hex')}=${Buffer.from(value).toString('base64')}`);
      return true;
    });
  }
  return lines;
}

test('a file reads without lmdb as with it', async () => {
  for (let seed = 1; seed <= 4; seed++) {
    const prng = new Prng(seed);
    const path = join(tempDir('lmdb'), 'db');
    const backend = await LmdbBackend.open(path);
    const keys: Uint8Array[] = [];
    for (let round = 0; round < 5; round++) {
      await backend.commit((tx) => {
        for (let i = 0; i < 600; i++) {
          const key = prng.bytes(prng.between(1, prng.chance(0.1) ? 900 : 20));
          keys.push(key);
          tx.put(TABLES[prng.below(3)]!, key, prng.bytes(prng.below(prng.chance(0.02) ? 20_000 : 60)));
          if (prng.chance(0.3)) tx.delete(TABLES[prng.below(3)]!, keys[prng.below(keys.length)]!);
        }
      });
    }
    const reader = new LmdbFileReader(path);
    assert.deepEqual(shown(reader, EMPTY_BYTES, undefined), shown(backend, EMPTY_BYTES, undefined));
    for (let i = 0; i < 50; i++) {
      const [from, to] = [prng.bytes(1), prng.chance(0.5) ? undefined : prng.bytes(2)];
      assert.deepEqual(shown(reader, from, to), shown(backend, from, to), `seed ${seed}`);
      const key = keys[prng.below(keys.length)]!;
      const expected = backend.get('key', key)?.slice();
      assert.deepEqual(reader.get('key', key)?.slice(), expected, `seed ${seed}`);
    }
    reader.close();
    await backend.close();
  }
});
