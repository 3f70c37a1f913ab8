import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { compileFile, loadCompiled } from './compiled-file.js';

const folder = mkdtempSync(join(tmpdir(), 'quoin-compiled-'));
after(() => rmSync(folder, { recursive: true }));

const MODULE = fileURLToPath(new URL('./compiled-file.js', import.meta.url));

function fileWith(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

test('a compiled file is a module like others', async () => {
  fileWith('double.cjs', 'module.exports = (n) => 2 * n;');
  const path = fileWith(
    'sum.cjs',
    "const double = require('./double.cjs'); exports.of = (a, b) => double(a) + b;",
  );
  await compileFile(path);
  assert.equal(loadCompiled(path), true);
  const sum = createRequire(join(folder, 'x.cjs'))(path) as { of(a: number, b: number): number };
  assert.equal(sum.of(20, 2), 42);
});

test('a file whose compiled code is missing is loaded all the same', () => {
  const path = fileWith('plain.cjs', 'module.exports = 42;');
  assert.equal(loadCompiled(path), false);
  assert.equal(createRequire(path)(path), 42);
});

test('another process takes it over, and does without it under other flags', async () => {
  const path = fileWith('loaded.cjs', "console.log('loaded');");
  await compileFile(path);
  const script = `import { loadCompiled } from ${JSON.stringify(MODULE)}; console.log(loadCompiled(${JSON.stringify(path)}));`;
  const outputWith = (...flags: string[]): string =>
    execFileSync(process.execPath, [...flags, '--input-type=module', '-e', script], { encoding: 'utf8' });
  assert.equal(outputWith(), 'loaded\ntrue\n');
  assert.equal(outputWith('--stack-size=900'), 'loaded\nfalse\n');
});
