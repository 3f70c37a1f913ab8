/**
 * A CommonJS file that was compiled beforehand, into `FILE.v8`: compiling a large file takes longer than the
 * rest of a short command. The cache has only the functions that a typical run calls, because V8 loads all of it.
 *
 * V8 checks little of what it is given, and crashes on code that is damaged or comes from another build of
 * Node.js with the same V8 version. So the file begins with a checksum of the build, the source and the code,
 * and is ignored unless that matches.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { basename, dirname } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

type Wrapper = (
  exports: unknown,
  require: NodeJS.Require,
  module: Module,
  filename: string,
  dirname: string,
) => void;

const compiledOf = (path: string): string => `${path}.v8`;

const STAMP_BYTES = 8;

/** The files that this process has loaded. */
const loaded = new Map<string, Script>();

function stampOf(source: Buffer, code: Buffer): Buffer {
  const { arch, platform, versions, config } = process;
  const stamp = Buffer.alloc(STAMP_BYTES);
  stamp.writeUInt32LE(crc32(JSON.stringify([arch, platform, versions, config])), 0);
  stamp.writeUInt32LE(crc32(code, crc32(source)), 4);
  return stamp;
}

function compiledCodeOf(path: string, source: Buffer): Buffer | undefined {
  let content: Buffer;
  try {
    content = readFileSync(compiledOf(path));
  } catch {
    // Tools that shrink container images drop files of unknown types.
    return undefined;
  }
  const code = content.subarray(STAMP_BYTES);
  return stampOf(source, code).equals(content.subarray(0, STAMP_BYTES)) ? code : undefined;
}

/** Saves the functions that this process has compiled of each file that it has loaded. No flag of V8 may have changed. */
export function saveCompiled(): void {
  for (const [path, script] of loaded) {
    const code = script.createCachedData();
    writeFileSync(compiledOf(path), Buffer.concat([stampOf(readFileSync(path), code), code]));
  }
}

/** Loads the file as `require` does, and for later calls of it. False if V8 had to compile it. */
export function loadCompiled(path: string): boolean {
  const source = readFileSync(path);
  // The cache keeps this name for stack traces and profiles, so it must not be the path of the build.
  const filename = `${basename(dirname(path))}/${basename(path)}`;
  const script = new Script(Module.wrap(source.toString()), {
    filename,
    cachedData: compiledCodeOf(path, source),
  });
  loaded.set(path, script);
  const require = createRequire(path);
  const module = new Module(path);
  module.filename = path;
  require.cache[path] = module;
  const run = script.runInThisContext() as Wrapper;
  run(module.exports, require, module, path, dirname(path));
  module.loaded = true;
  return script.cachedDataRejected === false;
}
