import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../../tests/support/fixtures/mvcc/map-backend.ts';
import { ByteWriter, encodeUtf8, Prng } from '../../../base/stdx/index.ts';
import { Store } from '../store.ts';
import { RangePage } from './range-page.ts';
import { RangeQuery } from './range-query.ts';

const KEYS = 6000;
const nameOf = (i: number): string => `k${String(i).padStart(4, '0')}`;

function write(store: Store, names: readonly string[]): number {
  store.begin();
  for (const key of names.map((name) => encodeUtf8(name)))
    store.put(key, 0, key.length, key, 0, key.length, 0n);
  store.end();
  return store.revision;
}

function queryOf(from: string, to: string, fields: Partial<RangeQuery>): RangeQuery {
  const [keyBuf, rangeEndBuf] = [encodeUtf8(from), encodeUtf8(to)];
  const bounds = { keyBuf, keyEnd: keyBuf.length, rangeEndBuf, rangeEndEnd: rangeEndBuf.length };
  return Object.assign(new RangeQuery(), bounds, fields);
}

/** Reads in steps, compares the outcome with that of a plain walk, and returns the number of keys visited. */
function read(store: Store, query: RangeQuery, visitsMax = 70): number {
  const [plain, expected] = [query.copy(), new ByteWriter()];
  store.range(plain, expected);
  const [page, out] = [new RangePage(1000, visitsMax), new ByteWriter()];
  const run = store.beginRange(query, page, out);
  while (run !== undefined && !run.step(page, out));
  const { count, more } = run?.query ?? query;
  assert.deepEqual([count, more, out.view()], [plain.count, plain.more, expected.view()]);
  return page.visits;
}

/** The even keys exist at the first revision, and the odd ones from the second. */
function filled(): { store: Store; revisions: number[] } {
  const store = new Store(new MapBackend(), {});
  const half = (odd: number): string[] => Array.from({ length: KEYS / 2 }, (_, i) => nameOf(2 * i + odd));
  const revisions = [write(store, half(0)), write(store, half(1))];
  write(store, ['k3000x']);
  return { store, revisions };
}

test('the pages of a range at a past revision count its keys once', () => {
  const { store, revisions } = filled();
  let visits = 0;
  for (let at = 0; at < KEYS; at += 100) {
    const from = at === 0 ? 'k' : `${nameOf(at - 1)}\0`;
    visits += read(store, queryOf(from, 'l', { revision: revisions[1]!, limit: 100 }));
  }
  assert.ok(visits < 3 * KEYS, `${visits} visits`);
});

test('a count is reused only for the same start, end and revision', () => {
  const { store, revisions } = filled();
  const prng = new Prng(1);
  for (let i = 0; i < 600; i++) {
    const from = nameOf(prng.below(8)) + prng.pick(['', '\0']);
    const fields = {
      revision: prng.pick(revisions),
      limit: prng.pick([1, 2, 3, 1500, 3000]),
      countOnly: prng.chance(0.1),
    };
    read(store, queryOf(from, prng.pick(['l', 'k3000', '\0']), fields), prng.pick([2, 70, 10_000]));
  }
});
