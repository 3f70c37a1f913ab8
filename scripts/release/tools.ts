/** Files and programs, as all parts of a release use them. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const REPOSITORY = join(dirname(fileURLToPath(import.meta.url)), '../../..');

/** A problem that the user can fix. It is printed without a stack. */
export class ReleaseError extends Error {}

/** The time of every file, so that the same input gives the same bytes. */
export const FILE_TIME = process.env['SOURCE_DATE_EPOCH'] || '946684800';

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
