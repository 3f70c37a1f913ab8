/** A bounded table that takes hours to fill looks like a leak, and hides real ones from the soak. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

/** This leaves room for compiled code. Each table would grow by about 1 MiB. */
const GROWTH_BYTES_MAX = 256 * 1024;

const TABLES = [
  {
    name: 'RevisionAuthors',
    path: 'store/state-machine/revision-authors.ts',
    rows: 65_000,
    value: '{ buf: Uint8Array.of(97 + (row % 2)), usernameStart: 0, usernameEnd: 1 }',
  },
  {
    name: 'RevisionTimes',
    path: 'member/api/inspection/revision-times.ts',
    rows: 16_000,
    value: '1e12 + row',
  },
];

for (const { name, path, rows, value } of TABLES) {
  test(`${name} does not grow after its first row`, () => {
    const program = `
      const { ${name} } = await import(${JSON.stringify(new URL(`../../../src/${path}`, import.meta.url))});
      globalThis.table = new ${name}();
      const add = (row) => table.note(row, ${value});
      const used = () => {
        gc();
        gc();
        const { heapUsed, arrayBuffers } = process.memoryUsage();
        return heapUsed + arrayBuffers;
      };
      add(1);
      const before = used();
      for (let row = 2; row <= ${rows}; row++) add(row);
      const growth = used() - before;
      console.log(String(growth));`;
    const flags = ['--expose-gc', '--single-threaded', '--input-type=module', '--eval', program];
    const growth = Number.parseInt(execFileSync(process.execPath, flags, { encoding: 'utf8' }), 10);
    assert.ok(growth < GROWTH_BYTES_MAX, `it grew by ${growth} bytes`);
  });
}
