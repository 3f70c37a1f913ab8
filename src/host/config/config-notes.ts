/** Notes on the configuration at start: flags without effect, and settings that are allowed but not wise. */

import { Reworded } from '../../base/platform/index.ts';
import type { Endpoints } from './endpoints.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import type { ConfigNote, ResolvedFlags } from './resolved-flags.ts';

/** etcd's advice: requests are whole in memory, on every member. */
const REQUEST_BYTES_RECOMMENDED = 10 * 1024 * 1024;

const DEPRECATED: readonly string[] = ['max-snapshots'];

export function notesOf(flags: ResolvedFlags, { detectedHost }: Endpoints): ConfigNote[] {
  const notes: ConfigNote[] = [];
  if (detectedHost === null) {
    notes.push({ level: 'info', message: 'failed to detect default host', fields: {} });
  } else if (detectedHost !== undefined) {
    const fields = { host: detectedHost };
    notes.push({ level: 'info', message: 'detected default host for advertise', fields });
  }
  for (const spec of SERVER_FLAGS.values()) {
    if (spec.status !== 'accepted' || !flags.isSet(spec.name)) continue;
    notes.push({
      level: 'warn',
      message: 'this flag is accepted but has no effect in this version of Quoin',
      fields: { flag: spec.name, because: spec.usage },
    });
  }
  for (const flag of DEPRECATED) {
    if (flags.isSet(flag)) notes.push({ level: 'warn', message: `--${flag} is deprecated`, fields: {} });
  }
  const requestBytes = flags.value('max-request-bytes') as number;
  if (requestBytes > REQUEST_BYTES_RECOMMENDED) {
    notes.push({
      level: 'warn',
      message: 'exceeded recommended request limit',
      fields: {
        'max-request-bytes': String(requestBytes),
        'recommended-request-bytes': String(REQUEST_BYTES_RECOMMENDED),
      },
    });
  }
  if (flags.value('name') === 'default') {
    notes.push({
      level: 'warn',
      message: Reworded.DEFAULT_NAME,
      fields: {},
    });
  }
  return notes;
}
