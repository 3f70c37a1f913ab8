/** Where the other side of a socket is, as Go writes it. */
import type { Socket } from 'node:net';

/** At a socket of both families IPv4 addresses come in IPv6's clothes. */
function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}

/** `127.0.0.1:40312`, `[::1]:40312`; `@` for a Unix socket, or one that has closed. */
export function addressOf({ remoteAddress, remotePort }: Socket): string {
  if (remoteAddress === undefined) return '@';
  return hostPort(plainAddress(remoteAddress), remotePort ?? 0);
}

export function hostPort(host: string, port: number): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
