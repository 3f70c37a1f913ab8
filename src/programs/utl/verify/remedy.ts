/** The remedy for damage depends on what is still intact. */
import type { Damage } from './damage.ts';

export interface Situation {
  /** Undefined if no readable data gives the count. */
  readonly memberCount: number | undefined;
  readonly isDatabaseSound: boolean;
  /** The log can be read and goes back to the beginning. */
  readonly isLogComplete: boolean;
  readonly hasLog: boolean;
  /** The flags that name the member's directories. */
  readonly folderFlags: string;
  readonly backendPath: string;
}

const FROM_PEERS =
  'start the member: it gets the data from its peers, or logs what to do if they cannot help';

export function remedyFor(damage: Damage, situation: Situation): string {
  const remedy = remedyOfDamage(damage, situation);
  if (damage.part !== 'log' || situation.hasLog) return remedy;
  return `first check that this command has the member's --wal-dir, and that its disk is mounted; if the log is really lost, ${remedy}`;
}

function remedyOfDamage({ part }: Damage, situation: Situation): string {
  const { memberCount, isDatabaseSound, isLogComplete, folderFlags, backendPath } = situation;
  if (part !== 'log' && isLogComplete) {
    return `move ${backendPath} away: the next start rebuilds it from the log`;
  }
  const restore = 'restore the newest snapshot or backup';
  const alone =
    part === 'log' && isDatabaseSound
      ? `${restore}, or accept the loss of all log entries from the damage onwards${situation.hasLog ? '' : ' (confirm with --no-log that the log is lost)'}: quoinutl truncate-log ${folderFlags}`
      : isDatabaseSound
        ? restore
        : `${restore}, or save the intact records: quoinutl salvage salvaged.db ${folderFlags}`;
  if (memberCount === undefined) return `in a cluster, ${FROM_PEERS}; for a single member, ${alone}`;
  return memberCount > 1 ? FROM_PEERS : alone;
}
