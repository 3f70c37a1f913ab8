/** The effective settings for the log, under their flag names as in etcd. Secrets are hidden. */
import type { FlagSpec, FlagValue } from '../../base/flags/go-flags.ts';
import { durationText } from '../../base/platform/index.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import type { ResolvedFlags } from './resolved-flags.ts';
import { shownValue } from './secrets.ts';

export type ShownSettings = Readonly<Record<string, unknown>>;

/** Flags that are no settings, or have one value only; `logger` means something else in a line of the log. */
const LEFT_OUT: ReadonlySet<string> = new Set(['version', 'config-file', 'logger']);

/** Flags that are numbers of milliseconds, and shown as times. */
const MILLISECONDS: ReadonlySet<string> = new Set(['heartbeat-interval', 'election-timeout']);

function shown({ name, kind }: FlagSpec, value: FlagValue): unknown {
  if (typeof value === 'string') return value === '' ? value : shownValue(name, value);
  if (typeof value === 'number' && (kind === 'duration' || MILLISECONDS.has(name)))
    return durationText(value);
  return Array.isArray(value) ? value.map((each) => shownValue(name, each)) : value;
}

export function shownSettings(flags: ResolvedFlags): ShownSettings {
  const settings: Record<string, unknown> = {};
  for (const spec of SERVER_FLAGS.values()) {
    if (spec.status === 'legacy' || LEFT_OUT.has(spec.name)) continue;
    settings[spec.name] = shown(spec, flags.value(spec.name));
  }
  return settings;
}
