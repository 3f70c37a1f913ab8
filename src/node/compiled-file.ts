/**
 * A CommonJS file that was compiled beforehand, into `FILE.v8`: to compile a large one takes a short command longer than all
 * the rest of its run. V8 takes over code of its own version and flags only, and else compiles the file as ever.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { dirname } from 'node:path';
import { Script } from 'node:vm';

type Wrapper = (
  exports: unknown,
  require: NodeJS.Require,
  module: Module,
  filename: string,
  dirname: string,
) => void;

const compiledOf = (path: string): string => `${path}.v8`;

function scriptOf(path: string, cachedData?: Buffer): Script {
  return new Script(Module.wrap(readFileSync(path, 'utf8')), { filename: path, cachedData });
}

/** Compiles every function of the file, for {@link loadCompiled}. */
export async function compileFile(path: string): Promise<void> {
  const { setFlagsFromString } = await import('node:v8');
  setFlagsFromString('--no-lazy');
  const script = scriptOf(path);
  // V8 compares flags: those that hold now are written down.
  setFlagsFromString('--lazy');
  writeFileSync(compiledOf(path), script.createCachedData());
}

/** Loads the file as `require` does, and for later calls of it. False if V8 had to compile it. */
export function loadCompiled(path: string): boolean {
  // Tools that make images smaller leave out files of unknown kinds.
  const compiled = existsSync(compiledOf(path)) ? readFileSync(compiledOf(path)) : undefined;
  const script = scriptOf(path, compiled);
  const require = createRequire(path);
  const module = new Module(path);
  module.filename = path;
  require.cache[path] = module;
  const run = script.runInThisContext() as Wrapper;
  run(module.exports, require, module, path, dirname(path));
  module.loaded = true;
  return script.cachedDataRejected === false;
}
