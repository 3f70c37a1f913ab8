/** An expected failure of a backup or a restore. `message` is for the operator and contains no secret. */
export class BackupError extends Error {
  override readonly name: string = 'BackupError';
}

/** An object of the archive is missing, or is not what was written. */
export class ArchiveDamageError extends BackupError {
  override readonly name = 'ArchiveDamageError';
  /** The object's name in the archive. */
  readonly object: string;

  constructor(object: string, problem: string) {
    super(`${object} ${problem}`);
    this.object = object;
  }
}

/** The target responded, and will not store or delete the object. A retry does not help. */
export class RefusedError extends BackupError {
  override readonly name = 'RefusedError';
  /** True if the disk or the quota is full. */
  readonly isFull: boolean;

  constructor(message: string, isFull: boolean) {
    super(message);
    this.isFull = isFull;
  }
}
