/** The flags of the audit log. */
import { encodeUtf8 } from '../../base/stdx/index.ts';
import { ConfigError } from './config-error.ts';
import type { ResolvedFlags } from './resolved-flags.ts';

export interface AuditConfig {
  /** A path, or `stdout`. */
  readonly destination: string;
  /** The size of all its files together. */
  readonly bytesMax: number;
  /** The prefixes whose reads are recorded. */
  readonly reads: readonly Uint8Array[];
}

const MIB = 1024 * 1024;
const ALL_KEYS = '*';

/** Returns undefined if the audit log is off. */
export function readAudit(flags: ResolvedFlags): AuditConfig | undefined {
  const destination = flags.value('audit-log') as string;
  const prefixes = (flags.value('audit-reads') as string[]).filter((prefix) => prefix !== '');
  const megabytes = flags.value('audit-log-max-size') as number;
  if (destination === '') {
    if (prefixes.length > 0) throw new ConfigError('--audit-reads needs --audit-log', 1);
    return undefined;
  }
  if (destination === 'stderr') throw new ConfigError('--audit-log must be a path or stdout', 1);
  if ((flags.value('log-outputs') as string[]).includes(destination))
    throw new ConfigError(
      `--audit-log and --log-outputs both name ${destination}, where their lines would mix`,
      1,
    );
  if (megabytes < 1) throw new ConfigError('--audit-log-max-size must be at least 1', 1);
  const pattern = prefixes.find((prefix) => prefix !== ALL_KEYS && prefix.includes(ALL_KEYS));
  if (pattern !== undefined)
    throw new ConfigError(
      `--audit-reads takes prefixes, not patterns: ${JSON.stringify(pattern)} must not contain *`,
      1,
    );
  const reads = prefixes.map((prefix) => encodeUtf8(prefix === ALL_KEYS ? '' : prefix));
  return { destination, bytesMax: megabytes * MIB, reads };
}
