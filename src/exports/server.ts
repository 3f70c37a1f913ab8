/**
 * `quoin`: a server in this process.
 *
 *     import { startServer } from 'quoin';
 *
 *     await using server = await startServer({ dataDir: 'data' });
 *     console.log(server.endpoints);
 *
 * It serves etcd's v3 API like the program of that name, by the same code. It installs no signal handlers and never ends
 * the process.
 */
import { ConfigError } from '../embed/config/config-error.js';
import { readServerConfig, type ServerConfig } from '../embed/config/server-config.js';
import { openInMemory } from '../embed/memory-storage.js';
import { Server, type ServerEnd } from '../embed/server.js';
import { openOnDisk } from '../embed/storage.js';
import type { LogLevel, LogSink } from '../platform/index.js';

export { ConfigError } from '../embed/config/config-error.js';
export type { ServerEnd } from '../embed/server.js';
export { API_VERSION, QUOIN_VERSION } from '../wire/index.js';

export type FlagOption = string | number | boolean | readonly string[];

export interface ServerOptions {
  /** Folder of the data. Default: `<name>.etcd` in the working directory. */
  readonly dataDir?: string;
  /** Keep everything in memory: nothing is written, and all is gone with the server. */
  readonly memory?: boolean;
  /** Default: `default`. */
  readonly name?: string;
  /**
   * URLs to serve clients on; port 0 takes a free one, which `endpoints` then has. Default: `http://127.0.0.1:2379`,
   * and in memory a free port.
   */
  readonly listen?: string | readonly string[];
  /**
   * All other flags of the command line, by etcd's names: `{ 'quota-backend-bytes': 8 * 2 ** 30 }`. A member of a
   * cluster needs `listen-peer-urls`; without it no other can join.
   */
  readonly flags?: Readonly<Record<string, FlagOption>>;
  /** Takes the lines of the log. Default: they are dropped. */
  readonly log?: (level: LogLevel, message: string, fields: Readonly<Record<string, unknown>>) => void;
}

export interface RunningServer extends AsyncDisposable {
  /** URLs that clients reach it at. */
  readonly endpoints: readonly string[];
  /** Resolves when the server has ended, and says why: it was closed, removed from its cluster, or failed. */
  readonly ended: Promise<ServerEnd>;
  /** Answers what is under way, then closes everything. */
  close(): Promise<void>;
}

const LISTEN_DEFAULT = 'http://127.0.0.1:2379';
const LISTEN_ANYWHERE = 'http://127.0.0.1:0';

/**
 * Resolves once the server serves; in a cluster that is when a majority of the members is there. Rejects with
 * {@link ConfigError} for options that cannot be, and with the reason if it cannot start.
 */
export async function startServer(options: ServerOptions = {}): Promise<RunningServer> {
  const config = configOf(options);
  const { log = () => {} } = options;
  const sink: LogSink = { log: (level, message, fields = {}) => log(level, message, fields) };
  for (const note of config.notes) sink.log(note.level, note.message, note.fields);
  const openStorage = options.memory === true ? openInMemory : openOnDisk;
  const server = new Server({ config, log: sink, openStorage });
  await server.start();
  const close = (): Promise<void> => server.close();
  return { endpoints: server.clientUrls, ended: server.ended, close, [Symbol.asyncDispose]: close };
}

function configOf({ dataDir, memory = false, name, listen, flags = {} }: ServerOptions): ServerConfig {
  const urls = listen ?? (memory ? LISTEN_ANYWHERE : LISTEN_DEFAULT);
  const given: Record<string, FlagOption> = {
    'listen-client-urls': urls,
    'advertise-client-urls': urls,
    ...(dataDir !== undefined && { 'data-dir': dataDir }),
    ...(name !== undefined && { name }),
    ...flags,
  };
  const words = Object.entries(given).map(([flag, value]) => `--${flag}=${textOf(value)}`);
  const command = readServerConfig(words, {});
  if (command.kind !== 'run') throw new ConfigError(`--${command.kind} is for the command line`, 1);
  const { config } = command;
  if (memory && (config.autoTls.clients || config.autoTls.peers)) {
    throw new ConfigError('certificates that the server makes need a folder: do without memory', 1);
  }
  // Alone, unless a cluster is spoken of.
  return 'listen-peer-urls' in flags ? config : { ...config, listenPeerUrls: [] };
}

function textOf(value: FlagOption): string {
  return typeof value === 'object' ? value.join(',') : String(value);
}
