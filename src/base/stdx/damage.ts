/** Stored data has changed or is missing. The message names the file and the place. */
export class DamageError extends Error {
  override readonly name: string = 'DamageError';
  readonly part: 'log' | 'database';
  /**
   * True once the member has been told and has stopped serving. The error then only ends the work that met the damage,
   * and whoever scheduled that work may drop it.
   */
  isReported = false;

  constructor(part: 'log' | 'database', message: string) {
    super(message);
    this.part = part;
  }
}

/** Runs `work`, which reported damage may end early. */
export function untilDamage(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof DamageError && error.isReported)) throw error;
  }
}
