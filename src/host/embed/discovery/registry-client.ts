/** The client for v3 discovery. It retries the registry's endpoints until one responds. */

import type { LogSink } from '../../../base/platform/index.ts';
import { must } from '../../../base/stdx/index.ts';
import { Client, type ErrorReason, EtcdError, type Keyspace } from '../../../clients/client/index.ts';
import type { RegistryDiscovery } from '../../config/discovery.ts';
import { isSecure, parseMemberUrl } from '../../config/urls.ts';
import { nodePorts } from '../../node/client/node-ports.ts';
import { systemClock } from '../../node/clock.ts';
import { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import { settingsToConnect } from '../../node/tls/settings.ts';
import type { Registry, RegistryKey } from './discover-by-registry.ts';
import { DiscoveryError } from './discover-cluster.ts';

/** The interval for polling the registrations. */
const POLL_MS = 500;
/** etcd's: the pause doubles with each failure, eight times. */
const BACK_OFF_MS = 1000;
const BACK_OFF_DOUBLINGS_MAX = 8;

/** The errors that are worth a retry, later or at another endpoint. */
const PASSING: ReadonlySet<ErrorReason> = new Set<ErrorReason>([
  'CONNECTION_LOST',
  'DEADLINE_EXCEEDED',
  'LEADER_CHANGED',
  'NO_LEADER',
  'STOPPED',
  'TIMEOUT',
  'TIMEOUT_CONNECTION_LOST',
  'TIMEOUT_LEADER_FAILED',
  'UNREACHABLE',
]);

export class RegistryClient implements Registry {
  readonly #client: Client;
  readonly #log: LogSink;

  /** Throws if a file that is needed cannot be used: no later attempt would do better. */
  constructor(options: RegistryDiscovery, log: LogSink) {
    const { endpoints, files, user, password, dialTimeoutMs, requestTimeoutMs } = options;
    this.#log = log;
    const isNeeded = endpoints.some((endpoint) => isSecure(parseMemberUrl(endpoint)));
    const reloading = isNeeded ? new ReloadingFiles(settingsToConnect(files), log) : undefined;
    const ports = nodePorts({ files: () => must(reloading, 'some endpoint is secure') });
    const login = user === '' ? undefined : { name: user, password };
    this.#client = new Client({ endpoints, user: login, dialTimeoutMs, timeoutMs: requestTimeoutMs }, ports);
  }

  async read(key: string, isPrefix: boolean): Promise<readonly RegistryKey[]> {
    const entries = await this.#ask(async (keys) => {
      if (isPrefix) return keys.list({ startsWith: key }).toArray();
      const entry = await keys.get(key);
      return entry === undefined ? [] : [entry];
    });
    return entries.map(({ key: name, value, createRevision }) => ({ key: name, value, createRevision }));
  }

  /** If an attempt with an unknown outcome created the key, it counts as existing. It has the intended value. */
  async create(key: string, value: string): Promise<boolean> {
    const { succeeded } = await this.#ask(() =>
      this.#client.txn({ if: [this.#client.key(key).isAbsent()], do: [this.#client.ops.put(key, value)] }),
    );
    return succeeded;
  }

  pause(): Promise<void> {
    return rest(POLL_MS);
  }

  close(): void {
    this.#client.close();
  }

  async #ask<A>(request: (keys: Keyspace<string>) => Promise<A>): Promise<A> {
    for (let failures = 0; ; failures++) {
      try {
        return await request(this.#client);
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        if (!PASSING.has(error.reason)) throw new DiscoveryError(`discovery: ${error.message}`);
        this.#log.log('warn', 'failed to get from discovery server', { error: error.message });
        await rest(BACK_OFF_MS * 2 ** Math.min(failures, BACK_OFF_DOUBLINGS_MAX));
      }
    }
  }
}

function rest(ms: number): Promise<void> {
  return new Promise((resolve) => void systemClock.setTimer(ms, resolve));
}
