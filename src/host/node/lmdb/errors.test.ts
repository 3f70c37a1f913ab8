import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { CorruptBackendError } from './check.ts';
import { readFailure, toBackendError } from './errors.ts';

const HEADER = new URL('dependencies/lmdb/libraries/liblmdb/lmdb.h', import.meta.resolve('lmdb'));

test('the codes of the installed lmdb tell damage from other failures', () => {
  const errors = [...readFileSync(HEADER, 'utf8').matchAll(/#define MDB_(\w+)\s+\((-30\d+)\)/g)].map(
    ([, name, code]) => Object.assign(new Error(name), { code: Number(code) }),
  );
  const damage = errors.filter((error) => toBackendError(error, 'db') instanceof CorruptBackendError);
  assert.equal(
    damage.map(({ message }) => message).join(' '),
    'PAGE_NOTFOUND CORRUPTED PANIC VERSION_MISMATCH INVALID CURSOR_FULL PAGE_FULL INCOMPATIBLE BAD_TXN BAD_VALSIZE BAD_DBI PROBLEM',
  );
  const harmless = errors.filter((error) => readFailure(error, 'db') === error);
  assert.equal(harmless.map(({ message }) => message).join(' '), 'READERS_FULL');
});
