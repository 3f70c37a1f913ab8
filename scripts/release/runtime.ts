/** A build of Node.js, and the shared libraries that a program needs. It may be for another architecture. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ReleaseError, run } from './tools.ts';

/** By the name that OCI and Debian use. */
export const ARCHITECTURES = {
  amd64: { node: 'x64', machine: 'X86-64', triplet: 'x86_64-linux-gnu' },
  arm64: { node: 'arm64', machine: 'AArch64', triplet: 'aarch64-linux-gnu' },
} as const;

export type Architecture = keyof typeof ARCHITECTURES;

const NODE_MAJOR_MIN = 26;

/** Paths by the name under which a library is loaded. */
export type Libraries = ReadonlyMap<string, string>;

export interface Runtime {
  readonly path: string;
  /** The folder above `bin`. */
  readonly prefix: string;
  readonly architecture: Architecture;
  readonly version: string;
  /** The libraries that it finds relative to itself, as conda-forge's build does. */
  readonly ownLibraries: Libraries;
  /** The scripts that it reads from the system, as Debian's build does. Their sources are listed by their paths. */
  readonly systemScripts: ReadonlyMap<string, string>;
}

interface Elf {
  readonly architecture: Architecture | undefined;
  readonly needed: readonly string[];
  readonly searchesBesideItself: boolean;
}

function readElf(path: string): Elf {
  const text = run('readelf', ['--wide', '--file-header', '--program-headers', '--dynamic', path]);
  const loader = /program interpreter: (.*)\]/.exec(text)?.[1];
  const needed = [...text.matchAll(/\(NEEDED\).*\[(.*)\]/g)].map(([, name]) => name!);
  const machine = /Machine:(.*)/.exec(text)?.[1] ?? '';
  const names = Object.keys(ARCHITECTURES) as Architecture[];
  return {
    architecture: names.find((name) => machine.includes(ARCHITECTURES[name].machine)),
    needed: loader === undefined ? needed : [...needed, basename(loader)],
    searchesBesideItself: /\(R(UN)?PATH\).*\$ORIGIN/.test(text),
  };
}

export function isNative(architecture: Architecture): boolean {
  return ARCHITECTURES[architecture].node === process.arch;
}

/** Where the libraries of an architecture are: beside a program below `prefix`, on this system, or in Debian's cross packages. */
export function foldersOfLibraries(architecture: Architecture, prefix: string): string[] {
  const { triplet } = ARCHITECTURES[architecture];
  const native = isNative(architecture) ? ['/usr/lib64', '/usr/lib'] : [];
  return [
    join(prefix, 'lib', triplet),
    `/usr/lib/${triplet}`,
    `/lib/${triplet}`,
    `/usr/${triplet}/lib`,
    ...native,
  ];
}

/** Finds what the programs load, directly or not. */
export function librariesOf(
  programs: readonly string[],
  folders: readonly string[],
): { found: Libraries; missing: string[] } {
  const found = new Map<string, string>();
  const missing = new Set<string>();
  const pending = [...programs];
  for (const file of pending) {
    for (const name of readElf(file).needed.filter((each) => !found.has(each))) {
      const path = folders.map((folder) => join(folder, name)).find(existsSync);
      if (path === undefined) missing.add(name);
      else {
        found.set(name, path);
        pending.push(path);
      }
    }
  }
  return { found, missing: [...missing] };
}

/** `given` is the program, or a folder with `bin/node`. */
export function inspectRuntime(given: string): Runtime {
  const program = [join(given, 'bin/node'), given].find(existsSync);
  if (program === undefined) throw new ReleaseError(`--node: ${given} does not exist`);
  const path = realpathSync(program);
  const prefix = dirname(dirname(path));
  const { architecture, searchesBesideItself } = readElf(path);
  if (architecture === undefined) throw new ReleaseError(`${path} is not a program for amd64 or arm64`);
  const beside = join(prefix, 'lib');
  // A folder with the loader belongs to a whole system.
  const isOwn = existsSync(beside) && !readdirSync(beside).some((name) => name.startsWith('ld-linux'));
  const own = searchesBesideItself && isOwn ? [beside] : [];
  const { found } = librariesOf([path], [...own, ...foldersOfLibraries(architecture, prefix)]);
  const core = [...found].find(([name]) => name.startsWith('libnode.'))?.[1] ?? path;
  // A program for another architecture cannot be asked. This is how its inspector names it.
  const text = readFileSync(core, 'latin1');
  const version = /node\.js\/v(\d+\.\d+\.\d+)/.exec(text)?.[1];
  if (version === undefined) throw new ReleaseError(`${path} is not Node.js`);
  if (Number.parseInt(version, 10) < NODE_MAJOR_MIN) {
    throw new ReleaseError(`${path} is Node.js ${version}, but a release needs ${NODE_MAJOR_MIN} or newer`);
  }
  const scripts = [...text.matchAll(/\/usr(\/share\/nodejs\/[\w./-]+\.c?js)/g)];
  return {
    ...{ path, prefix, architecture, version },
    ownLibraries: new Map([...found].filter(([, file]) => own.includes(dirname(file)))),
    systemScripts: new Map(
      scripts
        .map(([whole, rest]) => [whole, join(prefix, rest!)] as const)
        .filter(([, file]) => existsSync(file)),
    ),
  };
}
