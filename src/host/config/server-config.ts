/**
 * Builds the server's validated configuration from the command line and the environment, or from a YAML file, and
 * reports the first invalid setting. Start with `loadServerConfig`. `flags/server-flags.ts` lists the flags,
 * `resolved-flags.ts` decides where each value comes from, and `config-file.ts` reads the file. Most other files in
 * this folder validate one group of settings, such as TLS or the backup.
 */

import { readFileSync } from 'node:fs';
import { FlagError, type ParsedFlags, parseFlags } from '../../base/flags/go-flags.ts';
import { flagSuggestion, similarNames } from '../../base/flags/suggestions.ts';
import { fileText, must, NOT_TEXT } from '../../base/stdx/index.ts';
import type { RateLimits } from '../../member/api/index.ts';
import {
  type AutoCompaction,
  OLD_PROTOCOL_REMEDY,
  SMALL_COMMIT_INTERVAL_MS,
} from '../../member/server/index.ts';
import type { ClusterFile, HeldFile } from '../cluster-file/index.ts';
import type { JwtOptions } from '../node/jwt.ts';
import { AuthTokenError, parseAuthToken } from './auth-token.ts';
import { parseAutoCompaction } from './auto-compaction.ts';
import { type AutopilotConfig, changedCandidates, readAutopilot } from './autopilot.ts';
import { type BackupConfig, readBackup } from './backup.ts';
import { readClusterSetting, withIssuedTls } from './cluster-file.ts';
import { ConfigError, SettingError } from './config-error.ts';
import type { ConfigFile, parseConfigFile } from './config-file.ts';
import { notesOf } from './config-notes.ts';
import { type ConsoleConfig, readConsole } from './console.ts';
import { allowedOrigins } from './cors.ts';
import { type DiagnosticsConfig, readDiagnostics } from './diagnostics.ts';
import { type Discovery, readDiscovery } from './discovery.ts';
import { checkClientsFindIt, type Endpoints, readEndpoints } from './endpoints.ts';
import { type FeatureGates, readFeatureGates } from './feature-gates.ts';
import { KNOWN_FLAGS } from './flags/flag-aliases.ts';
import { ignoredSettingNotes } from './ignored-settings.ts';
import { parseLeaderPriority } from './leader-priority.ts';
import { type Logging, readLogging } from './logging.ts';
import { parseMemoryLimit } from './memory-limit.ts';
import { readRateLimits } from './rate-limits.ts';
import {
  AS_VARIABLE,
  type ConfigNote,
  configFileOf,
  type Environment,
  type ResolvedFlags,
  resolveFile,
  resolveFlags,
  variableValue,
} from './resolved-flags.ts';
import { type RootConfig, readRootConfig } from './root-password.ts';
import { type ShownSettings, shownSettings } from './shown-settings.ts';
import { checkCertificateDemands, checkSecureUrls, readTls, type TlsConfig } from './tls.ts';
import { parseTlsSan } from './tls-san.ts';
import { UrlError } from './urls.ts';
import { AS_FLAG, AS_KEY, wantedForm } from './wanted-form.ts';

const BCRYPT_COST_MIN = 4;
const BCRYPT_COST_MAX = 31;
const BCRYPT_COST_DEFAULT = 10;

