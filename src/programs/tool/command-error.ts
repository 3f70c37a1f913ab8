/**
 * Makes a command print `Error: message` and exit with etcd's code: 1 for a failure, 128 for bad arguments.
 */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exitCode: number;

  constructor(message: string, exitCode = 1, cause?: unknown) {
    super(message, { cause });
    this.exitCode = exitCode;
  }
}
