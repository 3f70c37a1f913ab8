/** The client that a command uses. It is built from the global flags on first use. */
import { accessSync, constants } from 'node:fs';
import type { ParsedCommand, ToolFlagValue } from '../../base/flags/pflag.ts';
import type { HttpClient } from '../../base/platform/index.ts';
import { type Client, mayFollow, parseEndpoint, parseEndpoints } from '../../clients/client/index.ts';
import type { ClientOptions } from '../../host/node/client/client-options.ts';
import { connectRpc, type RpcClient } from '../../host/node/client/rpc-client.ts';
import type { TlsSource } from '../../host/node/tls/reloading-files.ts';
import { CommandError } from '../tool/command-error.ts';
import { fileProblem } from '../tool/file-problem.ts';
import { isEtcdError } from './failures.ts';
import { checkFormat } from './print/view.ts';
import type { Terminal } from './terminal.ts';

export type Settings = ReadonlyMap<string, ToolFlagValue>;

/** gRPC for Go never pings more often, whatever `--keepalive-time` says; etcd closes connections that do. */
const PING_INTERVAL_MS_MIN = 10_000;

/** The setting with the PEM of the cluster file's CA. No flag sets it. */
export const DERIVED_CA = 'derived-ca';

/** The setting with the certificate and the key of an access file, in PEM. No flag sets it. */
export const ACCESS_PAIR = 'access-pair';
/** The setting with root's password from before a rotation of the secret. No flag sets it. */
export const FORMER_PASSWORD = 'former-password';

/** The setting with the endpoints among a command's words, which add to those that DNS lists. No flag sets it. */
export const ENDPOINT_WORDS = 'endpoint-words';
/** The setting by which those replace the ones that DNS lists. The domain still decides about TLS. */
export const SKIPS_DISCOVERY = 'skips-discovery';

/** True if the command logs in with the password or the certificate that `--cluster-file` gives. */
export function usesFileLogin({ given }: Pick<ParsedCommand, 'given'>): boolean {
  return (
    given.has('cluster-file') &&
    !['user', 'password', 'auth-jwt-token', 'cert'].some((flag) => given.has(flag))
  );
}

export class Connection {
  readonly #settings: Settings;
  readonly #given: ReadonlySet<string>;
  readonly #terminal: Terminal;
  readonly #ending = new AbortController();
  #client: Promise<RpcClient> | undefined;
  #wholeClient: Promise<Client> | undefined;

  constructor(settings: Settings, given: ReadonlySet<string>, terminal: Terminal) {
    this.#terminal = terminal;
    this.#settings = settings;
    this.#given = given;
  }

