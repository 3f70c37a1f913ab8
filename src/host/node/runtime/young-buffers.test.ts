import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

/** Runs a process that leaves 600 large buffers behind, and returns its collections. */
function collectionsAfter(prepare: string): { major: number; forced: number } {
  const program = `
    import { collectYoungBuffers } from '${new URL('./young-buffers.ts', import.meta.url)}';
    import { allocateBytes } from '${new URL('../../../base/stdx/index.ts', import.meta.url)}';
    ${prepare}
    console.log('begin');
    for (let i = 0; i < 600; i++) {
      allocateBytes(1_000_000);
      await new Promise((resolve) => setTimeout(resolve));
    }`;
  const flags = ['--trace-gc', '--input-type=module', '--eval', program];
  const trace = execFileSync(process.execPath, flags, { encoding: 'utf8' }).split('begin\n')[1]!;
  return { major: trace.split('Mark-Compact').length - 1, forced: trace.split('testing').length - 1 };
}

test('large buffers that die young cause no marking of the heap', () => {
  assert.ok(collectionsAfter('').major >= 4, 'V8 alone marks the heap');
  assert.ok(collectionsAfter('collectYoungBuffers();').major <= 1);
});

test('no collection is forced on a large heap', () => {
  assert.ok(collectionsAfter('collectYoungBuffers();').forced > 0);
  const large = 'globalThis.kept = Array.from({ length: 3e6 }, (_, i) => ({ i }));';
  assert.equal(collectionsAfter(`${large} collectYoungBuffers();`).forced, 0);
});