export interface ServerConfig extends BackupConfig, DiagnosticsConfig, Endpoints, TlsConfig, Logging {
  readonly name: string;
  /** It holds the secret, and must never be shown. */
  readonly clusterFile: HeldFile | undefined;
  /** Further names for the certificates of the cluster file. */
  readonly tlsSan: readonly string[];
  readonly dataDir: string;
  /** '' for `<data-dir>/member/wal`. */
  readonly walDir: string;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly preVote: boolean;
  readonly leaderPriority: number;
  readonly initialElectionTickAdvance: boolean;
  readonly forceNewCluster: boolean;
  readonly v2Deprecation: string;
  /** Refuses changes of the membership that could cost the quorum. */
  readonly strictReconfigCheck: boolean;
  readonly maxLearners: number;
  readonly locksDatabase: boolean;
  readonly snapshotCount: number;
  readonly snapshotCatchupEntries: number;
  readonly backendBatchMs: number;
  readonly backendTrickleMs: number | undefined;
  readonly backendBatchLimit: number;
  /** 0: the default; negative: no quota. */
  readonly quotaBackendBytes: number;
  /** Undefined: the limit of the control group or the machine. */
  readonly memoryLimitBytes: number | undefined;
  /** When applying entries counts as slow. */
  readonly warningApplyMs: number;
  /** When a unary call counts as slow. */
  readonly warningUnaryMs: number;
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly maxConcurrentStreams: number;
  readonly keepaliveMinTimeMs: number;
  readonly keepaliveIntervalMs: number;
  readonly keepaliveTimeoutMs: number;
  readonly compactionBatchLimit: number;
  readonly compactionSleepMs: number | undefined;
  readonly watchProgressNotifyMs: number;
  /** The interval at which members compare their hashes. Undefined selects Quoin's default. */
  readonly stateComparisonMs: number | undefined;
  /** A start defragments the backend if it has this much free space. 0 disables that. */
  readonly defragmentAboveBytes: number;
  readonly autoDefragment: boolean;
  /** Lets listeners share their ports with other processes. */
  readonly reusePort: boolean;
  /** Undefined if automatic compaction is off. */
  readonly autoCompaction: AutoCompaction | undefined;
  /** Undefined: simple tokens. */
  readonly jwt: JwtOptions | undefined;
  readonly simpleTokenTtlMs: number;
  readonly bcryptCost: number;
  /** With this, or with the password of a cluster file, authentication is turned on before clients are served. */
  readonly rootPassword: RootConfig['rootPassword'];
  /** The auth revision at which root gets `rootPassword` although authentication is on. 0 for none. */
  readonly resetRootPasswordAt: number;
  readonly enableGrpcGateway: boolean;
  readonly peerVersion?: string;
  /** Serves the Raft Lab. */
  readonly enableLab: boolean;
  readonly console: ConsoleConfig;
  readonly rateLimits: RateLimits;
  readonly cors: readonly string[];
  readonly hostWhitelist: readonly string[];
  /** Undefined: the first members are listed. */
  readonly discovery: Discovery | undefined;
  /** Set while `quoin init` creates the data. The member then serves no client, uploads no backup, and gives root the configured password. */
  readonly setup?: true;
  /** Undefined if the autopilot is off. */
  readonly autopilot: AutopilotConfig | undefined;
  readonly featureGates: FeatureGates['gates'];
  /** Every flag as it may be shown. */
  readonly settings: ShownSettings;
  /** Notes for the log, once it is open. */
  readonly notes: readonly ConfigNote[];
}

export type ServerCommand =
  | { readonly kind: 'run'; readonly config: ServerConfig; readonly flags: ResolvedFlags }
  | { readonly kind: 'version' }
  | { readonly kind: 'help' };

const BYTES_PER_MEGABYTE = 1024 * 1024;

const UINT32_MAX = 4_294_967_295;

/** Requests are held in memory and written in one frame of the log, which has a bound of its own. */
const REQUEST_BYTES_LIMIT = 512 * 1024 * 1024;

function checkRequestBytes(bytes: number): number {
  if (bytes <= REQUEST_BYTES_LIMIT) return bytes;
  throw new ConfigError(`--max-request-bytes must be at most ${REQUEST_BYTES_LIMIT} (set to ${bytes})`, 1);
}

function checkTimes(heartbeatMs: number, electionMs: number): void {
  if (heartbeatMs === 0) throw new ConfigError('--heartbeat-interval must be >0 (set to 0ms)', 1);
  if (electionMs === 0) throw new ConfigError('--election-timeout must be >0 (set to 0ms)', 1);
  if (5 * heartbeatMs > electionMs) {
    throw new ConfigError(
      `--election-timeout[${electionMs}ms] should be at least as 5 times as --heartbeat-interval[${heartbeatMs}ms]`,
      1,
    );
  }
  if (electionMs > 50_000) {
    throw new ConfigError(
      `--election-timeout[${electionMs}ms] is too long, and should be set less than 50000ms`,
      1,
    );
  }
}

function checkCompactHashTime(ms: number): void {
  if (ms > 0) return;
  throw new ConfigError(`--compact-hash-check-time must be >0 (set to ${ms === 0 ? '0s' : `${ms}ms`})`, 1);
}

