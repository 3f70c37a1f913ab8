/** The text of `quoin.yml`. The commands add to the file that a host has, and keep its other settings and its comments. */
import { resolve } from 'node:path';
import { type Document, isMap, parseDocument, Scalar, YAMLMap } from 'yaml';
import { type FlagValue, parseFlagValue } from '../../../base/flags/go-flags.ts';
import { includesUrl } from '../../../base/stdx/index.ts';
import { parseConfigFile } from '../../../host/config/config-file.ts';
import { SERVER_FLAGS } from '../../../host/config/flags/server-flags.ts';
import { readServerConfig } from '../../../host/config/server-config.ts';
import { parseTlsSan } from '../../../host/config/tls-san.ts';
import { NANOSECONDS_PER_MS, takesUnitInFile } from '../../../host/config/wanted-form.ts';
import { QUOTA_BYTES_DEFAULT } from '../../../member/server/index.ts';
import { CommandError } from '../../tool/command-error.ts';

/** Where a new cluster departs from the server's defaults. */
export const USUAL_SETTINGS = { 'auto-compaction-retention': '24h', 'backup-verify-interval': '24h' };

/** The command has checked these and the cluster file names some, so a prepared file cannot overrule them. */
const FIXED = ['name', 'data-dir', 'initial-advertise-peer-urls', 'cluster-file', 'backup-url'];

/** A prepared file may add to these. One that lacks this host's address is a copy of another host's. */
const ADDRESSES = ['listen-client-urls', 'listen-peer-urls'];

function covers(urls: string, wanted: string): boolean {
  const given = urls.split(',').map((url) => url.trim());
  const isWildcard = (url: string): boolean => /\/\/(0\.0\.0\.0|\[::\]):/.test(url);
  return [...given, wanted].some(isWildcard) || includesUrl(given, wanted.split(',')[0]!);
}

/** Values in the form of their flags. */
type Settings = Readonly<Record<string, string | undefined>>;

export interface WantedSettings {
  /** The name, the directory and the addresses. */
  readonly host: Settings;
  readonly clusterPath: string;
  readonly backup: Settings;
  /** What the members have, if the host joins. */
  readonly cluster: ReadonlyMap<string, string>;
  /** The names of `--tls-san`. */
  readonly names: readonly string[];
  /** Undefined for a new or prepared file. Otherwise, what has changed since an earlier command wrote it. */
  readonly changed: { readonly host: boolean; readonly backup: boolean } | undefined;
}

export function editSettings(text: string, path: string, edit: (settings: Document) => void): string {
  const settings: Document = parseDocument(text, { version: '1.1', uniqueKeys: false });
  if (settings.errors.length > 0) throw new CommandError(`${path} must be one YAML document`);
  if (!isMap(settings.contents)) settings.contents = new YAMLMap();
  const before = settings.toString({ lineWidth: 0 });
  edit(settings);
  const after = settings.toString({ lineWidth: 0 });
  return after === before ? text : after;
}

/** Returns undefined for a default, which needs no line. */
function inFile(name: string, text: string): FlagValue | undefined {
  const spec = SERVER_FLAGS.get(name)!;
  const value = parseFlagValue(spec, text);
  const fallback = name === 'quota-backend-bytes' ? QUOTA_BYTES_DEFAULT : parseFlagValue(spec, spec.default);
  if (String(value) === String(fallback) && !FIXED.includes(name)) return undefined;
  if (spec.kind === 'list' || takesUnitInFile(name)) return text;
  return spec.kind === 'duration' ? Math.round((value as number) * NANOSECONDS_PER_MS) : value;
}

function refuseConflict(present: ReadonlyMap<string, FlagValue>, wanted: Settings, path: string): void {
  for (const name of [...FIXED, ...ADDRESSES].filter((each) => present.has(each))) {
    const text = String(present.get(name));
    if (ADDRESSES.includes(name) && covers(text, wanted[name]!)) continue;
    const isPath = name === 'data-dir' || name === 'cluster-file';
    if ((isPath ? resolve(text) : text) === (wanted[name] ?? '')) continue;
    throw new CommandError(
      `${path} has ${name}: ${text}, but this command needs ${wanted[name] ?? 'none'}. Remove that line, and any others that belong to another host, and repeat the command`,
    );
  }
}

/** `text` is that of the host's present file, or empty. Throws CommandError or ConfigError. */
export function settingsText(text: string, path: string, wanted: WantedSettings): string {
  const { host, backup, changed } = wanted;
  const present = parseConfigFile(text, path).values;
  const own = { ...host, 'cluster-file': wanted.clusterPath, ...backup };
  if (changed === undefined) refuseConflict(present, own, path);
  const isNewBackup = changed?.backup !== false;
  const cluster = new Map(wanted.cluster);
  const names = parseTlsSan(
    [present.get('tls-san') ?? cluster.get('tls-san')?.split(',') ?? []].flat().map(String).filter(Boolean),
  );
  const added = wanted.names.filter((name) => !names.includes(name));
  cluster.delete('tls-san');
  const usual = (name: keyof typeof USUAL_SETTINGS): Settings =>
    cluster.has(name) ? {} : { [name]: USUAL_SETTINGS[name] };
  return editSettings(text, path, (settings) => {
    const add = (
      comment: string,
      values: Settings,
      replaces: (name: string) => boolean = () => false,
    ): void => {
      let heading: string | undefined = comment;
      for (const [name, flagText] of Object.entries(values)) {
        const value = flagText === undefined ? undefined : inFile(name, flagText);
        if (present.has(name) && (!replaces(name) || String(present.get(name)) === flagText)) continue;
        const isListed = settings.has(name);
        const key = new Scalar(name);
        if (heading !== undefined)
          Object.assign(key, {
            commentBefore: ` ${heading}`,
            spaceBefore: (settings.contents as YAMLMap).items.length > 0,
          });
        if (value === undefined) settings.delete(name);
        else settings.set(isListed ? name : key, value);
        if (value !== undefined && !isListed) heading = undefined;
      }
    };
    add(
      'You can change these settings. "quoin --help" describes them.',
      host,
      (name) => changed?.host === true || FIXED.includes(name),
    );
    add(
      'This turns on TLS for both ports and authentication, and lets the member heal a lost disk.',
      { 'cluster-file': wanted.clusterPath },
      () => changed?.host === true,
    );
    add(
      'The certificates also have these names.',
      { 'tls-san': [...names, ...added].sort().join() },
      () => added.length > 0,
    );
    if (changed === undefined)
      add(
        'Old revisions are kept for a day. Without compaction they would fill the quota.',
        usual('auto-compaction-retention'),
      );
    if (isNewBackup) {
      const verification = backup['backup-url'] === undefined ? {} : usual('backup-verify-interval');
      add(
        'Changes are uploaded continuously, and encrypted.',
        { ...backup, ...verification },
        (name) => name === 'backup-url',
      );
    }
    add('The other members had these settings when this host joined.', Object.fromEntries(cluster));
  });
}

/** Throws ConfigError if a member would not start with this text. The cluster file is still at `draftPath`. */
export function checkSettings(text: string, path: string, draftPath: string): void {
  const file = parseConfigFile(text, path);
  const values = new Map(file.values).set('cluster-file', draftPath);
  // The command has tried these credentials, and may install them only later.
  if (values.get('backup-credentials') === resolve(path, '../backup.env'))
    values.delete('backup-credentials');
  // The text is not on the disk yet, so the parser disregards the file that it is given.
  readServerConfig([`--config-file=${draftPath}`], process.env, () => ({ ...file, values }));
}
