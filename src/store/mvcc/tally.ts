/** An order-independent digest of a set of records, which follows additions and removals. */
export class Tally {
  count = 0;
  sum = 0;

  add(hash: number): void {
    this.count++;
    this.sum = (this.sum + hash) >>> 0;
  }

  remove(hash: number): void {
    this.count--;
    this.sum = (this.sum - hash) >>> 0;
  }
}

/** What a record of the `key` table adds to a tally. Such a record never changes, so its revision stands for it. */
export function revisionHash(main: number, sub: number): number {
  let hash = Math.imul(main | 0, 0x9e3779b1) ^ Math.imul(sub + 1, 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  hash = Math.imul(hash ^ (hash >>> 15), 0x846ca68b);
  return (hash ^ (hash >>> 16)) >>> 0;
}