function checkPeerProtocol(text: string): void {
  if (text === '' || text === 'etcd') return;
  const remedy =
    text === 'quoin'
      ? `this release lacks that protocol, so remove the setting, and ${OLD_PROTOCOL_REMEDY}`
      : 'must be "etcd"';
  throw new ConfigError(`invalid value ${JSON.stringify(text)} for --peer-protocol: ${remedy}`, 1);
}

function peerVersionOf(text: string, maxLearners: number): Pick<ServerConfig, 'peerVersion'> {
  // A cluster of version 3.5 has one learner at the most.
  if (text === '') return maxLearners > 1 ? { peerVersion: '3.6' } : {};
  if (/^3\.[5-7](\.\d+)?$/.test(text)) return { peerVersion: text };
  throw new ConfigError(
    `invalid value ${JSON.stringify(text)} for --peer-version: must be 3.5, 3.6 or 3.7`,
    1,
  );
}

function readElections(
  flags: ResolvedFlags,
): Pick<ServerConfig, 'preVote' | 'leaderPriority' | 'initialElectionTickAdvance'> {
  return {
    preVote: flags.value('pre-vote') as boolean,
    leaderPriority: parseLeaderPriority(
      flags.value('leader-priority') as string,
      flags.value('name') as string,
    ),
    initialElectionTickAdvance: flags.value('initial-election-tick-advance') as boolean,
  };
}

function readDefragmentation(
  flags: ResolvedFlags,
): Pick<ServerConfig, 'defragmentAboveBytes' | 'autoDefragment'> {
  return {
    defragmentAboveBytes:
      BYTES_PER_MEGABYTE * (flags.value('bootstrap-defrag-threshold-megabytes') as number),
    // Windows cannot replace an open file.
    autoDefragment: flags.value('auto-defrag') === true && process.platform !== 'win32',
  };
}

type CommonConfig = Omit<ServerConfig, keyof BackupConfig | keyof RootConfig | 'clusterFile' | 'tlsSan'>;

function toConfig(flags: ResolvedFlags, file: ClusterFile | undefined): CommonConfig {
  const text = (name: string): string => flags.value(name) as string;
  const number = (name: string): number => flags.value(name) as number;
  const list = (name: string): readonly string[] => flags.value(name) as readonly string[];
  const positiveOr = (fallback: number, name: string): number => (number(name) > 0 ? number(name) : fallback);
  const logging = readLogging(flags);
  const discovery = readDiscovery(flags);
  const endpoints = { ...readEndpoints(flags), ...(file && { initialClusterToken: file.token }) };
  const heartbeatMs = number('heartbeat-interval');
  const electionMs = number('election-timeout');
  checkTimes(heartbeatMs, electionMs);
  checkClientsFindIt(flags);
  const diagnostics = readDiagnostics(flags);
  const featureGates = readFeatureGates(flags);
  checkPeerProtocol(text('peer-protocol'));
  checkCompactHashTime(number('compact-hash-check-time'));
  const tls = file === undefined ? readTls(flags) : withIssuedTls(readTls(flags), endpoints);
  checkSecureUrls(endpoints, tls);
  return {
    name: text('name'),
    dataDir: text('data-dir') || `${text('name')}.etcd`,
    walDir: text('wal-dir'),
    ...endpoints,
    ...tls,
    heartbeatMs,
    electionMs,
    ...readElections(flags),
    forceNewCluster: flags.value('force-new-cluster') as boolean,
    v2Deprecation: flags.value('v2-deprecation') as string,
    strictReconfigCheck: flags.value('strict-reconfig-check') as boolean,
    maxLearners: number('max-learners'),
    snapshotCount: positiveOr(10_000, 'snapshot-count'),
    snapshotCatchupEntries: number('snapshot-catchup-entries'),
    backendBatchMs: positiveOr(100, 'backend-batch-interval'),
    backendTrickleMs: number('backend-batch-interval') > 0 ? undefined : SMALL_COMMIT_INTERVAL_MS,
    backendBatchLimit: positiveOr(8000, 'backend-batch-limit'),
    quotaBackendBytes: number('quota-backend-bytes'),
    ...readMemory(flags),
    warningUnaryMs: positiveOr(300, 'warning-unary-request-duration'),
    warningApplyMs: number('warning-apply-duration'),
    maxTxnOps: number('max-txn-ops'),
    maxRequestBytes: checkRequestBytes(number('max-request-bytes')),
    maxConcurrentStreams: Math.min(positiveOr(UINT32_MAX, 'max-concurrent-streams'), UINT32_MAX),
    keepaliveMinTimeMs: number('grpc-keepalive-min-time'),
    keepaliveIntervalMs: number('grpc-keepalive-interval'),
    keepaliveTimeoutMs: number('grpc-keepalive-timeout'),
    compactionBatchLimit: positiveOr(1000, 'compaction-batch-limit'),
    compactionSleepMs: positiveOr(0, 'compaction-sleep-interval') || undefined,
    watchProgressNotifyMs: Math.max(positiveOr(600_000, 'watch-progress-notify-interval'), 100),
    stateComparisonMs: number('corrupt-check-time') > 0 ? number('corrupt-check-time') : undefined,
    ...readDefragmentation(flags),
    reusePort: flags.value('socket-reuse-port') as boolean,
    jwt: parseAuthToken(text('auth-token')),
    simpleTokenTtlMs: 1000 * number('auth-token-ttl'),
    bcryptCost: bcryptCostOf(number('bcrypt-cost')),
    autoCompaction: parseAutoCompaction(text('auto-compaction-mode'), text('auto-compaction-retention')),
    enableGrpcGateway: flags.value('enable-grpc-gateway') as boolean,
    ...peerVersionOf(text('peer-version'), number('max-learners')),
    enableLab: flags.value('enable-lab') as boolean,
    rateLimits: readRateLimits(flags),
    console: readConsole(flags, tls.clientTls),
    cors: allowedOrigins(list('cors')),
    hostWhitelist: list('host-whitelist'),
    ...diagnostics,
    ...logging,
    discovery,
    autopilot: readAutopilot(flags, endpoints, file !== undefined),
    featureGates: featureGates.gates,
    settings: shownSettings(flags),
    notes: [...featureGates.notes, ...notesOf(flags, endpoints)],
  };
}

