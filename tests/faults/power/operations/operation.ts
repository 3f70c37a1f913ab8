import type { Site } from '../site.ts';

export interface Operation {
  /** Three members, each on its own disk. The cuts hit all disks, at the flushes of the first member or of all. */
  readonly cluster?: 'first' | 'all';
  /** For a single member. Default: 1. */
  readonly disks?: number;
  /** Whether the log of member 0 has a disk of its own. By default the seed decides. */
  readonly hasLogDisk?: boolean;
  /** The log is compacted all the time, so that a start depends on the database. */
  readonly hasShortLog?: boolean;
  readonly needsEtcd?: boolean;
  /** Otherwise no member may report damage or repair itself. */
  readonly isDamaged?: boolean;
  readonly raisesRevision?: boolean;
  /** The changes go to another cluster, which no cut affects, so a recovery must reach the last one. */
  readonly followsSource?: boolean;
  /** Runs before the recording. */
  prepare?(site: Site): Promise<unknown>;
  /** Runs once, and is recorded. */
  act(site: Site): Promise<unknown>;
  /** Does what the manual asks of an operator after a cut, and compares the data. Default: `site.restart()`. */
  recover?(site: Site): Promise<unknown>;
}

export type Operations = Readonly<Record<string, Operation>>;
