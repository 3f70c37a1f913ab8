import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { loadCompiled } from './compiled-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'quoin-compiled-'));
after(() => rmSync(folder, { recursive: true }));

const MODULE = fileURLToPath(new URL('./compiled-file.ts', import.meta.url));

function compileFile(path: string): void {
  const script = `const { loadCompiled, saveCompiled } = require(process.argv[1]); loadCompiled(process.argv[2]); saveCompiled();`;
  execFileSync(process.execPath, ['-e', script, MODULE, path]);
}

function fileWith(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

test('a compiled file is a module like others', () => {
  fileWith('double.cjs', 'module.exports = (n) => 2 * n;');
  const path = fileWith(
    'sum.cjs',
    "const double = require('./double.cjs'); exports.of = (a, b) => double(a) + b;",
  );
  compileFile(path);
  assert.equal(loadCompiled(path), true);
  const sum = createRequire(join(folder, 'x.cjs'))(path) as { of(a: number, b: number): number };
  assert.equal(sum.of(20, 2), 42);
});

test('a file whose compiled code is missing is loaded all the same', () => {
  const path = fileWith('plain.cjs', 'module.exports = 42;');
  assert.equal(loadCompiled(path), false);
  assert.equal(createRequire(path)(path), 42);
});

test('compiled code is ignored if it is damaged, cut off, or of another source of the same length', () => {
  const path = fileWith('changed.cjs', 'module.exports = () => 41;');
  compileFile(path);
  const sound = readFileSync(`${path}.v8`);
  const flipped = sound.map((byte, at) => (at === sound.length - 20 ? byte ^ 1 : byte));
  for (const damaged of [flipped, sound.subarray(0, -8), sound.subarray(0, 0)]) {
    writeFileSync(`${path}.v8`, damaged);
    assert.equal(loadCompiled(path), false);
  }
  writeFileSync(`${path}.v8`, sound);
  writeFileSync(path, 'module.exports = () => 42;');
  assert.equal(loadCompiled(path), false);
  assert.equal(createRequire(path)(path)(), 42);
});

test('compiled code is ignored by another release or architecture of Node.js', () => {
  const path = fileWith('travelled.cjs', '');
  compileFile(path);
  for (const [object, key] of [
    [process, 'arch'],
    [process.versions, 'node'],
  ] as const) {
    const own = Object.getOwnPropertyDescriptor(object, key)!;
    Object.defineProperty(object, key, { value: 'another' });
    const isTaken = loadCompiled(path);
    Object.defineProperty(object, key, own);
    assert.equal(isTaken, false, key);
  }
  assert.equal(loadCompiled(path), true);
});

test('another process takes it over, and does without it under other flags', () => {
  const path = fileWith('loaded.cjs', "console.log('loaded');");
  compileFile(path);
  const script = `import { loadCompiled } from ${JSON.stringify(MODULE)}; console.log(loadCompiled(${JSON.stringify(path)}));`;
  const outputWith = (...flags: string[]): string =>
    execFileSync(process.execPath, [...flags, '--input-type=module', '-e', script], { encoding: 'utf8' });
  assert.equal(outputWith(), 'loaded\ntrue\n');
  assert.equal(outputWith('--stack-size=900'), 'loaded\nfalse\n');
});
