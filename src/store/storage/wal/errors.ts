import { DamageError } from '../../../base/stdx/index.ts';
import type { Replay } from './replay.ts';

/**
 * Durable bytes have changed or are missing. The member must not take part in Raft with this log, because it may have
 * lost a vote or an acknowledged entry.
 */
export class CorruptWalError extends DamageError {
  override readonly name = 'CorruptWalError';
  readonly file: string;
  /** Byte offset in `file` where the first damaged or missing frame begins. */
  readonly offset: number;
  readonly reason: string;
  /** What recovery had read before it met the damage. */
  intactPart: Replay | undefined;

  constructor(file: string, offset: number, reason: string) {
    super('log', `write-ahead log is damaged: ${file}, offset ${offset}: ${reason}`);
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
