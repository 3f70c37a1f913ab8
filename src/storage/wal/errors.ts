/**
 * Durable bytes have changed or are missing. The member must not start, because it may have lost a vote or an
 * acknowledged entry.
 */
export class CorruptWalError extends Error {
  override readonly name = 'CorruptWalError';
  readonly file: string;
  /** Byte offset in `file` where the first damaged or missing frame begins. */
  readonly offset: number;
  readonly reason: string;

  constructor(file: string, offset: number, reason: string) {
    super(`write-ahead log is damaged: ${file}, offset ${offset}: ${reason}`);
    this.file = file;
    this.offset = offset;
    this.reason = reason;
  }
}

/** An earlier write or sync failed. The content of the disk is unknown, so nothing more is written or acknowledged. */
export class WalBrokenError extends Error {
  override readonly name = 'WalBrokenError';

  constructor(cause: Error) {
    super(`write-ahead log has failed: ${cause.message}`, { cause });
  }
}
