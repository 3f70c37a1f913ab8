/**
 * The values of the flags. They come from the command line and the environment, or else only from a configuration file.
 * Precedence and messages are etcd's: a flag and its environment variable may not both be set. Every environment
 * variable may begin with `QUOIN_` instead of `ETCD_`. If both are set, the `QUOIN_` one is used.
 */

import {
  FlagError,
  type FlagSpec,
  type FlagValue,
  type ParsedFlags,
  parseDuration,
  parseFlagValue,
} from '../../base/flags/go-flags.ts';
import { refusalOf } from '../../base/flags/retired-flags.ts';
import type { LogLevel } from '../../base/platform/index.ts';
import { ConfigError } from './config-error.ts';
import type { ConfigFile, PlacedKey } from './config-file.ts';
import { meansDefault } from './empty-settings.ts';
import { KNOWN_FLAGS, renameOldFlags } from './flags/flag-aliases.ts';
import { SERVER_FLAGS } from './flags/server-flags.ts';
import { refuseUrlCredentials, shownValue } from './secrets.ts';
import { AS_KEY, NANOSECONDS_PER_MS, type Notation, wantedForm } from './wanted-form.ts';

/** A log line to be written once logging is up. */
export interface ConfigNote {
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: Readonly<Record<string, string>>;
}

export function ignoredNote(setting: string, because: string, fields: ConfigNote['fields'] = {}): ConfigNote {
  return { level: 'warn', message: `${setting} is ignored, because ${because}`, fields };
}

