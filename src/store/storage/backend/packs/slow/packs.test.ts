import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareBytes, crc32c, Prng } from '../../../../../base/stdx/index.ts';
import {
  type BackendReader,
  type BackendTransaction,
  putRevisionKey,
  TOMBSTONE_KEY_BYTES,
} from '../../../../mvcc/index.ts';
import { CRC32C } from '../../../wal/checksum.ts';
import { backendConformance } from '../../backend.conformance.ts';
import { TRAILER_BYTES } from '../../integrity/record-checksums.ts';
import { MemoryBackend } from '../../memory-backend.ts';
import { VerifiedBackend } from '../../verified-backend.ts';
import { isPackKey } from '../pack.ts';
import { PackedReader } from '../packed-reader.ts';

const OPTIONS = { checksum: CRC32C, path: 'db' };
const EMPTY: Uint8Array = new Uint8Array(0);

backendConformance('packed', async () => {
  const inner = new MemoryBackend();
  return {
    backend: new VerifiedBackend(inner, OPTIONS, true),
    reopen: async () => new VerifiedBackend(inner, OPTIONS, true),
    dispose: async () => {},
  };
});

function keyOf(main: number, sub: number, isDelete = false): Uint8Array {
  const key = new Uint8Array(TOMBSTONE_KEY_BYTES);
  return key.subarray(0, putRevisionKey(key, 0, main, sub, isDelete));
}

function lineOf(key: Uint8Array, value: Uint8Array): string {
  return `${key.toHex()} ${value.length} ${crc32c(value)}`;
}

function linesOf(
  reader: BackendReader,
  from = EMPTY,
  to?: Uint8Array,
  max = Number.POSITIVE_INFINITY,
): string[] {
  const lines: string[] = [];
  reader.scan('key', from, to, (key, value) => lines.push(lineOf(key, value)) < max);
  return lines;
}

/** The assertions' own report would take minutes over thousands of lines. */
function assertSame(found: readonly string[], expected: readonly string[], what: string): void {
  const at = expected.findIndex((line, i) => line !== found[i]);
  const place = at < 0 ? expected.length : at;
  assert.equal(found[place]?.slice(0, 60), expected[place]?.slice(0, 60), `${what}, record ${place}`);
}

function packsIn(backend: BackendReader): number {
  let packs = 0;
  backend.scan('key', EMPTY, undefined, (key) => {
    if (isPackKey(key)) packs++;
    return true;
  });
  return packs;
}

/** What a store does with its records: new ones at the end, older ones deleted in order. */
class Model {
  readonly prng: Prng;
  readonly #bytesMax: number;
  records: { readonly key: Uint8Array; readonly value: Uint8Array; readonly line: string }[] = [];
  #main = 1;

  constructor(prng: Prng, bytesMax: number) {
    this.prng = prng;
    this.#bytesMax = bytesMax;
    this.#main = prng.between(1, 1000);
  }

