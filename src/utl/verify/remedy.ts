/** The remedy for damage depends on what is still intact. */
import type { Damage } from './damage.js';

export interface Situation {
  /** Undefined if no readable data gives the count. */
  readonly memberCount: number | undefined;
  readonly isDatabaseSound: boolean;
  /** The log can be read and goes back to the beginning. */
  readonly isLogComplete: boolean;
  readonly dataDir: string;
  readonly backendPath: string;
}

const REPLACE =
  'replace this member: remove it, add it again, and start it with an empty data directory; the other members have its data';

export function remedyFor({ part }: Damage, situation: Situation): string {
  const { memberCount, isDatabaseSound, isLogComplete, dataDir, backendPath } = situation;
  if (part !== 'log' && isLogComplete) {
    return `move ${backendPath} away: the next start rebuilds it from the log`;
  }
  const restore =
    part === 'log' && isDatabaseSound
      ? `export the database (quoinutl export FILE --database-only --data-dir ${dataDir}), and restore that file or a newer snapshot`
      : 'restore the newest snapshot';
  if (memberCount === undefined) return `in a cluster, ${REPLACE}; for a single member, ${restore}`;
  return memberCount > 1 ? REPLACE : restore;
}
