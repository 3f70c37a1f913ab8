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

/** An error in one setting. The reader of the configuration adds its line, and the advice in the user's notation. */
export class SettingError extends ConfigError {
  readonly flag: string;
  readonly advice: (write: (flag: string, value: string) => string) => string;

  constructor(
    message: string,
    flag: string,
    advice: SettingError['advice'] = () => '',
    exitCode = 1,
    isPlain?: boolean,
  ) {
    super(message, exitCode, isPlain);
    this.flag = flag;
    this.advice = advice;
  }
}
