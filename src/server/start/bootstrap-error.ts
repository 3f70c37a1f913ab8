/** The member cannot start with these settings or this data; the message is for the operator. */
export class BootstrapError extends Error {
  override readonly name = 'BootstrapError';
}

/** The log is missing, but the database is not. */
export class LostLogError extends BootstrapError {
  constructor(walDir: string) {
    super(`the backend holds data, but there is no write-ahead log in ${walDir}`);
  }
}
