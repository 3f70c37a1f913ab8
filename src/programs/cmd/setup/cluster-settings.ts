/** The settings that a host takes from the members when it joins. */
import { reportedSettings } from '../../../admin/doctor/index.ts';
import { FlagError, type FlagValue, parseFlagValue } from '../../../base/flags/go-flags.ts';
import { printable } from '../../../base/stdx/index.ts';
import { SERVER_FLAGS } from '../../../host/config/flags/server-flags.ts';
import { COPIED_SETTINGS, FILE_SETTINGS, sharedSettings } from '../../../host/config/shared-settings.ts';
import type { MemberReport } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import type { Host } from './host.ts';
import { USUAL_SETTINGS } from './settings-file.ts';

export interface ClusterSettings {
  /** In the form of their flags. Those that the host's file has are left out. */
  readonly values: ReadonlyMap<string, string>;
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
}

function parse(name: string, text: string): FlagValue {
  try {
    return parseFlagValue(SERVER_FLAGS.get(name)!, text);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    throw new CommandError(`a member reports an invalid ${name}: ${JSON.stringify(text)}`);
  }
}

/** What a member reports that has these values, and otherwise those that `init` gives it. */
function effectiveSettings(
  values: ReadonlyMap<string, FlagValue>,
  hasBackup: boolean,
): ReadonlyMap<string, string> {
  const usual: Record<string, string> = { ...USUAL_SETTINGS, 'cluster-file': 'any' };
  if (!hasBackup) delete usual['backup-verify-interval'];
  return sharedSettings({
    value: (name) => values.get(name) ?? parse(name, usual[name] ?? SERVER_FLAGS.get(name)!.default),
  });
}

/**
 * The first value is the leader's, which is in effect for timeouts and compaction. But the smallest quota stops all
 * writes, the shortest retention deletes backups, and a missing name fails clients.
 */
function choose(name: string, values: readonly string[]): string {
  if (name === 'tls-san') return [...new Set(values.flatMap((each) => parse(name, each)))].sort().join();
  if (name !== 'quota-backend-bytes' && name !== 'backup-retention') return values[0]!;
  const size = (text: string): number => parse(name, text) as number;
  return values.find((text) => size(text) <= 0) ?? values.toSorted((a, b) => size(b) - size(a))[0]!;
}

/** Throws CommandError if the members use a file that the host's own settings do not name. */
export function clusterSettingsOf(
  reports: readonly MemberReport[],
  host: Host,
  hasBackup: boolean,
  balancers: readonly string[],
): ClusterSettings {
  const isLeader = ({ status }: MemberReport): number => Number(status?.leader === status?.header?.memberId);
  const all = reports.toSorted((a, b) => isLeader(b) - isLeader(a)).map(reportedSettings);
  const valuesOf = (name: string): string[] => [...new Set(all.flatMap((each) => each.get(name) ?? []))];
  const own = host.presentSettings ?? new Map<string, FlagValue>();
  const [usual, effective] = [effectiveSettings(new Map(), hasBackup), effectiveSettings(own, hasBackup)];
  const lacking = FILE_SETTINGS.filter(
    (name) => String(own.get(name) ?? '') === '' && valuesOf(name).some((value) => value !== usual.get(name)),
  );
  if (lacking.length > 0) {
    throw new CommandError(
      `the members use ${lacking.join(', ')}, which cannot be copied, so nothing was changed. Copy the files to this host, write the settings to ${host.configPath}, and repeat the command`,
    );
  }
  const values = new Map<string, string>();
  const [notes, warnings]: [string[], string[]] = [[], []];
  for (const name of COPIED_SETTINGS.filter((each) => valuesOf(each).length > 0)) {
    const value = choose(name, valuesOf(name));
    const seen = printable(
      valuesOf(name)
        .map((each) => each || 'not set')
        .join(' and '),
    );
    if (own.has(name)) {
      if (value !== effective.get(name))
        warnings.push(`${name} stays as ${host.configPath} has it, although the members have ${seen}`);
      continue;
    }
    parse(name, value);
    values.set(name, value);
    if (valuesOf(name).length > 1)
      warnings.push(
        `the members differ in ${name} (${seen}), and this host takes ${printable(value) || 'none'}`,
      );
    if (value !== usual.get(name)) notes.push(`${name}: ${printable(value)}`);
  }
  // Without the URL of a load balancer that the others advertise, the certificate would lack its name.
  if (balancers.length > 0 && !own.has('advertise-client-urls')) {
    values.set('advertise-client-urls', [...new Set([...host.clientUrls, ...balancers])].join());
    notes.push(`advertise-client-urls: ${printable(values.get('advertise-client-urls')!)}`);
  }
  if (reports.some(({ settings = [] }) => settings.length === 0)) {
    warnings.push(
      `members of release 0.10 report only their quota, the sizes of requests, election timeouts and compaction. Compare the rest of their quoin.yml with ${host.configPath}, above all backup-key-file, the settings of TLS, and backup-retention, of which the shortest deletes backups`,
    );
  }
  return { values, notes, warnings };
}

export function printSettings({ notes, warnings }: ClusterSettings): void {
  if (notes.length > 0)
    console.log(['This host has taken these settings from the members:', ...notes].join('\n  '));
  for (const warning of warnings) console.error(`warning: ${warning}`);
}
