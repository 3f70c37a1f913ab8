import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../base/stdx/index.ts';
import { TreeLayout } from './tree-layout.ts';

const PAGE_BYTES = 512;

/** The key and value that fill two pages, beside the page's header and the element. */
const FULL_LEAF_BYTES = 2 * PAGE_BYTES - 32;

test('each page has one parent, each branch two children, and few pages are left for the end', () => {
  for (const keyBytes of [17, 140, 700]) {
    for (let leaves = 1; leaves <= 260; leaves++) {
      const orphans = new Set<number>();
      let pages = 0;
      const add = (id: number): void => {
        orphans.add(id);
        pages++;
      };
      const layout = new TreeLayout(PAGE_BYTES, 3, {
        onLeaf: add,
        onBranch(id, run, children) {
          assert.ok(children.length >= 2 && (run === 1 || keyBytes > PAGE_BYTES));
          for (const child of children) assert.ok(orphans.delete(child.id));
          add(id);
        },
      });
      for (let i = 0; i < leaves; i++) layout.add(new Uint8Array(keyBytes), FULL_LEAF_BYTES - keyBytes);
      pages = 0;
      const root = layout.finish();
      assert.deepEqual([...orphans], [root], `${leaves} leaves, keys of ${keyBytes} bytes`);
      assert.ok(pages <= 16, `${pages} pages at the end`);
    }
  }
});

test('with shared leaves a tree is hardly larger than its records, whatever their sizes', () => {
  const key = new Uint8Array(17);
  const prng = new Prng(1);
  const sizes = Array.from({ length: 300 }, (_, i) => Math.round(30 * 1.037 ** i));
  const mixes = Array.from({ length: 50 }, () => [prng.pick(sizes), prng.pick(sizes), 300, 2100]);
  for (const mix of [...sizes.map((size) => [size]), ...mixes]) {
    const layout = new TreeLayout(4096, 0, {
      onLeaf: (_, run) => assert.ok(run <= 33 + Math.max(...mix) / 4096, `${run} pages with ${mix}`),
      onBranch() {},
    });
    let bytes = 0;
    while (bytes < 2_000_000) {
      const size = prng.pick(mix);
      layout.add(key, size);
      // bbolt needs as much for the element, the key and the value.
      bytes += 16 + key.length + size;
    }
    layout.finish();
    // The last leaf and the last branches may be nearly empty.
    assert.ok(
      (layout.nextPage - 3) * 4096 <= 1.05 * bytes,
      `${layout.nextPage} pages for ${bytes} bytes of ${mix}`,
    );
  }
});
