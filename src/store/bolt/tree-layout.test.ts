import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TreeLayout } from './tree-layout.js';

const PAGE_BYTES = 512;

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
      for (let i = 0; i < leaves; i++) layout.add(new Uint8Array(keyBytes), PAGE_BYTES);
      pages = 0;
      const root = layout.finish();
      assert.deepEqual([...orphans], [root], `${leaves} leaves, keys of ${keyBytes} bytes`);
      assert.ok(pages <= 16, `${pages} pages at the end`);
    }
  }
});
