/** Installs consumers from the package registries, into a folder that outlasts the run. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CommandOptions, findInPath, REPOSITORY_ROOT, runCommand } from '../../support/harness/index.ts';

const CACHE = join(tmpdir(), 'quoin-consumers');
const INSTALL_MS_MAX = 30 * 60_000;

/** Runs a step of an installation, and returns its standard output. */
export async function tool(
  name: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<string> {
  if (!name.includes('/') && findInPath(name) === undefined) throw new Error(`${name} is not in the PATH`);
  const { code, stdout, stderr } = await runCommand(name, args, { timeoutMs: INSTALL_MS_MAX, ...options });
  if (code !== 0) throw new Error(`${name} ${args.join(' ')} failed:\n${(stdout + stderr).slice(-4000)}`);
  return stdout.trim();
}

/** Returns a folder that `install` has filled. It is used again for the same `pin`, and never if there is none. */
export async function cached(
  name: string,
  pin: string | undefined,
  install: (folder: string) => Promise<unknown>,
): Promise<string> {
  const suffix = pin === undefined ? 'latest' : createHash('sha256').update(pin).digest('hex').slice(0, 12);
  const folder = join(CACHE, `${name}-${suffix}`);
  const mark = `${folder}.installed`;
  if (pin !== undefined && existsSync(mark)) return folder;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  await install(folder);
  writeFileSync(mark, '');
  return folder;
}

/** Builds a copy of `tests/etcd/consumers/PATH`, so that neither a build nor `--latest` changes the repository. */
export function built(
  path: string,
  isLatest: boolean,
  build: (folder: string) => Promise<unknown>,
): Promise<string> {
  const source = join(REPOSITORY_ROOT, 'tests/etcd/consumers', path);
  const files = readdirSync(source, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  const pin = files.map((file) => readFileSync(join(file.parentPath, file.name), 'utf8')).join();
  return cached(path.replaceAll('/', '-'), isLatest ? undefined : pin, (folder) => {
    cpSync(source, folder, { recursive: true });
    return build(folder);
  });
}

/** Installs a package of conda-forge, and returns the folder of its programs. */
export async function fromConda(name: string, version: string | undefined): Promise<string> {
  const wanted = version === undefined ? name : `${name}=${version}`;
  const folder = await cached(name, version, (each) =>
    tool('micromamba', ['create', '-q', '-y', '-p', join(each, 'env'), '-c', 'conda-forge', wanted]),
  );
  return join(folder, 'env/bin');
}
