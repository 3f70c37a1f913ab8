/** The settings that members should share. They report them, `quoin join` copies them, and `doctor` compares them. */
import { durationText } from '../../base/platform/index.ts';
import { QUOTA_BYTES_DEFAULT } from '../../member/server/index.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import type { ResolvedFlags } from './resolved-flags.ts';
import { parseTlsSan } from './tls-san.ts';

/** Anybody can read these in the metrics. */
export const PUBLIC_SETTINGS = [
  'heartbeat-interval',
  'election-timeout',
  'auto-compaction-mode',
  'auto-compaction-retention',
  'max-request-bytes',
  'max-txn-ops',
  'client-cert-auth',
  'auth-token',
];

export const COPIED_SETTINGS = [
  ...['quota-backend-bytes', 'auto-compaction-mode', 'auto-compaction-retention'],
  ...['max-request-bytes', 'max-txn-ops', 'max-concurrent-streams', 'user-rate-limits', 'prefix-rate-limits'],
  ...['heartbeat-interval', 'election-timeout', 'auth-token-ttl', 'watch-progress-notify-interval'],
  ...['grpc-keepalive-min-time', 'grpc-keepalive-interval', 'grpc-keepalive-timeout'],
  ...['backup-retention', 'backup-interval', 'backup-base-interval', 'backup-verify-interval'],
  ...['tls-san', 'client-cert-auth', 'client-cert-allowed-cn', 'client-cert-allowed-hostname'],
];

/** These name files, so a member reports only whether it uses them. */
export const FILE_SETTINGS = [
  ...['cert-file', 'trusted-ca-file', 'client-crl-file'],
  ...['auth-token', 'root-password-file', 'backup-key-file', 'audit-log'],
];

function reportedValue(flags: Pick<ResolvedFlags, 'value'>, name: string): string {
  const value = flags.value(name);
  if (name === 'auth-token') {
    const [kind, ...options] = (value as string).split(',');
    return [kind || 'simple', ...options.filter((option) => /^(sign-method|ttl)=/.test(option))].join();
  }
  if (FILE_SETTINGS.includes(name)) return value === '' ? '' : 'set';
  if (name === 'quota-backend-bytes') return String(value || QUOTA_BYTES_DEFAULT);
  if (name === 'tls-san') return parseTlsSan(value as string[]).join();
  if (SERVER_FLAGS.get(name)!.kind !== 'duration') return String(value);
  return durationText(value as number).replace(/(?<=h)0m0s$|(?<=m)0s$/, '');
}

/** The effective values, in the form of their flags. A member that cannot have a backup leaves out its settings. */
export function sharedSettings(flags: Pick<ResolvedFlags, 'value'>): ReadonlyMap<string, string> {
  const mayBackUp = flags.value('backup-url') !== '' || flags.value('cluster-file') !== '';
  const names = [...COPIED_SETTINGS, ...FILE_SETTINGS].filter(
    (name) => mayBackUp || !name.startsWith('backup-'),
  );
  return new Map(names.map((name) => [name, reportedValue(flags, name)]));
}
