/**
 * The entry of a proxy in the cluster that it serves, as etcd's proxies make it and its clients' resolvers
 * read it. It expires with the proxy, and is recreated whenever its lease is lost.
 */

import type { Clock, LogSink } from '../../../../base/platform/index.ts';
import type { Client, Lease } from '../../../client/index.ts';

export interface RegistrationOptions {
  /** With the namespace, if there is one. */
  readonly prefix: string;
  readonly address: string;
  readonly hostName: string;
  readonly ttlSeconds: number;
}

const PAUSE_MS = 1000;

export function entryText(address: string, hostName: string): string {
  return JSON.stringify({ Op: 0, Addr: address, Metadata: JSON.stringify({ name: hostName }) });
}

export class Registration {
  readonly #client: Client;
  readonly #options: RegistrationOptions;
  readonly #clock: Clock;
  readonly #log: LogSink;
  #lease: Lease | undefined;
  #isClosed = false;

  constructor(client: Client, options: RegistrationOptions, clock: Clock, log: LogSink) {
    this.#client = client;
    this.#options = options;
    this.#clock = clock;
    this.#log = log;
    void this.#register();
  }

  async #register(): Promise<void> {
    const { prefix, address, hostName, ttlSeconds } = this.#options;
    try {
      const lease = await this.#client.lease({ ttl: ttlSeconds });
      this.#lease = lease;
      await this.#client.put(`${prefix}/${address}`, entryText(address, hostName), { lease });
      this.#log.log('info', 'registered session with lease', { addr: address, 'lease-ttl': ttlSeconds });
      lease.signal.addEventListener('abort', () => this.#again('session expired; creating a new one'));
      if (this.#isClosed) await this.close();
    } catch (error) {
      this.#again(`failed to create a session: ${(error as Error).message}`);
    }
  }

  #again(reason: string): void {
    if (this.#isClosed) return;
    this.#log.log('warn', reason, { addr: this.#options.address });
    this.#clock.setTimer(PAUSE_MS, () => {
      if (!this.#isClosed) void this.#register();
    });
  }

  /** Takes the entry away. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lease?.revoke({ timeoutMs: PAUSE_MS }).catch(() => {});
  }
}
