/**
 * `quoin`: a server in this process.
 *
 *     import { startServer } from 'quoin';
 *
 *     await using server = await startServer({ dataDir: 'data' });
 *     console.log(server.endpoints);
 *
 * It runs the same code as the `quoin` program. It installs no signal handlers and never exits the process.
 */

import type { LogLevel, LogSink } from '../../base/platform/index.ts';
import {
  BOOLEAN,
  FUNCTION,
  MILLISECONDS,
  OBJECT,
  OptionRules,
  rule,
  SIGNAL,
  STRING,
} from '../../clients/client/index.ts';
import { ConfigError } from '../../host/config/config-error.ts';
import type { ConfigNote } from '../../host/config/resolved-flags.ts';
import { loadServerConfig, type ServerConfig } from '../../host/config/server-config.ts';
import { openInMemory } from '../../host/embed/memory-storage.ts';
import { Server, type ServerEnd } from '../../host/embed/server.ts';
import { openOnDisk } from '../../host/embed/storage.ts';
import { warnOnce } from '../../host/node/client/warnings.ts';
import { systemClock } from '../../host/node/clock.ts';

export { ConfigError } from '../../host/config/config-error.ts';
export type { ServerEnd } from '../../host/embed/server.ts';
export { API_VERSION, QUOIN_VERSION } from '../../rpc/wire/index.ts';

/** The value of a command-line flag. An array is joined with commas. */
export type FlagOption = string | number | boolean | readonly string[];

export interface ServerOptions {
  /** The data directory. Default: `<name>.etcd` in the working directory. */
  readonly dataDir?: string | undefined;
  /** Keeps all data in memory. Nothing is written to disk, and the data are gone when the server closes. */
  readonly memory?: boolean | undefined;
  /**
   * The memory that the server plans with, in bytes or as a text such as `512MiB`. Default: all that the process may
   * use. The server does not resize the JavaScript heap, and assumes that your program needs little of it.
   */
  readonly memoryLimit?: number | string | undefined;
  /** The member's name. Default: `default`. */
  readonly name?: string | undefined;
  /**
   * The URLs to serve clients on. Port 0 takes a free port, which `endpoints` then shows. Default: `http://127.0.0.1:2379`, or a
   * free port with `memory`.
   */
  readonly listen?: string | readonly string[] | undefined;
  /**
   * Any other command-line flags, by etcd's names: `{ 'quota-backend-bytes': 8 * 2 ** 30 }`. A member of a cluster needs
   * `listen-peer-urls`; without it, no other member can join.
   */
  readonly flags?: Readonly<Record<string, FlagOption>> | undefined;
  /** Receives the log. By default it is discarded, and a setting that has no effect causes a process warning. */
  readonly log?:
    | ((level: LogLevel, message: string, fields: Readonly<Record<string, unknown>>) => void)
    | undefined;
  /** Aborts the start, which then rejects with the signal's reason. It has no effect on a server that has started. */
  readonly signal?: AbortSignal | undefined;
  /** Aborts the start after this time, with a `TimeoutError`. By default a member waits for its cluster without a limit. */
  readonly startTimeoutMs?: number | undefined;
}

/** A server that is serving requests. */
export interface RunningServer extends AsyncDisposable {
  /** The URLs at which clients reach it. */
  readonly endpoints: readonly string[];
  /** Resolves when the server has stopped, with the cause: it was closed, was removed from its cluster, or failed. */
  readonly ended: Promise<ServerEnd>;
  /** Finishes the requests in progress, then closes all ports and files. */
  close(): Promise<void>;
}

/** What `startServer` resolves with. */
export interface EmbeddedServer extends RunningServer {
  /**
   * Replaces a single in-memory server with an empty one at the same endpoints: no keys, leases or users, and revision 1. Clients
   * reconnect by themselves. Rejects for a server with a data directory or peers.
   */
  reset(): Promise<void>;
}

const LISTEN_DEFAULT = 'http://127.0.0.1:2379';
const LISTEN_ANYWHERE = 'http://127.0.0.1:0';

const OPTIONS = new OptionRules(
  {
    dataDir: STRING,
    memory: BOOLEAN,
    memoryLimit: rule('a number of bytes or a text', (value) => ['number', 'string'].includes(typeof value)),
    name: STRING,
    listen: rule('a URL or an array of URLs', (value) => [value].flat().every(STRING.accepts)),
    flags: OBJECT,
    log: FUNCTION,
    signal: SIGNAL,
    startTimeoutMs: MILLISECONDS,
  },
  `dataDir dir path directory walDir memory inMemory listen listenClientUrls listenPeerUrls initialCluster peers
  flags tls certFile keyFile auth`.split(/\s+/),
);

/**
 * Starts a server, and resolves when it serves requests. In a cluster, that is when a majority of the members is running. Rejects
 * with a {@link ConfigError} if the options are wrong. After any rejection, its ports and files are free again.
 */
