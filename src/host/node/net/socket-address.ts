/** Formats a socket's remote address as Go does. */
import type { Socket } from 'node:net';

/** A dual-stack socket reports IPv4 addresses as IPv4-mapped IPv6 addresses. */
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
