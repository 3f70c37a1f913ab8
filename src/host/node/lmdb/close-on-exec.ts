/** lmdb lets child processes inherit its descriptor of the database. They could read and change all data, and would keep a replaced file's space. */
import { fstatSync } from 'node:fs';
import { mappingCalls } from './mapping-calls.ts';

/** Another thread may have freed a lower number after lmdb got its own. */
const LATER_NUMBERS = 64;

/** lmdb does not tell its descriptor, so `fd` is another one of the same file, opened just after it. */
export function closeLmdbFileOnExec(fd: number): void {
  const calls = mappingCalls();
  if (calls === undefined) return;
  const { dev, ino } = fstatSync(fd, { bigint: true });
  // The standard streams are meant to be inherited.
  for (let other = 3; other < fd + LATER_NUMBERS; other++) {
    if (!calls.isInherited(other)) continue;
    const stats = fstatSync(other, { bigint: true });
    if (stats.dev === dev && stats.ino === ino) calls.closeOnExec(other);
  }
}
