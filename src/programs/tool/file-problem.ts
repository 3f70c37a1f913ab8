/** Returns Go's error text for a file that could not be opened. */
export function fileProblem(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  const known: Readonly<Record<string, string>> = {
    ENOENT: 'no such file or directory',
    EACCES: 'permission denied',
    EISDIR: 'is a directory',
    ENOTDIR: 'not a directory',
    EEXIST: 'file exists',
    ENOSPC: 'no space left on device',
  };
  return known[code ?? ''] ?? message;
}

/** True if a system call or the disk has failed, as opposed to a bug or bad input. */
export function isDiskFailure(error: unknown): error is Error {
  return (
    error instanceof Error && (error.name === 'DiskError' || 'syscall' in error || isDiskFailure(error.cause))
  );
}
