/** The snapshot cannot be used. `message` is for the operator. */
export class SnapshotError extends Error {
  override readonly name = 'SnapshotError';
}
