/**
 * An invalid configuration. `exitCode` is etcd's: 2 for a syntax error and 1 for a semantic one. With `isPlain`, etcd
 * prints the message directly rather than as a log line.
 */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly exitCode: number;
  readonly isPlain: boolean;

  constructor(message: string, exitCode: number, isPlain = exitCode === 2) {
    super(message);
    this.exitCode = exitCode;
    this.isPlain = isPlain;
  }
}
