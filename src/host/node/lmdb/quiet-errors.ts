/**
 * lmdb prints a failed commit with its stack before it rejects, and has no option against that. The rejection becomes a
 * message (`errors.ts`), so the programs drop the print. An embedded server leaves its host's console alone.
 */
export function quietLmdbErrors(): void {
  const print = console.error;
  console.error = (...args: unknown[]): void => {
    const [error] = args;
    const isOfLmdb =
      error instanceof Error &&
      'code' in error &&
      typeof error.code === 'number' &&
      error.stack?.includes('lmdb');
    if (!isOfLmdb) print(...args);
  };
}
