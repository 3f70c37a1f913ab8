/** Turns lmdb's errors into those of the backend port: damage, a full disk, or another failure of the disk. */
import { constants } from 'node:os';
import { dirname } from 'node:path';
import { DiskError, type DiskErrorCode } from '../../../base/platform/index.ts';
import { diskSpaceOf } from '../fs/disk-space.ts';
import { CorruptBackendError, checkLmdbFile } from './check.ts';

/** With less free disk space than this, a failed commit is blamed on the full disk. */
const FREE_BYTES_MIN = 1024 * 1024;

const { EDQUOT, EINVAL, EIO, ENOMEM, ENOSPC } = constants.errno;

/** The codes of `lmdb.h` that lmdb raises only if its file is not what it wrote. */
const DAMAGE_CODES: readonly unknown[] = Object.values({
  PAGE_NOTFOUND: -30797,
  CORRUPTED: -30796,
  PANIC: -30795,
  VERSION_MISMATCH: -30794,
  INVALID: -30793,
  CURSOR_FULL: -30787,
  PAGE_FULL: -30786,
  INCOMPATIBLE: -30784,
  BAD_TXN: -30782,
  BAD_VALSIZE: -30781,
  BAD_DBI: -30780,
  PROBLEM: -30779,
});
const READERS_FULL = -30790;

/** lmdb's code is one of its own or the system's error number. Node.js's code is a name. */
type CodedError = Error & { readonly code?: number | string };

const NO_SPACE_CODES: readonly unknown[] = [ENOSPC, EDQUOT, 'ENOSPC', 'EDQUOT'];
const NO_MEMORY_CODES: readonly unknown[] = [ENOMEM, READERS_FULL, 'ENOMEM', 'ERR_MEMORY_ALLOCATION_FAILED'];

export function toBackendError(error: unknown, path: string): Error {
  if (error instanceof DiskError) return error;
  const { message, code } = error as CodedError;
  if (DAMAGE_CODES.includes(code)) return new CorruptBackendError(path, 0, message);
  if (isNoSpace(code, path))
    return new DiskError('ENOSPC', 'open', path, `no space left on device (${message})`);
  return new Error(`cannot open database ${path}: ${message}${code === undefined ? '' : ` (${code})`}`, {
    cause: error,
  });
}

/** The library reports that a commit failed, and says why in a promise of its own. */
export async function commitFailure(error: unknown, path: string): Promise<never> {
  const { commitError } = error as { commitError?: Promise<unknown> };
  const reason = await commitError?.catch((cause: unknown) => cause);
  const cause: CodedError = reason instanceof Error ? reason : (error as Error);
  // An invalid position comes from a damaged list of free pages.
  if (DAMAGE_CODES.includes(cause.code) || cause.code === EINVAL)
    throw new CorruptBackendError(path, 0, cause.message);
  // lmdb can fail in many other ways on a damaged page. Nothing is written after a failure, so the file can be checked.
  const damage = damageIn(path);
  if (damage !== undefined) throw damage;
  const code: DiskErrorCode = isNoSpace(cause.code, path) ? 'ENOSPC' : 'EIO';
  let detail = cause.message;
  if (code === 'ENOSPC') detail = `no space left on device (${detail})`;
  // Space may have been freed since then. A short write has the code of an I/O error, and differs only by its bare text.
  else if (detail === 'Input/output error') detail += ', or no space left on device when it was written';
  const failure = new DiskError(code, 'write', path, detail);
  failure.cause = cause;
  throw failure;
}

/** lmdb calls a short write an input/output error, also when the disk is full. */
function isNoSpace(code: CodedError['code'], path: string): boolean {
  return NO_SPACE_CODES.includes(code) || (code === EIO && isDiskFull(path));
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
  const { message, code } = error as CodedError;
  return NO_MEMORY_CODES.includes(code) ? (error as Error) : new CorruptBackendError(path, 0, message);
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
  return new DiskError(NO_SPACE_CODES.includes(code) ? 'ENOSPC' : 'EIO', 'write', path, message);
}