export interface ResolvedFlags {
  value(name: string): FlagValue;
  /** Given by flag or environment, or in the file. */
  isSet(name: string): boolean;
  /** True if a configuration file gave all settings. */
  readonly isFromFile: boolean;
  /** The flags and environment variables that have no effect because of that file. */
  readonly ignored: readonly GivenSetting[];
  /** All keys of that file, whether or not they have an effect. */
  readonly fileKeys?: readonly PlacedKey[];
  readonly notes: readonly ConfigNote[];
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** The first one wins. */
const PREFIXES = ['QUOIN_', 'ETCD_'] as const;

/** Environment variables that are not flags and are known all the same. */
const OTHER_VARIABLES = new Set([
  'ETCD_UNSUPPORTED_ARCH',
  'ETCD_VERIFY',
  'ETCD_VERSION',
  'ETCD_ROOT_PASSWORD',
  'QUOIN_NEXT_STEPS',
]);

function variableOf(prefix: string, flag: string): string {
  return prefix + flag.toUpperCase().replaceAll('-', '_');
}

export const AS_VARIABLE: Notation = (flag, value) => `${variableOf('ETCD_', flag)}=${value}`;

/** The value of a setting's environment variable, unless it is unset or empty. */
export function variableValue(environment: Environment, name: string): string | undefined {
  return PREFIXES.map((prefix) => environment[variableOf(prefix, name)]).find(Boolean);
}

/**
 * The name of an environment variable of this setting that is set but empty, as a shell leaves it when a secret is
 * missing.
 */
export function emptyVariable(environment: Environment, name: string): string | undefined {
  return PREFIXES.map((prefix) => variableOf(prefix, name)).find((variable) => environment[variable] === '');
}

/** The configuration file that command line or environment name, if they do. */
export function configFileOf(parsed: ParsedFlags, environment: Environment): string | undefined {
  return (parsed.given.get('config-file') as string | undefined) || variableValue(environment, 'config-file');
}

/** A setting that the user gave, by the name that the user wrote. */
export interface GivenSetting {
  readonly flag: string;
  /** `--flag`, or the name of the environment variable. */
  readonly name: string;
}

/**
 * Returns the environment variables that would change a setting of the file. Images and units set many that agree with
 * it.
 */
function overruledVariables(file: ConfigFile, environment: Environment): GivenSetting[] {
  return [...KNOWN_FLAGS.values()].flatMap(({ name: flag, default: fallback }) => {
    if (['config-file', 'version', 'root-password-file'].includes(flag)) return [];
    const inEffect = String(file.values.get(flag) ?? fallback);
    return PREFIXES.map((prefix) => variableOf(prefix, flag))
      .filter((name) => environment[name] && environment[name] !== inEffect)
      .map((name) => ({ flag, name }));
  });
}

/** Below a millisecond, only tenths of one are plausible. So is no value that is a million times below the default. */
function isMeantInSeconds({ kind, status, default: fallback }: FlagSpec, ms: FlagValue): ms is number {
  if (kind !== 'duration' || status !== 'works' || typeof ms !== 'number' || ms <= 0) return false;
  const isTenths = Math.round(ms * NANOSECONDS_PER_MS) % (NANOSECONDS_PER_MS / 10) === 0;
  return (ms < 1 && !isTenths) || ms < (parseDuration(fallback) ?? 0) / 1e6;
}

function nanosecondNotes({ values, positions }: ConfigFile): ConfigNote[] {
  return [...values].flatMap(([flag, ms]): ConfigNote[] => {
    const spec = KNOWN_FLAGS.get(flag)!;
    if (!isMeantInSeconds(spec, ms)) return [];
    const count = String(Math.round(ms * NANOSECONDS_PER_MS));
    const message = `${flag} is read as ${count} nanoseconds, but seconds were probably meant; ${wantedForm(spec, count, AS_KEY)}`;
    return [{ level: 'warn', message, fields: { position: positions.get(flag)! } }];
  });
}

/** Resolves the settings from the file at `path`, ignoring flags and environment. Throws {@link ConfigError}. */
export function resolveFile(
  path: string,
  file: ConfigFile,
  parsed: ParsedFlags,
  environment: Environment,
): ResolvedFlags {
  const notes: ConfigNote[] = [
    {
      level: 'info',
      message:
        'loaded server configuration, other configuration command line flags and environment variables will be ignored if provided',
      fields: { path },
    },
  ];
  for (const { key, position } of file.unknown) {
    notes.push({
      level: 'warn',
      message: 'unknown key in the configuration file',
      fields: { key, position },
    });
  }
  notes.push(...nanosecondNotes(file));
  for (const { key, position } of file.overruled)
    notes.push(ignoredNote(key, 'the configuration file sets it more than once', { position }));
  if (file.secondDocumentAt !== undefined) {
    const fields = { position: file.secondDocumentAt };
    notes.push(ignoredNote('the rest of the configuration file', 'only its first document counts', fields));
  }
  const flags = [...parsed.given.keys()].filter((flag) => flag !== 'config-file');
  const ignored = [
    ...flags.map((flag) => ({ flag, name: `--${flag}` })),
    ...overruledVariables(file, environment),
  ];
  return { ...resolved(file.values, true, notes), ignored, fileKeys: file.keys };
}

/** Merges the command line and the environment. Throws {@link ConfigError} if both set the same flag. */
export function resolveFlags(parsed: ParsedFlags, environment: Environment): ResolvedFlags {
  const values = new Map<string, FlagValue>(parsed.given);
  const notes: ConfigNote[] = [];
  const known = new Set<string>(OTHER_VARIABLES);
  if (environment['ETCD_VERSION']) {
    // Images set it for their own use; it must not print a version instead of starting.
    notes.push({
      level: 'warn',
      message: 'cannot set special environment variable',
      fields: { key: 'ETCD_VERSION', value: environment['ETCD_VERSION'] },
    });
  }
  for (const spec of KNOWN_FLAGS.values()) {
    if (spec.name === 'version') continue;
    for (const prefix of PREFIXES) {
      const variable = variableOf(prefix, spec.name);
      known.add(variable);
      const text = environment[variable];
      if (text === undefined || text === '') continue;
      if (parsed.given.has(spec.name)) {
        throw new ConfigError(
          `conflicting environment variable ${JSON.stringify(variable)} is shadowed by corresponding command-line flag (either unset environment variable or disable flag)`,
          1,
        );
      }
      notes.push(useVariable(spec, variable, text, values));
    }
  }
  for (const variable of Object.keys(environment)) {
    if (variable.startsWith('ETCD_') && !known.has(variable)) {
      notes.push({
        level: 'warn',
        message: 'unrecognized environment variable',
        fields: { 'environment-variable': variable },
      });
    }
  }
  return resolved(values, false, notes);
}

function useVariable(
  spec: FlagSpec,
  variable: string,
  text: string,
  values: Map<string, FlagValue>,
): ConfigNote {
  if (values.has(spec.name)) {
    const fields = { 'environment-variable': variable, used: variableOf(PREFIXES[0], spec.name) };
    return { level: 'warn', message: 'environment variable is shadowed by another', fields };
  }
  values.set(spec.name, valueFromEnvironment(spec, variable, text));
  return {
    level: 'info',
    message: 'recognized and used environment variable',
    fields: { 'variable-name': variable, 'variable-value': shownValue(spec.name, text) },
  };
}

function resolved(
  given: ReadonlyMap<string, FlagValue>,
  isFromFile: boolean,
  notes: ConfigNote[],
): ResolvedFlags {
  const { values: renamed, old, retired } = renameOldFlags(given);
  const values = new Map([...renamed].filter(([name, value]) => !meansDefault(name, value, isFromFile)));
  refuseUrlCredentials(values);
  for (const [name, today] of old) {
    notes.push({
      level: 'warn',
      message: 'this name of a flag is deprecated',
      fields: { flag: name, 'use-instead': today },
    });
  }
  for (const [name, value] of retired) {
    const refusal = refusalOf(name, value);
    if (refusal !== undefined) throw new ConfigError(`--${name}=${value} is not supported: ${refusal}`, 1);
    notes.push({
      level: 'warn',
      message: 'this flag of an older release is accepted but has no effect',
      fields: { flag: name, because: KNOWN_FLAGS.get(name)!.usage },
    });
  }
  return {
    value: (name) => {
      const spec = SERVER_FLAGS.get(name)!;
      return values.get(name) ?? parseFlagValue(spec, spec.default);
    },
    isSet: (name) => values.has(name),
    isFromFile,
    ignored: [],
    notes,
  };
}

function valueFromEnvironment(spec: FlagSpec, variable: string, text: string): FlagValue {
  try {
    return parseFlagValue(spec, text, variable);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    throw new ConfigError(
      `${error.message}; ${wantedForm(spec, text, (_, value) => `${variable}=${value}`)}`,
      1,
    );
  }
}
