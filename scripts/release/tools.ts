/** Files and programs, as all parts of a release use them. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

export const REPOSITORY = join(import.meta.dirname, '../..');

/** A problem that the user can fix. It is printed without a stack. */
export class ReleaseError extends Error {}

/** Undefined if git fails, as it does outside a clone. */
export function git(...words: string[]): string | undefined {
  const { status, stdout } = spawnSync('git', words, { cwd: REPOSITORY, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** The time of every file is that of the commit, so that the same input gives the same bytes. */
const FILE_TIME = process.env['SOURCE_DATE_EPOCH'] || git('log', '-1', '--format=%ct') || '946684800';

export const BUILD_DATE = new Date(1000 * Number(FILE_TIME));

/** Returns the program's output. */
export function run(program: string, words: readonly string[], cwd?: string): string {
  const env = { ...process.env, LC_ALL: 'C', SOURCE_DATE_EPOCH: FILE_TIME };
  const { error, status, stdout, stderr } = spawnSync(program, words, { cwd, env, encoding: 'utf8' });
  if (error !== undefined) throw new ReleaseError(`cannot run ${program}: ${error.message}`);
  if (status !== 0) throw new ReleaseError(`${program} ${words.join(' ')} failed:\n${stderr.trim()}`);
  return stdout;
}

export function writeFile(path: string, content: string | Uint8Array, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  chmodSync(path, mode);
}

/** Follows links. */
export function copyFile(source: string, path: string, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  copyFileSync(source, path);
  chmodSync(path, mode);
}

export function filesBelow(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  return names.filter((name) => statSync(join(folder, name)).isFile());
}

export function copyFolder(source: string, target: string, isWanted = (_name: string) => true): void {
  for (const name of filesBelow(source).filter(isWanted)) copyFile(join(source, name), join(target, name));
}

export function link(path: string, target: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}

export function sha256(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

export const sha256OfFile = (path: string): string => sha256(readFileSync(path));

/** Writes `names` below `folder` to a tar file, in which they belong to the user `owner` and to group 0. */
export function tar(
  path: string,
  folder: string,
  names: readonly string[],
  owner = 0,
  more: readonly string[] = [],
): void {
  const fixed = [`--owner=${owner}`, '--group=0', '--numeric-owner', `--mtime=@${FILE_TIME}`];
  run('tar', ['-cf', path, '-C', folder, '--sort=name', '--format=gnu', ...fixed, ...more, ...names]);
}
