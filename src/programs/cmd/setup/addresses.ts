/** The URLs that follow from the addresses of a host. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, createServer, isIP, type Server } from 'node:net';
import { canonicalAddress } from '../../../base/stdx/index.ts';
import { CommandError } from '../../tool/command-error.ts';

const CLIENT_PORT = 2379;
/** The peer port and the metrics port follow the client port. */
export const PEER = 1;
export const METRICS = 2;

const CONNECT_MS = 3000;
const LOOPBACK = /^(127\.|::1$)/;
const ADDRESS = /^(?:https:\/\/)?(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d{1,5}))?\/?$/i;

export interface Address {
  readonly host: string;
  /** The client port. */
  readonly port: number;
}

export function parseAddress(text: string, flag: string, defaultPort = CLIENT_PORT): Address {
  const [, inBrackets, plain, digits] =
    ADDRESS.exec(isIP(text.trim()) === 6 ? `[${text.trim()}]` : text.trim()) ?? [];
  const host = canonicalAddress((inBrackets ?? plain ?? '').toLowerCase());
  const port = Number(digits ?? defaultPort);
  const isName = /[a-z]/.test(host) && inBrackets === undefined;
  if (
    !(isName || isIP(host) !== 0) ||
    port < 1 ||
    port + METRICS > 65_535 ||
    ['0.0.0.0', '::'].includes(host)
  )
    throw new CommandError(
      `--${flag} must be the IP address or the name of one host, with or without a port, and not ${JSON.stringify(text)}`,
    );
  return { host, port };
}

export function urlOf({ host, port }: Address, offset = 0, scheme = 'https'): string {
  return `${scheme}://${isIP(host) === 6 ? `[${host}]` : host}:${port + offset}`;
}

export async function listenAt<T extends Server>(
  server: T,
  { host, port }: Address,
  offset: number,
): Promise<T> {
  await once(server.listen(port + offset, host), 'listening');
  return server;
}

async function isOwn(host: string): Promise<boolean> {
  const server = await listenAt(createServer(), { host, port: 0 }, 0).catch(() => undefined);
  server?.close();
  return server !== undefined;
}

/** Many systems resolve their own name to a loopback address, at which no other host could reach them. */
async function ipsOf(host: string): Promise<string[]> {
  if (isIP(host) !== 0) return [host];
  if (host === 'localhost') return ['127.0.0.1'];
  const found = await lookup(host, { all: true }).catch((error: Error) => {
    throw new CommandError(`the name ${host} cannot be resolved: ${error.message}`);
  });
  return found.map(({ address }) => address).filter((ip) => !LOOPBACK.test(ip));
}

/** Returns the host's own addresses among those given. If the first is a name, which may change its address, or is behind NAT, it listens on all. */
export async function listeningFor(addresses: readonly Address[]): Promise<Address[]> {
  const { host: first, port } = addresses[0]!;
  const ips = [...new Set((await Promise.all(addresses.map(({ host }) => ipsOf(host)))).flat())];
  const areOwn = await Promise.all(ips.map(isOwn));
  const own = ips.filter((_, at) => areOwn[at]);
  const isFixed = own.includes(first) || first === 'localhost';
  return (isFixed ? own : [ips.some((ip) => isIP(ip) === 6) ? '::' : '0.0.0.0']).map((host) => ({
    host,
    port,
  }));
}

export async function refuseUsedPorts(listening: readonly Address[]): Promise<void> {
  for (const address of listening) {
    for (const offset of [0, PEER, METRICS]) {
      const server = await listenAt(createServer(), address, offset).catch((error: Error) => {
        throw new CommandError(
          `${error.message}. Stop what listens there, or choose other ports with --address HOST:PORT`,
        );
      });
      await once(server.close(), 'close');
    }
  }
}

/** The first member has no peer that could try its address, so it connects to itself. */
export async function refuseForeignAddress(
  addresses: readonly Address[],
  listening: readonly Address[],
): Promise<void> {
  if (!['0.0.0.0', '::'].includes(listening[0]!.host)) return;
  const [address, ...others] = addresses as [Address, ...Address[]];
  // Not every NAT leads back to the host itself.
  for (const { host } of others) if (isIP(host) !== 0 && !LOOPBACK.test(host) && (await isOwn(host))) return;
  const server = await listenAt(createServer(), listening[0]!, PEER);
  const socket = connect(address.port + PEER, address.host).on('error', () => {});
  try {
    const [accepted] = await once(server, 'connection', { signal: AbortSignal.timeout(CONNECT_MS) });
    accepted.destroy();
  } catch {
    throw new CommandError(
      `${address.host} is not an address of this host, and a connection to its port ${address.port + PEER} does not arrive here. Correct --address. Behind NAT, add the host's own address with a second --address`,
    );
  } finally {
    socket.destroy();
    await once(server.close(), 'close');
  }
}
