/** The remedy for a damage: it depends on what else there is. */
import type { Damage } from './damage.js';

export interface Situation {
  /** Undefined: nothing that can be read says it. */
  readonly memberCount: number | undefined;
  readonly isDatabaseSound: boolean;
  /** The log can be read and goes back to the beginning. */
  readonly isLogComplete: boolean;
  readonly dataDir: string;
  readonly backendPath: string;
}

const REPLACE =
  'replace this member: remove it, add it anew, and start it with an empty folder; the others have its data';

export function remedyFor({ part }: Damage, situation: Situation): string {
  const { memberCount, isDatabaseSound, isLogComplete, dataDir, backendPath } = situation;
  if (part !== 'log' && isLogComplete) {
    return `move ${backendPath} away: the next start makes it again from the log`;
  }
  const restore =
    part === 'log' && isDatabaseSound
      ? `write what the database holds to a file (quoinutl export FILE --database-only --data-dir ${dataDir}), and restore that or a newer snapshot`
      : 'restore the newest snapshot';
  if (memberCount === undefined) return `in a cluster, ${REPLACE}; a member alone: ${restore}`;
  return memberCount > 1 ? REPLACE : restore;
}
