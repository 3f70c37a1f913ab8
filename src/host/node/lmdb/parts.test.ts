import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import type { BackendReader, BackendTransaction, Table } from '../../../store/mvcc/index.ts';
import { MemoryBackend } from '../../../store/storage/index.ts';
import { LmdbBackend } from './backend.ts';
import { commitParts, FinishedReader, removeUnfinished } from './parts.ts';

const RECORDS = 12;
const APPLIED = encodeUtf8('applied');
const keyOf = (i: number): Uint8Array => Uint8Array.of(1, i);

function dump(reader: BackendReader): string[] {
  const out: string[] = [];
  for (const table of ['key', 'meta'] as Table[]) {
    reader.scan(table, new Uint8Array(0), undefined, (key, value) => {
      out.push(`${table} ${key.join('.')} ${value.join('.')}`);
      return true;
    });
  }
  return out;
}

/** Two records and their applied index. */
const first = (tx: BackendTransaction): void => {
  for (const i of [0, 1]) tx.put('key', keyOf(i), Uint8Array.of(i));
  tx.put('meta', APPLIED, Uint8Array.of(1));
};

/** Further ones, two at a time; `between` is called before each part. */
function further(between: () => void): (tx: BackendTransaction) => boolean {
  let next = 2;
  return (tx) => {
    between();
    for (const end = next + 2; next < end; next++) tx.put('key', keyOf(next), Uint8Array.of(next));
    if (next < RECORDS) return true;
    tx.put('meta', APPLIED, Uint8Array.of(2));
    return false;
  };
}

test('a commit in parts is seen when it is finished, and as a whole', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'quoin-parts-'));
  const path = join(dir, 'db');
  let backend = await LmdbBackend.open(path);
  try {
    await backend.commit(first);
    const before = dump(backend);
    let looks = 0;
    const look = (): void => {
      looks++;
      const view = backend.snapshot();
      assert.deepEqual(dump(view), before);
      assert.equal(view.get('key', keyOf(2)), undefined);
      view.close();
      assert.deepEqual(dump(backend), before);
    };
    const done = backend.commitInParts(further(look));
    await backend.commit(() => {});
    assert.equal(looks, 5);
    assert.equal(dump(backend).length, RECORDS + 1, 'an empty commit resolves after those before it');
    await done;
    const after = dump(backend);
    await backend.close();
    backend = await LmdbBackend.open(path);
    assert.deepEqual(dump(backend), after);
  } finally {
    await backend.close();
    rmSync(dir, { recursive: true });
  }
});

test('a crash between two parts leaves the state before them', async () => {
  for (let survivors = 0; survivors <= 5; survivors++) {
    const backend = new MemoryBackend();
    await backend.commit(first);
    const before = dump(backend);
    let parts = 0;
    const commit = (fill: (tx: BackendTransaction) => void): Promise<void> => {
      if (parts++ < survivors) return backend.commit(fill);
      fill({ put: () => {}, delete: () => {} });
      return Promise.reject(new Error('power failure'));
    };
    const isWhole = survivors === 5;
    const written = commitParts(
      further(() => {}),
      commit,
    );
    if (isWhole) await written;
    else await assert.rejects(written, /power failure/);
    const seen = dump(new FinishedReader(backend));
    if (isWhole) assert.equal(seen.length, RECORDS + 1);
    else assert.deepEqual(seen, before);
    await removeUnfinished(backend, (fill) => backend.commit(fill));
    assert.deepEqual(dump(backend), seen, 'and nothing else is left in the file');
  }
});