export async function startServer(options: ServerOptions = {}): Promise<EmbeddedServer> {
  checkOptions(options);
  const { config, settingNotes } = await configOf(options);
  const { log = () => {} } = options;
  const sink: LogSink = { log: (level, message, fields = {}) => log(level, message, fields) };
  for (const note of [...settingNotes, ...config.notes]) sink.log(note.level, note.message, note.fields);
  // Without a log, nobody would learn that a setting has no effect.
  if (options.log === undefined) {
    for (const { level, message, fields } of settingNotes)
      if (level === 'warn') warnOnce(`startServer: ${[message, ...Object.values(fields)].join(': ')}`);
  }
  const openStorage = options.memory === true ? openInMemory : openOnDisk;
  let server = new Server({ config, log: sink, openStorage });
  await startUnlessAborted(server, options);
  const endpoints = server.clientUrls;
  const { promise: ended, resolve: end } = Promise.withResolvers<ServerEnd>();
  const follow = (one: Server): void => void one.ended.then((cause) => one === server && end(cause));
  follow(server);
  let resetting: Promise<unknown> = Promise.resolve();
  let isClosed = false;
  const replace = async (): Promise<void> => {
    if (isClosed) throw new Error('the server is closed');
    if (options.memory !== true || config.listenPeerUrls.length > 0) {
      throw new ConfigError('reset() is only for a single server with memory: true', 1);
    }
    const old = server;
    const flags = { ...options.flags, 'listen-client-urls': endpoints };
    server = new Server({
      config: (await configOf({ ...options, listen: endpoints, flags })).config,
      log: sink,
      openStorage,
    });
    follow(server);
    await old.close();
    await server.start();
  };
  const reset = (): Promise<void> => {
    const done = resetting.then(replace);
    resetting = done.catch(() => {});
    return done;
  };
  const close = async (): Promise<void> => {
    isClosed = true;
    await resetting;
    await server.close();
  };
  return { endpoints, ended, reset, close, [Symbol.asyncDispose]: close };
}

function checkOptions(options: ServerOptions): void {
  try {
    OPTIONS.check('startServer', options, warnOnce);
  } catch (error) {
    throw new ConfigError((error as Error).message, 1);
  }
  const runtime = ['Bun', 'Deno'].find((name) => name.toLowerCase() in process.versions);
  const [major, minor] = process.versions.node.split('.').map(Number) as [number, number];
  // npm only warns if Node.js is too old. Bun and Deno report the release that they imitate.
  if (
    runtime === undefined
      ? major < 26 || (major === 26 && minor < 10)
      : Uint8Array.prototype.toHex === undefined
  )
    throw new ConfigError(`Quoin needs Node.js 26.10 or later, but this is ${process.versions.node}.`, 1);
  // The native modules for the database and its lock need more of Node.js than Bun and Deno provide.
  if (runtime !== undefined && options.memory !== true) {
    throw new ConfigError(
      `a server with a data directory needs Node.js. On ${runtime}, use memory: true.`,
      1,
    );
  }
}

async function startUnlessAborted(server: Server, { signal, startTimeoutMs }: ServerOptions): Promise<void> {
  signal?.throwIfAborted();
  const giveUp = new AbortController();
  const forward = (): void => giveUp.abort(signal?.reason);
  const problem = `the server did not start in ${startTimeoutMs} ms. Is a majority of its cluster running?`;
  const timer = startTimeoutMs
    ? systemClock.setTimer(startTimeoutMs, () => giveUp.abort(new DOMException(problem, 'TimeoutError')))
    : undefined;
  signal?.addEventListener('abort', forward);
  giveUp.signal.addEventListener('abort', () => void server.close().catch(() => {}));
  try {
    await server.start();
  } catch (error) {
    if (!giveUp.signal.aborted) throw error;
  } finally {
    timer?.cancel();
    signal?.removeEventListener('abort', forward);
  }
  if (!giveUp.signal.aborted) return;
  await server.close();
  throw giveUp.signal.reason;
}

async function configOf(
  options: ServerOptions,
): Promise<{ config: ServerConfig; settingNotes: readonly ConfigNote[] }> {
  const { dataDir, memory = false, memoryLimit, name, listen, flags = {} } = options;
  const urls = listen ?? (memory ? LISTEN_ANYWHERE : LISTEN_DEFAULT);
  const given: Record<string, FlagOption> = {
    ...((listen !== undefined || !flags['config-file']) && {
      'listen-client-urls': urls,
      'advertise-client-urls': urls,
    }),
    ...(dataDir !== undefined && { 'data-dir': dataDir }),
    ...(name !== undefined && { name }),
    ...(memoryLimit !== undefined && { 'memory-limit': memoryLimit }),
    ...flags,
  };
  const words = Object.entries(given).map(([flag, value]) => `--${flag}=${textOf(value)}`);
  const command = await loadServerConfig(words, {});
  if (command.kind !== 'run') throw new ConfigError(`--${command.kind} is for the command line`, 1);
  const { config } = command;
  if (memory && (config.autoTls.clients || config.autoTls.peers)) {
    throw new ConfigError(
      'auto-tls and peer-auto-tls need a data directory, and cannot be used with memory: true',
      1,
    );
  }
  // The server listens for peers only if the flags ask for it.
  const listenPeerUrls = 'listen-peer-urls' in flags ? config.listenPeerUrls : [];
  return { config: { ...config, listenPeerUrls }, settingNotes: command.flags.notes };
}

function textOf(value: FlagOption): string {
  return typeof value === 'object' ? value.join(',') : String(value);
}
