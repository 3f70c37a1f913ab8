/**
 * Limits the work that the store does before other requests get their turn. A deletion stops when the budget is spent, and its
 * transaction is suspended until the next slice. Until the first slice begins, there is no limit.
 */
export class SliceBudget {
  /** The number of keys in a slice. */
  readonly keys: number;
  /** Keys that the current slice may still change or visit; negative if it went slightly over. */
  left = Number.POSITIVE_INFINITY;

  constructor(keys: number) {
    this.keys = keys;
  }

  begin(keys: number = this.keys): void {
    this.left = keys;
  }

  get isOver(): boolean {
    return this.left <= 0;
  }

  /** Charges other work to the slice, measured in keys that could have been changed instead. */
  spend(keys: number): void {
    this.left -= Math.ceil(keys);
  }
}
