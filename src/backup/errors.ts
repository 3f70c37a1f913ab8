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
