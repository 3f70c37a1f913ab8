/** One piece of damage in a member's data, and its location. */
export interface Damage {
  readonly part: 'log' | 'database' | 'index';
  readonly file: string;
  /** The offset in the file; undefined if the whole file is affected. */
  readonly offset: number | undefined;
  /** The entry, or the table and key; empty if the damage is outside any record. */
  readonly record: string;
  readonly problem: string;
}

/** Reporting more would add nothing. */
export const DAMAGES_MAX = 20;