  client(): Promise<RpcClient> {
    return (this.#client ??= this.#open().then(connectRpc));
  }

  /** Returns the full client with locks and elections, which takes longer to load. */
  wholeClient(): Promise<Client> {
    return (this.#wholeClient ??= this.#open().then(async (options) => {
      const { connectTool } = await import('../../host/node/client/connect.ts');
      return connectTool(options);
    }));
  }

  get ending(): AbortSignal {
    return this.#ending.signal;
  }

  /** The endpoints of `--endpoints` or DNS, as they are written there. */
  get endpoints(): Promise<readonly string[]> {
    return endpointsOf(this.#settings, this.#given, this.#terminal);
  }

  /** Returns the address for a request to one endpoint, with TLS if the flags ask for it. */
  addressOf(endpoint: string): string {
    const isPlain = /^\w+:/.test(endpoint) && !/^[^/]+:\d+$/.test(endpoint);
    return isPlain || tlsOptions(this.#settings, this.#given) === undefined
      ? endpoint
      : `https://${endpoint}`;
  }

  /** Resolves with a test of whether the credentials may be sent to a URL that a member advertises. */
  async mayAsk(): Promise<(url: string) => boolean> {
    if (!hasLogin(this.#settings)) return () => true;
    const parsed = (endpoint: string) => parseEndpoint(this.addressOf(endpoint));
    const named = (await this.endpoints).map(parsed);
    const hasTlsSettings = tlsOptions(this.#settings, this.#given) !== undefined;
    return (url) => mayFollow(parsed(url), named, hasTlsSettings);
  }

  /** With the same files as the client. */
  async http(): Promise<HttpClient> {
    const { NodeHttpClient } = await import('../../host/node/http/http-client.ts');
    return new NodeHttpClient(await openFiles(tlsOptions(this.#settings, this.#given) ?? {}));
  }

  async close(): Promise<void> {
    this.#ending.abort();
    for (const opened of [this.#client, this.#wholeClient]) {
      const client = await opened?.catch(() => undefined);
      client?.close();
    }
  }

  async #open(): Promise<ClientOptions> {
    checkFormat(this.#settings.get('write-out') as string);
    const options = await clientOptions(this.#settings, this.#given, this.#terminal);
    if (options.tls !== undefined) await checkUsable(options.tls);
    const former = this.#settings.get(FORMER_PASSWORD) as string | undefined;
    return former === undefined ? options : withRootLogin(options, former);
  }
}

/** Root keeps its former password until the last host has dropped the old secret. The token spares a second login. */
async function withRootLogin(options: ClientOptions, former: string): Promise<ClientOptions> {
  const { user, ...anonymous } = options;
  const client = connectRpc(anonymous);
  try {
    return { ...options, token: (await client.rpc.auth.authenticate(user!)).token };
  } catch (error) {
    const isRefused = isEtcdError(error) && error.reason === 'AUTH_FAILED';
    return isRefused ? { ...options, user: { ...user!, password: former } } : options;
  } finally {
    client.close();
  }
}

type Tls = NonNullable<ClientOptions['tls']>;

async function openFiles(tls: Tls): Promise<TlsSource> {
  const { ReloadingFiles } = await import('../../host/node/tls/reloading-files.ts');
  const { settingsToConnect } = await import('../../host/node/tls/settings.ts');
  const { caFile = '', certFile = '', keyFile = '', skipVerify = false } = tls;
  const files = new ReloadingFiles(settingsToConnect({ caFile, certFile, keyFile, skipVerify }), {
    log: () => {},
  });
  // The files have been checked, but what is in memory needs another source.
  return (tls.ca ?? tls.cert) === undefined
    ? files
    : (await import('../../host/node/client/tls-options.ts')).sourceOf(tls)();
}

/** Reports errors in the TLS files immediately, because retrying the connection would not fix them. */
export async function checkUsable(tls: Tls): Promise<void> {
  try {
    await openFiles(tls);
  } catch (error) {
    if ((error as Error).name !== 'TlsFileError') throw error;
    throw new CommandError((error as Error).message, 128);
  }
}

async function clientOptions(
  settings: Settings,
  given: ReadonlySet<string>,
  terminal: Terminal,
): Promise<ClientOptions> {
  const endpoints = await endpointsOf(settings, given, terminal);
  if (endpoints.length === 0 && given.has('cluster-file') && !given.has('endpoints'))
    throw new CommandError(
      '--cluster-file names a backup file, which does not open the cluster. Name an access file',
      128,
    );
  if (endpoints.length === 0) throw new CommandError('etcdclient: no available endpoints', 2);
  const number = (name: string): number => settings.get(name) as number;
  const limit = (name: string): number => (number(name) > 0 ? number(name) : Number.POSITIVE_INFINITY);
  const tls = tlsOptions(settings, given);
  const ask = (): Promise<string> => terminal.readPassword('Password: ');
  const user = await userOf(settings.get('user') as string, settings.get('password') as string, ask);
  const token = (settings.get('auth-jwt-token') as string).trim();
  return {
    endpoints,
    openTelemetry: false,
    timeoutMs: number('command-timeout'),
    dialTimeoutMs: limit('dial-timeout'),
    pingIntervalMs: Math.max(limit('keepalive-time'), PING_INTERVAL_MS_MIN),
    pingTimeoutMs: limit('keepalive-timeout'),
    ...(number('max-request-bytes') > 0 ? { maxSendMessageBytes: number('max-request-bytes') } : {}),
    ...(number('max-recv-bytes') > 0 ? { maxRecvMessageBytes: number('max-recv-bytes') } : {}),
    ...(token === '' ? {} : { token }),
    ...(user === undefined ? {} : { user }),
    ...(tls === undefined ? {} : { tls }),
  };
}

/** Templates leave spaces and empty items in such lists. */
export function listedEndpoints(items: readonly string[]): string[] {
  return items.map((item) => item.trim()).filter((item) => item !== '');
}

const hasLogin = (settings: Settings): boolean =>
  settings.get('user') !== '' || settings.get('auth-jwt-token') !== '';

/** The endpoints of `--endpoints`, or those that DNS has for the domain. */
export async function endpointsOf(
  settings: Settings,
  given: ReadonlySet<string>,
  terminal: Terminal,
): Promise<readonly string[]> {
  const domain = settings.get('discovery-srv') as string;
  const listed = listedEndpoints(settings.get('endpoints') as readonly string[]);
  // Commands print their endpoints, so one with a password is refused before they begin.
  if (listed.some((endpoint) => endpoint.includes('@'))) parseEndpoints(listed);
  if (domain === '' || settings.get(SKIPS_DISCOVERY) === true) return listed;
  const { findByServiceRecords } = await import('../../host/node/client/service-records.ts');
  const name = settings.get('discovery-srv-name') as string;
  let found: string[];
  try {
    found = await findByServiceRecords({ domain, name });
  } catch (error) {
    throw new CommandError((error as Error).message);
  }
  // The flag is on by default, which is no consent to send credentials in plain text when TLS was asked for.
  const guardsLogin =
    !given.has('insecure-discovery') && hasLogin(settings) && tlsOptions(settings, given) !== undefined;
  if (guardsLogin || settings.get('insecure-discovery') !== true) {
    for (const endpoint of found.filter((each) => !each.startsWith('https://'))) {
      // Add the trailing dot of a fully qualified DNS name.
      const written = JSON.stringify(endpoint.replace(/(?=:\d+$)/, '.'));
      terminal.note(`ignoring discovered insecure endpoint ${written}`);
    }
    found = found.filter((endpoint) => endpoint.startsWith('https://'));
  }
  const words = (settings.get(ENDPOINT_WORDS) ?? []) as readonly string[];
  return found.length === 0 ? listed : [...found, ...words.filter((word) => !found.includes(word))];
}

function tlsOptions(settings: Settings, given: ReadonlySet<string>): ClientOptions['tls'] | undefined {
  const files = { cert: '', key: '', cacert: '' };
  for (const name of ['cert', 'key', 'cacert'] as const) {
    files[name] = settings.get(name) as string;
    if (files[name] === '' && given.has(name)) {
      throw new CommandError(`empty string is passed to --${name} option`, 128);
    }
  }
  const skipVerify = settings.get('insecure-skip-tls-verify') as boolean;
  // Members that DNS names must then have the domain in their certificates.
  const domain =
    settings.get('insecure-discovery') === false ? (settings.get('discovery-srv') as string) : '';
  const ca = settings.get(DERIVED_CA) as string | undefined;
  const [cert, key] = (settings.get(ACCESS_PAIR) ?? []) as readonly string[];
  const isAsked =
    ca !== undefined ||
    skipVerify ||
    domain !== '' ||
    settings.get('insecure-transport') === false ||
    Object.values(files).some((file) => file !== '');
  if (!isAsked) return undefined;
  return {
    ...tlsOf(files, skipVerify),
    ...(ca && { ca }),
    ...(cert && { cert, key }),
    ...(domain === '' ? {} : { serverName: domain }),
  };
}

/** Looks at the files first, so that a wrong path is an error of its own. */
export function tlsOf(
  { cert, key, cacert }: { readonly cert: string; readonly key: string; readonly cacert: string },
  skipVerify: boolean,
): NonNullable<ClientOptions['tls']> {
  if ((cert === '') !== (key === '')) {
    throw new CommandError(`KeyFile and CertFile must both be present[key: ${key}, cert: ${cert}]`, 128);
  }
  for (const file of [cert, key, cacert]) if (file !== '') checkReadable(file);
  return {
    ...(cacert === '' ? {} : { caFile: cacert }),
    ...(cert === '' ? {} : { certFile: cert, keyFile: key }),
    skipVerify,
  };
}

function checkReadable(path: string): void {
  try {
    accessSync(path, constants.R_OK);
  } catch (error) {
    throw new CommandError(`open ${path}: ${fileProblem(error)}`, 128);
  }
}

/**
 * Reads `name:password`, or only the name if the password is given separately. A missing password is prompted
 * for.
 */
export async function userOf(
  user: string,
  password: string,
  ask: () => Promise<string>,
): Promise<{ name: string; password: string } | undefined> {
  if (user === '') return undefined;
  if (password !== '') return { name: user, password };
  const colon = user.indexOf(':');
  if (colon >= 0) return { name: user.slice(0, colon), password: user.slice(colon + 1) };
  return { name: user, password: await ask() };
}
