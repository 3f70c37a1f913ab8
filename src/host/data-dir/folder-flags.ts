import { join } from 'node:path';

/** The flags that name a member's directories, for a command that an operator will paste into a shell. */
export function folderFlagsOf({ path, walDir }: { readonly path: string; readonly walDir: string }): string {
  const isUsual = join(walDir) === join(path, 'member', 'wal');
  return `--data-dir ${quoted(path)}${isUsual ? '' : ` --wal-dir ${quoted(walDir)}`}`;
}

export function quoted(path: string): string {
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}
