/** The folder that every kind of release contains: Quoin, its native modules, and Node.js in `node`. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { writeCodeCaches } from '../code-caches.ts';
import {
  BUNDLES,
  bundledPackages,
  type Component,
  distinct,
  installedPackages,
  LICENCE_FILE,
  nodeComponent,
  packagesOf,
} from './components.ts';
import { ARCHITECTURES, isNative, type Runtime } from './runtime.ts';
import { SBOM_NAME, sbomOf } from './sbom.ts';
import { copyFile, copyFolder, filesBelow, REPOSITORY, ReleaseError, run, writeFile } from './tools.ts';

/** Where the image and the Debian package have it. */
export const INSTALLED_AT = '/usr/lib/quoin';

export const TOOLS = ['quoinctl', 'quoinutl', 'quoin-bench'];
export const PROGRAMS = ['quoin', ...TOOLS];

interface Copy {
  readonly folder: string;
  readonly runtime: Runtime;
}

export interface Payload extends Copy {
  readonly components: readonly Component[];
}

/** Installs the locked dependencies for the architecture, without sources and without the binaries of other systems. */
function addDependencies({ folder, runtime }: Copy, scratch: string): void {
  const cpu = ARCHITECTURES[runtime.architecture].node;
  for (const name of ['package.json', 'package-lock.json'])
    copyFile(join(REPOSITORY, name), join(scratch, name));
  const platform = [`--cpu=${cpu}`, '--os=linux', '--libc=glibc'];
  run(
    'npm',
    ['ci', '--omit=dev', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund', ...platform],
    scratch,
  );
  // Each package has a binary for Node-API, which works with every release of Node.js.
  const isOwnBinary = (name: string): boolean => name.includes(`linux-${cpu}`) && !/musl|\babi\d/.test(name);
  copyFolder(join(scratch, 'node_modules'), join(folder, 'node_modules'), (name) => {
    if (name.startsWith('.')) return false;
    return name.endsWith('.node')
      ? isOwnBinary(name)
      : /\.([cm]?js|json)$/.test(name) || LICENCE_FILE.test(basename(name));
  });
}

/** V8 accepts only a code cache of its own. Without one the programs start a little later. */
async function compileForRuntime({ folder, runtime }: Copy): Promise<void> {
  const built = join(folder, 'dist/package');
  for (const name of filesBelow(built).filter((each) => each.endsWith('.v8'))) rmSync(join(built, name));
  if (isNative(runtime.architecture)) await writeCodeCaches(folder, runtime.path);
}

/** Symbols and debugging information are a tenth of the size. Another architecture is stripped only if its binutils are installed. */
function stripBinaries({ folder, runtime: { architecture } }: Copy): void {
  const strip = isNative(architecture) ? 'strip' : `/usr/bin/${ARCHITECTURES[architecture].triplet}-strip`;
  if (!isNative(architecture) && !existsSync(strip)) return;
  const binaries = filesBelow(folder).filter((name) => /^node\/(bin|lib)\/|\.node$/.test(name));
  run(strip, ['--strip-unneeded', ...binaries], folder);
}

/** Returns the components. The texts of the bundled packages are beside their bundles already. */
function addLicences({ folder, runtime }: Copy, project: string): Component[] {
  const node = nodeComponent(runtime);
  const copied = [node, ...packagesOf(runtime, runtime.ownLibraries.values()), ...installedPackages(project)];
  copyFile(node.licenceFiles[0]!, join(folder, 'node/LICENSE'));
  for (const { name, version, licenceFiles } of copied) {
    for (const path of licenceFiles)
      copyFile(path, join(folder, 'licenses', `${name}-${version}`, basename(path)));
  }
  return distinct([...copied, ...bundledPackages(folder)]);
}

export async function buildPayload(runtime: Runtime, scratch: string): Promise<Payload> {
  const folder = join(scratch, 'payload');
  const copy = { folder, runtime };
  for (const part of [...BUNDLES, 'bin']) {
    if (!existsSync(join(REPOSITORY, part)))
      throw new ReleaseError(`${part} is missing: run "npm run build"`);
    copyFolder(join(REPOSITORY, part), join(folder, part), (name) => !/\.d\.c?ts$/.test(name));
  }
  for (const name of ['package.json', 'LICENSE']) copyFile(join(REPOSITORY, name), join(folder, name));
  copyFile(runtime.path, join(folder, 'node/bin/node'), 0o755);
  for (const [name, path] of runtime.ownLibraries) copyFile(path, join(folder, 'node/lib', name));
  const project = join(scratch, 'dependencies');
  addDependencies(copy, project);
  const components = addLicences(copy, project);
  writeFile(join(folder, SBOM_NAME), sbomOf(components));
  stripBinaries(copy);
  await compileForRuntime(copy);
  return { ...copy, components };
}

function replaceFirstLine(path: string, text: string): void {
  writeFile(
    path,
    readFileSync(path, 'utf8').replace(/.*/, () => text),
    0o755,
  );
}

/** Makes the programs in a copy of the payload start the Node.js beside them, wherever the copy is and through any link. */
export function useShellLaunchers(folder: string): void {
  const nodeFolder = '$(dirname "$(readlink -f "$0")")/../node/bin';
  // The shell runs the second line, and for Node.js it is a string and a comment.
  for (const name of TOOLS) {
    replaceFirstLine(join(folder, 'bin', name), `#!/bin/sh\n':' //; exec "${nodeFolder}/node" "$0" "$@"`);
  }
  replaceFirstLine(join(folder, 'bin/quoin'), `#!/bin/sh\n':' //; PATH="${nodeFolder}:$PATH"`);
}

/** The same for a copy at {@link INSTALLED_AT} on a system without a shell. */
export function useDirectLaunchers(folder: string): void {
  // The signal would open the debugger. The server passes this option on when it executes itself again.
  const firstLine = `#!${INSTALLED_AT}/node/bin/node --disable-sigusr1`;
  for (const name of TOOLS) replaceFirstLine(join(folder, 'bin', name), firstLine);
  writeFile(join(folder, 'bin/quoin'), `${firstLine}\nrequire('./quoin.cjs');\n`, 0o755);
}
