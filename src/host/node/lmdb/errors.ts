/** Turns lmdb's errors into those of the backend port: damage, a full disk, or another failure of the disk. */
import { dirname } from 'node:path';
import { DiskError, type DiskErrorCode } from '../../../base/platform/index.ts';
import { diskSpaceOf } from '../fs/disk-space.ts';
import { CorruptBackendError, checkLmdbFile } from './check.ts';

/** With less free disk space than this, a failed commit is blamed on the full disk. */
const FREE_BYTES_MIN = 1024 * 1024;

/** The errors that lmdb raises only if its file is not what it wrote. */
const DAMAGE_CODES =
  /MDB_(INVALID|CORRUPTED|PAGE_NOTFOUND|VERSION_MISMATCH|PANIC|PROBLEM|BAD_TXN|BAD_DBI|BAD_VALSIZE|INCOMPATIBLE|PAGE_FULL|CURSOR_FULL)/;

/** ENOSPC and EDQUOT, for which each C library has its own text. */
const NO_SPACE = /ENOSPC|EDQUOT|No space|quota exceeded/i;

export function toBackendError(error: unknown, path: string): Error {
  if (error instanceof DiskError) return error;
  const { message, code } = error as Error & { code?: number };
  if (DAMAGE_CODES.test(message)) return new CorruptBackendError(path, 0, message);
  if (isNoSpace(message, path))
    return new DiskError('ENOSPC', 'open', path, `no space left on device (${message})`);
  return new Error(`cannot open database ${path}: ${message}${code === undefined ? '' : ` (${code})`}`, {
    cause: error,
  });
}

/** The library reports that a commit failed, and says why in a promise of its own. */
export async function commitFailure(error: unknown, path: string): Promise<never> {
  const { commitError } = error as { commitError?: Promise<unknown> };
  const reason = await commitError?.catch((cause: unknown) => cause);
  const cause = reason instanceof Error ? reason : (error as Error);
  // An invalid position comes from a damaged list of free pages.
  if (DAMAGE_CODES.test(cause.message) || /^Invalid argument/.test(cause.message))
    throw new CorruptBackendError(path, 0, cause.message);
  // lmdb can fail in many other ways on a damaged page. Nothing is written after a failure, so the file can be checked.
  const damage = damageIn(path);
  if (damage !== undefined) throw damage;
  const code: DiskErrorCode = isNoSpace(cause.message, path) ? 'ENOSPC' : 'EIO';
  let detail = cause.message;
  if (code === 'ENOSPC') detail = `no space left on device (${detail})`;
  // Space may have been freed since then, and lmdb reports a short write only as an I/O error.
  else if (detail === 'Input/output error') detail += ', or no space left on device when it was written';
  const failure = new DiskError(code, 'write', path, detail);
  failure.cause = cause;
  throw failure;
}

/** lmdb calls a short write an input/output error, also when the disk is full. */
function isNoSpace(message: string, path: string): boolean {
  return NO_SPACE.test(message) || (/Input\/output/.test(message) && isDiskFull(path));
}

function isDiskFull(path: string): boolean {
  try {
    return diskSpaceOf(dirname(path)).freeBytes < FREE_BYTES_MIN;
  } catch {
    return false;
  }
}

/** A read of an open file can fail only for lack of memory or readers, or because of what the file contains. */
export function readFailure(error: unknown, path: string): Error {
  const { message } = error as Error;
  return /memory|READERS_FULL/i.test(message) ? (error as Error) : new CorruptBackendError(path, 0, message);
}

function damageIn(path: string): CorruptBackendError | undefined {
  try {
    checkLmdbFile(path);
    return undefined;
  } catch (error) {
    return error instanceof CorruptBackendError ? error : undefined;
  }
}

/** Turns an error of a system call on one of lmdb's files into the port's, and returns any other as it is. */
export function toDiskError(error: unknown, path: string): unknown {
  const { code, syscall, message } = error as NodeJS.ErrnoException;
  if (syscall === undefined) return error;
  return new DiskError(code === 'ENOSPC' || code === 'EDQUOT' ? 'ENOSPC' : 'EIO', 'write', path, message);
}
