/** The members behind a gRPC proxy, and the connections to them. */

import type { LogSink } from '../../../base/platform/index.ts';
import {
  Client,
  Engine,
  type EngineOptions,
  parseEndpoints,
  syncEndpoints,
} from '../../../clients/client/index.ts';
import { nodePorts } from '../../../host/node/client/node-ports.ts';
import { followPlan } from '../../../host/node/runtime/memory-limit.ts';
import { ReloadingFiles } from '../../../host/node/tls/reloading-files.ts';
import { settingsToConnect } from '../../../host/node/tls/settings.ts';
import { CommandLineError, type Settings } from './command-line.ts';
import { discoveredMembers, urlOf } from './discovered-members.ts';
import { noteIgnored } from './ignored-flags.ts';
import { tlsToMembers } from './proxy-tls.ts';

/** The same interval as the client's. etcd allows one ping every five seconds. */
const PING_INTERVAL_MS = 5000;

/**
 * A member may send this much to a watch that the proxy has paused for a slow caller. Several such watches must fit in the
 * proxy's budget for responses.
 */
function streamWindowBytes(): number {
  return Math.min(16 << 20, Math.max(512 << 10, Math.floor(followPlan()().queueBytes / 16)));
}

export class ProxiedMembers {
  /** Carries the callers' requests. */
  readonly engine: Engine;
  /** Makes the proxy's own requests. */
  readonly client: Client;
  readonly #files: () => ReloadingFiles;
  readonly #log: LogSink;
  #syncing: NodeJS.Timeout | undefined;

  private constructor(
    options: EngineOptions,
    files: () => ReloadingFiles,
    hasTlsSettings: boolean,
    log: LogSink,
  ) {
    const ports = { ...nodePorts({ files, hasTlsSettings }), streamWindowBytes: streamWindowBytes() };
    this.engine = new Engine(options, ports);
    this.client = new Client(options, ports);
    this.#files = files;
    this.#log = log;
  }

  static async find(settings: Settings, log: LogSink): Promise<ProxiedMembers> {
    const given = tlsToMembers(settings, log);
    const discovered = await discoveredMembers(settings, settings.text('cacert'), log);
    const endpoints = discovered.length > 0 ? discovered.map(urlOf) : settings.list('endpoints');
    if (endpoints.length === 0) throw new CommandLineError('no endpoints found');
    // An endpoint with a password must be refused before it is logged.
    parseEndpoints(endpoints);
    for (const endpoint of endpoints.filter((each) => /^(http|unix):\/\//.test(each)))
      noteIgnored(settings, ['cacert', 'cert'], `${endpoint} is reached in plain text`, log);
    const options = {
      endpoints: given === undefined ? endpoints : endpoints.map(byTls),
      pingIntervalMs: settings.number('dial-keepalive-time') || PING_INTERVAL_MS,
      pingTimeoutMs: settings.number('dial-keepalive-timeout') || PING_INTERVAL_MS,
      pingsWhenIdle: settings.isOn('permit-without-stream'),
      maxRecvMessageBytes: settings.number('max-recv-bytes'),
      userAgent: 'quoin-grpc-proxy',
    };
    let files = given;
    const plain = { caFile: '', certFile: '', keyFile: '', skipVerify: false };
    // An endpoint may use `https:` without any TLS flag. The system's authorities are then trusted.
    const members = new ProxiedMembers(
      options,
      () => (files ??= new ReloadingFiles(settingsToConnect(plain), log)),
      given !== undefined,
      log,
    );
    members.#sync(settings.number('endpoints-auto-sync-interval'));
    return members;
  }

  /** For requests by HTTP. */
  get files(): ReloadingFiles {
    return this.#files();
  }

  /** Asks the members for their list, now and then. */
  #sync(everyMs: number): void {
    if (everyMs === 0) return;
    this.#syncing = setInterval(async () => {
      try {
        await this.client.syncEndpoints();
        await syncEndpoints(this.engine, (options) => this.client.members.list(options), {});
      } catch (error) {
        this.#log.log('warn', 'failed to sync endpoints', { error: (error as Error).message });
      }
    }, everyMs);
  }

  close(): void {
    clearInterval(this.#syncing);
    this.engine.close();
    this.client.close();
  }
}

function byTls(endpoint: string): string {
  return /^\w+:\/\//.test(endpoint) ? endpoint : `https://${endpoint}`;
}
