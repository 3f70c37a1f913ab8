/** SRV records by DNS. */
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { resolveHost } from './host-resolver.js';
import { hostPort } from './socket-address.js';

export interface ServiceRecord {
  readonly host: string;
  readonly port: number;
  readonly priority: number;
  readonly weight: number;
}

const DNS_PORT = 53;

/** Go's error texts for the resolver's codes. */
const ERROR_TEXTS: Readonly<Record<string, string>> = {
  ENOTFOUND: 'no such host',
  ENODATA: 'no such host',
  ESERVFAIL: 'server misbehaving',
  ETIMEOUT: 'i/o timeout',
  ECONNREFUSED: 'connection refused',
};

/** Asks the servers of the system, or those that are given as `address:port`. */
export class NodeServiceResolver {
  readonly #resolver = new Resolver();

  constructor(servers: readonly string[] = []) {
    if (servers.length > 0) this.#resolver.setServers(servers);
  }

  async services(name: string): Promise<ServiceRecord[]> {
    const records = await this.#resolver.resolveSrv(name).catch((error: NodeJS.ErrnoException) => {
      const text = ERROR_TEXTS[error.code ?? ''] ?? error.message;
      throw new Error(`lookup ${name} on ${this.#server}: ${text}`, { cause: error });
    });
    return records.map(({ name: host, port, priority, weight }) => ({ host, port, priority, weight }));
  }

  /** The first one is asked first. */
  get #server(): string {
    const [server = ''] = this.#resolver.getServers();
    return isIP(server) === 0 ? server : hostPort(server, DNS_PORT);
  }

  address(host: string): Promise<string> {
    return resolveHost(host);
  }
}