  putSome(tx: BackendTransaction, revisions: number): void {
    for (let i = 0; i < revisions; i++) {
      const changes = this.prng.chance(0.05) ? this.prng.between(2, 90) : 1;
      for (let sub = 0; sub < changes; sub++) {
        const key = keyOf(this.#main, sub, this.prng.chance(0.2));
        const value = this.prng.bytes(this.prng.below(this.#bytesMax));
        tx.put('key', key, value);
        this.records.push({ key, value, line: lineOf(key, value) });
      }
      this.#main += this.prng.chance(0.1) ? this.prng.between(1, 40) : 1;
    }
  }

  deleteSome(tx: BackendTransaction, share: number): void {
    const end = this.records.length * this.prng.float();
    this.records = this.records.filter(({ key, value }, i) => {
      if (i >= end || !this.prng.chance(share)) return true;
      tx.delete('key', key, i % 2 === 0 ? value.length : 0);
      return false;
    });
  }

  lines(from = EMPTY, to?: Uint8Array): string[] {
    return this.records
      .filter(({ key }) => compareBytes(key, from) >= 0 && (to === undefined || compareBytes(key, to) < 0))
      .map(({ line }) => line);
  }
}

for (const bytesMax of [30, 400, 3000]) {
  test(`is read as if there were no packs, with records of up to ${bytesMax} bytes`, async () => {
    const seed = Number(process.env['SEED'] ?? 20261223);
    console.log(`SEED=${seed}`);
    const model = new Model(new Prng(seed + bytesMax), bytesMax);
    const { prng } = model;
    const inner = new MemoryBackend();
    let backend = new VerifiedBackend(inner, OPTIONS, true);
    let packsMax = 0;
    for (let round = 0; round < 60; round++) {
      const commits: Promise<void>[] = [];
      for (let c = prng.between(1, 3); c > 0; c--) {
        commits.push(
          backend.commit((tx) => {
            model.putSome(tx, prng.below(80));
            if (prng.chance(0.5)) model.deleteSome(tx, prng.pick([0.02, 0.5, 1]));
          }),
        );
      }
      await Promise.all(commits);
      packsMax = Math.max(packsMax, packsIn(inner));
      if (prng.chance(0.1)) backend = new VerifiedBackend(inner, OPTIONS, true);
      assertSame(linesOf(backend), model.lines(), `round ${round}`);
      for (let i = 0; i < 4 && model.records.length > 0; i++) {
        const { key, value } = prng.pick(model.records);
        assert.deepEqual(backend.get('key', key)?.slice(), value, key.toHex());
        const from = prng.chance(0.5) ? key : Uint8Array.of(...key, 0);
        const to = prng.chance(0.5) ? undefined : prng.pick(model.records).key;
        assertSame(linesOf(backend, from, to), model.lines(from, to), `from ${from.toHex()}`);
        assert.equal(linesOf(backend, from, undefined, 2).length, Math.min(2, model.lines(from).length));
      }
    }
    assert.ok(packsMax > 10, `${packsMax} packs`);
    const sliced: string[] = [];
    for (let from: Uint8Array | undefined = EMPTY; from !== undefined;) {
      const start: Uint8Array = from;
      from = undefined;
      backend.scan('key', start, undefined, (key, value) => {
        sliced.push(lineOf(key, value));
        if (prng.chance(0.3)) from = Uint8Array.of(...key, 0);
        return from === undefined;
      });
    }
    assertSame(sliced, model.lines(), 'in slices');
  });
}

test('small neighbours take a twentieth of the records', async () => {
  const inner = new MemoryBackend();
  const backend = new VerifiedBackend(inner, OPTIONS, true);
  await backend.commit((tx) => {
    for (let main = 2; main < 3202; main++) tx.put('key', keyOf(main, 0), new Uint8Array(40));
  });
  let records = 0;
  inner.scan('key', EMPTY, undefined, () => ++records > 0);
  assert.ok(records < 160, `${records} records`);
});

test('without packing, each record is stored separately', async () => {
  const inner = new MemoryBackend();
  await new VerifiedBackend(inner, OPTIONS).commit((tx) => {
    for (let main = 2; main < 300; main++) tx.put('key', keyOf(main, 0), new Uint8Array(40));
  });
  assert.equal(packsIn(inner), 0);
  const backend = new VerifiedBackend(inner, OPTIONS, true);
  await backend.commit((tx) => {
    for (let main = 300; main < 600; main++) tx.put('key', keyOf(main, 0), new Uint8Array(40));
    for (let main = 2; main < 300; main += 2) tx.delete('key', keyOf(main, 0));
  });
  assert.ok(packsIn(inner) > 5);
  assert.equal(linesOf(backend).length, 598 - 149);
});

test('a damaged pack is named', async () => {
  const inner = new MemoryBackend();
  const backend = new VerifiedBackend(inner, OPTIONS, true);
  await backend.commit((tx) => {
    for (let main = 1; main < 200; main++) tx.put('key', keyOf(main, 0), new Uint8Array(40));
  });
  let name = EMPTY;
  inner.scan('key', EMPTY, undefined, (key) => {
    name = key.slice();
    return !isPackKey(key);
  });
  const pack = inner.get('key', name)!.slice();
  await inner.commit((tx) => tx.put('key', name, pack.subarray(0, pack.length - 1)));
  assert.throws(() => linesOf(backend), /db: the record at revision \d+ does not match its checksum/);
});

test('a late record, such as the placeholder of a bumped revision, is read in order', async () => {
  for (let late = 64; late < 110; late++) {
    for (const isApart of [false, true]) {
      const write = async (backend: VerifiedBackend | MemoryBackend): Promise<string[]> => {
        const staged = await backend.stage();
        const putLate = (tx: BackendTransaction): void =>
          tx.put('key', keyOf(late, 0, true), Uint8Array.of(0));
        await Promise.all([
          staged.commit((tx) => {
            for (let main = 2; main < 110; main++)
              if (main !== late) tx.put('key', keyOf(main, 0), Uint8Array.of(main));
            if (!isApart) putLate(tx);
          }),
          isApart && staged.commit(putLate),
        ]);
        for (let main = 2; main < 110; main++) assert.ok(staged.get('key', keyOf(main, 0, main === late)));
        return linesOf(staged);
      };
      const packed = new VerifiedBackend(new MemoryBackend(), OPTIONS, true);
      assertSame(await write(packed), await write(new MemoryBackend()), `revision ${late}`);
    }
  }
});

test('a commit that is heard late, as from the file before a defragmentation, brings nothing back', async () => {
  const inner = new MemoryBackend();
  const backend = new VerifiedBackend(inner, OPTIONS, true);
  const commit = inner.commit.bind(inner);
  inner.commit = (fill) => commit(fill).then(() => new Promise(() => {}));
  void backend.commit((tx) => {
    for (let main = 2; main < 64; main++) tx.put('key', keyOf(main, 0), Uint8Array.of(main));
  });
  inner.commit = commit;
  for (const main of [40, 41]) await backend.commit((tx) => tx.delete('key', keyOf(main, 0)));
  assert.equal(backend.get('key', keyOf(40, 0)), undefined);
});

test('a record too large for a pack is deleted without a read', async (t) => {
  const inner = new MemoryBackend();
  const backend = new VerifiedBackend(inner, OPTIONS, true);
  await backend.commit((tx) => {
    for (let main = 1; main < 100; main++)
      tx.put('key', keyOf(main, 0), new Uint8Array(main === 50 ? 2001 : 10));
  });
  const get = t.mock.method(inner, 'get');
  await backend.commit((tx) => tx.delete('key', keyOf(50, 0), 2001));
  assert.equal(get.mock.callCount(), 0);
  await backend.commit((tx) => tx.delete('key', keyOf(40, 0), 10));
  assert.equal(linesOf(backend).length, 97);
});

for (const [writer, changes] of [
  ['single puts', 1],
  ['transactions', 96],
] as const) {
  test(`a record of ${writer} is found by one look into the database`, async () => {
    const inner = new MemoryBackend();
    const keys = Array.from({ length: 4800 }, (_, i) => keyOf(32 + Math.floor(i / changes), i % changes));
    await new VerifiedBackend(inner, OPTIONS, true).commit((tx) => {
      for (const key of keys) tx.put('key', key, new Uint8Array(150));
    });
    let looks = 0;
    const reader = new PackedReader({
      get(table, key) {
        looks++;
        return inner.get(table, key)?.subarray(0, -TRAILER_BYTES);
      },
      scan: (...args) => inner.scan(...args),
    });
    const prng = new Prng(1);
    for (let i = 0; i < 1000; i++)
      assert.equal(reader.get('key', keys[prng.below(keys.length)]!)?.length, 150);
    assert.ok(looks < 1100, `${looks} looks for 1000 records`);
  });
}
