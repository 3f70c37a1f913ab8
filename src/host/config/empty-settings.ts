/**
 * Templates leave a setting empty, or 0, if they were given no value. Where etcd then takes the default, Quoin does too. An
 * empty key or password is never dropped here, because its default would leave the data unprotected.
 */
import type { FlagValue } from '../../base/flags/go-flags.ts';

const EVERYWHERE: ReadonlySet<string> = new Set([
  'auth-token-ttl',
  'auto-compaction-retention',
  'log-format',
  'log-level',
  'log-outputs',
  'snapshot-catchup-entries',
]);

const IN_A_FILE: ReadonlySet<string> = new Set([
  'advertise-client-urls',
  'initial-advertise-peer-urls',
  'initial-cluster-state',
  'listen-client-urls',
  'listen-peer-urls',
  'self-signed-cert-validity',
]);

export function meansDefault(name: string, value: FlagValue, isFromFile: boolean): boolean {
  const isEmpty = value === 0 || String(value) === '';
  return isEmpty && (EVERYWHERE.has(name) || (isFromFile && IN_A_FILE.has(name)));
}
