/**
 * Chooses the proxy for a URL. The rules follow Go's, because the environment variables on an etcd host were written
 * for those.
 */
import { BlockList, isIP } from 'node:net';

export interface Route {
  readonly proxy: URL | undefined;
  /** Follows the server's name in a message. It has no password. */
  readonly note: string;
}

const DIRECT: Route = { proxy: undefined, note: '' };

/** A proxy would take these for its own host. */
const THIS_HOST = ['localhost', '127.0.0.0/8', '0.0.0.0', '::1'];

export function routeTo(target: URL, environment: NodeJS.ProcessEnv): Route {
  const nameOf = (upper: string): string => (environment[upper] ? upper : upper.toLowerCase());
  const isSecure = target.protocol === 'https:';
  const variable = nameOf(isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const value = environment[variable]?.trim();
  if (!value) return DIRECT;
  const host = target.hostname.replace(/^\[|\]$|\.$/g, '');
  const port = target.port || (isSecure ? '443' : '80');
  const exceptions = environment[nameOf('NO_PROXY')]?.toLowerCase().match(/[^\s,]+/g) ?? [];
  if ([...THIS_HOST, ...exceptions].some((entry) => covers(entry, host, port))) return DIRECT;
  const proxy = parseProxy(value);
  // The environment variable may be set for other programs, as with SOCKS, on a host that can reach the server.
  if (proxy === undefined)
    return { proxy, note: ` (${variable} is ignored: it is not an http:// or https:// URL)` };
  return { proxy, note: ` through the proxy ${proxy.origin} (${variable})` };
}

function parseProxy(value: string): URL | undefined {
  try {
    const url = new URL(value.includes('://') ? value : `http://${value}`);
    // An unescaped `/`, `?` or `#` in a password makes its first part look like the host, which messages would show.
    if ((url.pathname + url.search + url.hash).includes('@')) return undefined;
    return ['http:', 'https:'].includes(url.protocol) ? url : undefined;
  } catch {
    return undefined;
  }
}

/** An entry is `*`, a range of addresses, or an address or a domain with an optional port. */
function covers(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) return isWithin(host, network, Number(bits));
  const [, name = entry, onlyPort = port] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  if (onlyPort !== port) return false;
  const bare = name.replace(/^\[|\]$|^\*?\.|\.$/g, '');
  if (isIP(bare) !== 0) return isWithin(host, bare, isIP(bare) === 4 ? 32 : 128);
  return host === bare || host.endsWith(`.${bare}`);
}

function isWithin(host: string, network: string, bits: number): boolean {
  const version = isIP(network);
  if (version === 0 || version !== isIP(host) || bits > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const range = new BlockList();
  range.addSubnet(network, bits, family);
  return range.check(host, family);
}
