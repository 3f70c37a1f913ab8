/** Why a restore would fail. The metrics show it without authentication, so `detail` names no address, path or object. */
export interface RestoreFault {
  /** Only `unavailable` may pass by itself. `foreign`: the archive is another cluster's. */
  readonly cause: 'denied' | 'listing' | 'unavailable' | 'damaged' | 'cold' | 'key' | 'foreign';
  /** For example `HTTP 403 AccessDenied`. It may be empty. */
  readonly detail: string;
}

/** An expected failure of a backup or a restore. `message` is for the operator and contains no secret. */
export class BackupError extends Error {
  override readonly name: string = 'BackupError';
  /** Set if a restore would meet the same failure. */
  readonly fault: RestoreFault | undefined;
  /** How long the store has repeated the failing request. */
  readonly lastedMs: number;

  constructor(message: string, fault?: RestoreFault, lastedMs = 0) {
    super(message);
    this.fault = fault;
    this.lastedMs = lastedMs;
  }
}

/** An object of the archive is missing, or is not what was written. */
export class ArchiveDamageError extends BackupError {
  override readonly name: string = 'ArchiveDamageError';
  /** The object's name in the archive. */
  readonly object: string;

  constructor(object: string, problem: string) {
    super(`${object} ${problem}`);
    this.object = object;
  }
}

/** An object exists, but cannot be read until someone asks the bucket for a copy. Readers get around it as around damage. */
export class ColdObjectError extends ArchiveDamageError {
  override readonly name = 'ColdObjectError';

  constructor(object: string) {
    super(object, 'is in cold storage (InvalidObjectState), and must first be restored in the bucket');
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
