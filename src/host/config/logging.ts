/** `--logger`, `--log-...` and `--enable-log-rotation`. */

import { fileURLToPath } from 'node:url';
import type { LogLevel } from '../../base/platform/index.ts';
import type { LogRotation } from '../node/fs/rotating-file.ts';
import { ConfigError, SettingError } from './config-error.ts';
import type { ResolvedFlags } from './resolved-flags.ts';

export interface Logging {
  readonly logLevel: LogLevel;
  readonly logFormat: 'json' | 'console';
  readonly logOutputs: readonly string[];
  /** Undefined if log files are not rotated. */
  readonly logRotation: LogRotation | undefined;
}

const BYTES_PER_MEGABYTE = 1024 * 1024;
/** lumberjack's default. */
const MEGABYTES_MAX_DEFAULT = 100;

const STANDARD_STREAMS: ReadonlySet<string> = new Set(['default', 'stdout', 'stderr']);

function levelOf(given: string): LogLevel {
  // As in etcd, case is ignored.
  const text = given.toLowerCase();
  if (text === 'dpanic' || text === 'panic' || text === 'fatal') return 'fatal';
  if (text === 'debug' || text === 'info' || text === 'warn' || text === 'error') return text;
  throw new SettingError(
    `unrecognized level: ${JSON.stringify(given)}`,
    'log-level',
    (write) =>
      `log-level takes one of debug, info, warn, error, panic, fatal, as in ${write('log-level', 'debug')}`,
    2,
  );
}

function formatOf(text: string): 'json' | 'console' {
  if (text === 'json' || text === 'console') return text;
  throw new SettingError(
    `unknown log format: ${text}, supported values json, console`,
    'log-format',
    undefined,
    2,
  );
}

function checkLogger(text: string): void {
  if (text === 'zap') return;
  if (text === 'capnslog') throw new ConfigError('--logger=capnslog is removed in v3.5', 1);
  throw new SettingError(
    `unknown logger option ${JSON.stringify(text)}`,
    'logger',
    (write) => `logger takes only zap, as in ${write('logger', 'zap')}`,
  );
}

const ROTATION_KEYS = {
  maxsize: 'number',
  maxage: 'number',
  maxbackups: 'number',
  localtime: 'boolean',
  compress: 'boolean',
} as const;

const GO_TYPES = { number: 'int', boolean: 'bool' } as const;
const JSON_TYPES: Readonly<Record<string, string>> = { boolean: 'bool' };

type RotationJson = { -readonly [K in keyof typeof ROTATION_KEYS]?: unknown };

function parseRotation(text: string): RotationJson {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      // Go ignores the case of keys.
      return Object.fromEntries(Object.entries(value).map(([key, each]) => [key.toLowerCase(), each]));
    }
    throw new SyntaxError('it is not a JSON object');
  } catch (error) {
    throw new SettingError(
      `improperly formatted log rotation config: ${(error as Error).message}`,
      'log-rotation-config-json',
    );
  }
}

/** Reads lumberjack's settings in the form of etcd's default. A missing setting means no limit. */
export function readRotation(text: string): LogRotation {
  const json = parseRotation(text);
  for (const [key, wanted] of Object.entries(ROTATION_KEYS)) {
    const value = json[key as keyof RotationJson];
    if (value === undefined || value === null) continue;
    const isWrong = typeof value !== wanted || (wanted === 'number' && !Number.isSafeInteger(value));
    if (!isWrong) continue;
    const found = typeof value === 'number' ? `number ${value}` : (JSON_TYPES[typeof value] ?? typeof value);
    throw new SettingError(
      `invalid log rotation config: json: cannot unmarshal ${found} into Go struct field logRotationConfig.Logger.${key} of type ${GO_TYPES[wanted]}`,
      'log-rotation-config-json',
    );
  }
  const count = (key: keyof RotationJson): number => Math.max(0, (json[key] as number | undefined) ?? 0);
  return {
    bytesMax: (count('maxsize') || MEGABYTES_MAX_DEFAULT) * BYTES_PER_MEGABYTE,
    daysMax: count('maxage'),
    backupsMax: count('maxbackups'),
    isLocalTime: json.localtime === true,
    isCompressed: json.compress === true,
  };
}

function rotationOf(flags: ResolvedFlags, outputs: readonly string[]): LogRotation | undefined {
  if (flags.value('enable-log-rotation') !== true) return undefined;
  const files = outputs.filter((output) => !STANDARD_STREAMS.has(output) && output !== 'systemd/journal');
  // As in etcd, several outputs need not include a file.
  if (files.length > 1 || (outputs.length === 1 && STANDARD_STREAMS.has(outputs[0]!))) {
    throw new ConfigError(
      '--log-outputs requires a single file path when --log-rotate-config-json is defined',
      1,
    );
  }
  return readRotation(flags.value('log-rotation-config-json') as string);
}

/** etcd also takes a file as a URL. */
function outputOf(text: string): string {
  if (!/^file:\//i.test(text)) return text;
  try {
    return fileURLToPath(text);
  } catch {
    throw new SettingError(
      `${JSON.stringify(text)} is not the URL of a local file`,
      'log-outputs',
      (write) => `give a path, as in ${write('log-outputs', '/var/log/quoin.log')}`,
    );
  }
}

/** Throws {@link ConfigError} for the first rule that is broken. */
export function readLogging(flags: ResolvedFlags): Logging {
  checkLogger(flags.value('logger') as string);
  const logLevel = levelOf(flags.value('log-level') as string);
  const logFormat = formatOf(flags.value('log-format') as string);
  const logOutputs = (flags.value('log-outputs') as readonly string[]).map(outputOf);
  if (logOutputs.length > 1 && logOutputs.includes('default')) {
    throw new SettingError('multi logoutput for "default" is not supported yet', 'log-outputs');
  }
  return { logLevel, logFormat, logOutputs, logRotation: rotationOf(flags, logOutputs) };
}
