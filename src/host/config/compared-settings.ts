/** The settings that members should share, in the form of their flags. Members publish them, so none may be a secret. */
import type { ResolvedFlags } from './resolved-flags.ts';

const NAMES = [
  'heartbeat-interval',
  'election-timeout',
  'auto-compaction-mode',
  'auto-compaction-retention',
  'max-request-bytes',
  'max-txn-ops',
  'client-cert-auth',
];

export function comparedSettings(flags: ResolvedFlags): Readonly<Record<string, string>> {
  const [kind, ...options] = (flags.value('auth-token') as string).split(',');
  const token = [kind || 'simple', ...options.filter((option) => /^(sign-method|ttl)=/.test(option))];
  return {
    ...Object.fromEntries(NAMES.map((name) => [name, String(flags.value(name))])),
    'auth-token': token.join(),
  };
}
