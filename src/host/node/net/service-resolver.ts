/** SRV records by DNS. */
import { Resolver } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { resolveHost } from './host-resolver.ts';
import { hostPort } from './socket-address.ts';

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

/** A domain of the search list can make a name too long, which is `EBADNAME`. */
function isMissing(outcome: PromiseSettledResult<unknown>): boolean {
  return (
    outcome.status === 'rejected' && ['ENOTFOUND', 'ENODATA', 'EBADNAME'].includes(outcome.reason.cause.code)
  );
}

/**
 * The search list, as resolv.conf(5) defines it: the last `search` or `domain` line, or else the domain of the host's name.
 * Node.js applies it only to addresses.
 */
export function searchListOf(configuration: string, host: string): string[] {
  const lines = configuration.split('\n').map((line) =>
    line
      .replace(/[#;].*/, '')
      .trim()
      .split(/\s+/),
  );
  const line = lines.findLast(
    ([key, first]) => first !== undefined && (key === 'search' || key === 'domain'),
  );
  const domains = line?.slice(1, line[0] === 'domain' ? 2 : undefined) ?? [host.replace(/^[^.]*\.?/, '')];
  return domains.map((domain) => domain.replace(/\.$/, '')).filter((domain) => domain !== '');
}

/** The file is read for each lookup, because it can change while a client runs. */
function systemSearchList(): string[] {
  try {
    return searchListOf(readFileSync('/etc/resolv.conf', 'utf8'), hostname());
  } catch {
    return [];
  }
}

/** Asks the servers of the system, or those that are given as `address:port`. */
export class NodeServiceResolver {
  readonly #resolver = new Resolver();
  readonly #searchList: () => readonly string[];

  constructor(servers: readonly string[] = [], searchList = systemSearchList) {
    this.#searchList = searchList;
    if (servers.length > 0) this.#resolver.setServers(servers);
  }

  /**
   * Returns the outcome for each of the names, which are one cluster's services with and without TLS, and so must come from one domain.
   * The literal names go first, whatever `ndots` says, so the list cannot change the meaning of a name that exists. Any
   * other failure ends the search, because a later domain could name another cluster.
   */
  async services(names: readonly string[]): Promise<PromiseSettledResult<ServiceRecord[]>[]> {
    const lookUpIn = (suffix: string) => Promise.allSettled(names.map((name) => this.#lookUp(name, suffix)));
    const literal = await lookUpIn('');
    if (!literal.every(isMissing) || names.some((name) => name.endsWith('.'))) return literal;
    for (const domain of this.#searchList()) {
      const outcomes = await lookUpIn(`.${domain}`);
      if (!outcomes.every(isMissing)) return outcomes;
    }
    return literal;
  }

  async #lookUp(name: string, suffix: string): Promise<ServiceRecord[]> {
    const records = await this.#resolver.resolveSrv(name + suffix).catch((error: NodeJS.ErrnoException) => {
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