/** Go's error texts for a file that cannot be read. */
const FILE_PROBLEMS: Readonly<Record<string, (path: string) => string>> = {
  ENOENT: (path) => `open ${path}: no such file or directory`,
  EACCES: (path) => `open ${path}: permission denied`,
  EISDIR: (path) => `read ${path}: is a directory`,
};

function readConfigFile(path: string): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ConfigError(FILE_PROBLEMS[code ?? '']?.(path) ?? message, 1);
  }
  return configTextOf(bytes, path);
}

function configTextOf(bytes: Uint8Array, path: string): string {
  const text = fileText(bytes);
  if (text === undefined) throw new ConfigError(`${path} ${NOT_TEXT}`, 1);
  return text;
}

/** Like {@link readServerConfig}, but loads the YAML parser if a file may be named. */
export async function loadServerConfig(
  argv: readonly string[],
  environment: Environment,
): Promise<ServerCommand> {
  const mayNameFile =
    argv.some((word) => word.includes('config-file')) || variableValue(environment, 'config-file');
  const parseFile = mayNameFile ? (await import('./config-file.ts')).parseConfigFile : undefined;
  return readServerConfig(argv, environment, parseFile);
}

/** Reads the command line and the environment, or the file that they name, which needs `parseFile`. Throws {@link ConfigError}. */
export function readServerConfig(
  argv: readonly string[],
  environment: Environment,
  parseFile?: typeof parseConfigFile,
): ServerCommand {
  let parsed: ParsedFlags;
  try {
    parsed = parseFlags(KNOWN_FLAGS, argv);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    const { message, given } = error;
    throw new ConfigError(given ? `${message}; ${wantedForm(given.spec, given.text, AS_FLAG)}` : message, 2);
  }
  if (parsed.help) return { kind: 'help' };
  const [word] = parsed.rest;
  if (word !== undefined) {
    const [command] = similarNames(word, ['init', 'join', 'rotate', 'gateway', 'grpc-proxy']);
    const suggestion =
      command === undefined
        ? flagSuggestion(word, ['help', ...KNOWN_FLAGS.keys()])
        : ` (did you mean "quoin ${command}"?)`;
    throw new ConfigError(`${JSON.stringify(word)} is not a valid flag${suggestion}`, 1);
  }
  if (parsed.given.get('version') === true) return { kind: 'version' };
  const path = configFileOf(parsed, environment);
  const file =
    path === undefined ? undefined : must(parseFile, 'a file has a parser')(readConfigFile(path), path);
  const flags =
    file === undefined ? resolveFlags(parsed, environment) : resolveFile(path!, file, parsed, environment);
  try {
    const clusterFile = readClusterSetting(flags, environment);
    const common = {
      ...toConfig(flags, clusterFile?.current),
      ...readBackup(flags, environment, clusterFile),
      clusterFile,
      tlsSan: parseTlsSan(flags.value('tls-san') as readonly string[]),
    };
    checkCertificateDemands(common, common.restore?.isStandby === true);
    const { notes: passwordNotes, ...root } = readRootConfig(flags, environment, parsed.given, clusterFile);
    const config = withListFile({ ...common, ...root }, flags, path, parseFile);
    const ignored = [...passwordNotes, ...ignoredSettingNotes(config, flags, environment)];
    return { kind: 'run', config, flags: { ...flags, notes: [...flags.notes, ...ignored] } };
  } catch (error) {
    if (error instanceof UrlError || error instanceof AuthTokenError) {
      const flag = error instanceof UrlError ? keyWithUrl(error, file) : 'auth-token';
      throw explained(new SettingError(error.message, flag), file, environment);
    }
    throw error instanceof ConfigError ? explained(error, file, environment) : error;
  }
}

