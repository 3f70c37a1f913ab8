/** A damage in a member's data, and its place. */
export interface Damage {
  readonly part: 'log' | 'database' | 'index';
  readonly file: string;
  /** In the file; undefined if it concerns the whole of it. */
  readonly offset: number | undefined;
  /** The entry, or table and key; empty if the place is in none. */
  readonly record: string;
  readonly problem: string;
}

/** More of them say nothing new. */
export const DAMAGES_MAX = 20;
