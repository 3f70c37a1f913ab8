/** `--auto-compaction-mode` and `--auto-compaction-retention`, with etcd's reading of the retention. */

import { parseDuration, parseInteger } from '../../base/flags/go-flags.ts';
import type { AutoCompaction } from '../../member/server/index.ts';
import { SettingError } from './config-error.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import { NANOSECONDS_PER_MS, wantedForm } from './wanted-form.ts';

const HOUR_MS = 60 * 60 * 1000;
const RETENTION = 'auto-compaction-retention';

/**
 * A plain number is hours or revisions, by mode. Otherwise it is a duration; in revision mode that counts as so many
 * nanoseconds, as in etcd. Undefined for 0: switched off.
 */
export function parseAutoCompaction(mode: string, retention: string): AutoCompaction | undefined {
  // etcd 3.5 needs no mode while nothing is compacted.
  if (mode === '' && retention === '0') return undefined;
  if (mode !== 'periodic' && mode !== 'revision') {
    throw new SettingError(
      mode === '' ? 'undefined auto-compaction-mode' : `unknown auto-compaction-mode ${JSON.stringify(mode)}`,
      'auto-compaction-mode',
      (write) => `it is periodic or revision, as in ${write('auto-compaction-mode', 'periodic')}`,
    );
  }
  const count = /^\d+$/.test(retention) ? parseInteger(retention) : undefined;
  const durationMs = count === undefined ? parseDuration(retention) : undefined;
  if (count === undefined && durationMs === undefined) {
    throw new SettingError(
      `error parsing CompactionRetention: time: invalid duration ${JSON.stringify(retention)}`,
      RETENTION,
      (write) =>
        mode === 'revision'
          ? `in this mode it is a number of revisions, as in ${write(RETENTION, '"10000"')}`
          : wantedForm(SERVER_FLAGS.get(RETENTION)!, retention, write),
    );
  }
  if (mode === 'periodic') {
    const periodMs = count === undefined ? durationMs! : count * HOUR_MS;
    return periodMs > 0 ? { mode, periodMs } : undefined;
  }
  const revisions = count ?? Math.round(durationMs! * NANOSECONDS_PER_MS);
  return revisions > 0 ? { mode, revisions } : undefined;
}