/** Lets the autopilot follow the list in the configuration file. */
function withListFile(
  config: ServerConfig,
  flags: ResolvedFlags,
  path: string | undefined,
  parseFile: typeof parseConfigFile | undefined,
): ServerConfig {
  if (config.autopilot === undefined || path === undefined || flags.value('initial-cluster') === '')
    return config;
  const parse = (bytes: Uint8Array): AutopilotConfig['candidates'] =>
    changedCandidates(flags, config, parseFile!(configTextOf(bytes, path), path).values);
  return { ...config, autopilot: { ...config.autopilot, listFile: { path, parse } } };
}

/** A name is wrong in a URL to listen on, and right in the same URL to advertise, so `listen-` keys come first. */
function keyWithUrl({ url }: UrlError, file: ConfigFile | undefined): string {
  const keys = [...(file?.values ?? [])]
    .filter(([key]) => /-urls$|^initial-cluster$/.test(key))
    .filter(([, value]) =>
      String(value)
        .split(/[,=]/)
        .some((each) => url !== '' && each.trim() === url),
    )
    .map(([key]) => key);
  return keys.find((key) => key.startsWith('listen-')) ?? keys[0] ?? '';
}

/** Adds the line of the setting that an error names, and its advice. etcd's text stays in front, for scripts that match it. */
function explained(error: ConfigError, file: ConfigFile | undefined, environment: Environment): ConfigError {
  const setting = error instanceof SettingError ? error : undefined;
  const named = setting ? [setting.flag] : (error.message.match(/(?<=--)[a-z][\w-]*/g) ?? []);
  const position = named.map((flag) => file?.positions.get(flag)).find(Boolean);
  const isVariable = setting !== undefined && variableValue(environment, setting.flag) !== undefined;
  const advice = setting?.advice(file ? AS_KEY : isVariable ? AS_VARIABLE : AS_FLAG);
  const message = `${error.message}${position ? ` (${position})` : ''}${advice ? `; ${advice}` : ''}`;
  return new ConfigError(message, error.exitCode, error.isPlain);
}

/** Outside of bcrypt's range etcd takes the default. */
function bcryptCostOf(cost: number): number {
  return cost >= BCRYPT_COST_MIN && cost <= BCRYPT_COST_MAX ? cost : BCRYPT_COST_DEFAULT;
}

function readMemory(flags: ResolvedFlags): Pick<ServerConfig, 'memoryLimitBytes' | 'locksDatabase'> {
  return {
    memoryLimitBytes: parseMemoryLimit(flags.value('memory-limit') as string),
    locksDatabase: flags.value('memory-mlock') as boolean,
  };
}
