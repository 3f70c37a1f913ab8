/**
 * Reads an address to listen on as Go does; Node.js would take the resolver's first response, and IPv4 alone for
 * `0.0.0.0`.
 */
import { rmSync, statSync } from 'node:fs';
import { connect, type ListenOptions, type Server } from 'node:net';
import { resolveHost } from './host-resolver.ts';

export type ListenTarget =
  { readonly host: string; readonly port: number; readonly reusePort?: boolean } | { readonly path: string };

const ANY_IPV4 = '0.0.0.0';
const ANY = '::';

/** Error codes that mean that the system has no IPv6. */
const NO_IPV6: ReadonlySet<string | undefined> = new Set(['EAFNOSUPPORT', 'EADDRNOTAVAIL', 'EINVAL']);

const BACKLOG_CONNECTIONS = 4096;

function listen(server: Server, options: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    // Workers of node:cluster would otherwise share one port, and their separate stores would take turns at it.
    server.listen({ ...options, exclusive: true, backlog: BACKLOG_CONNECTIONS }, () => {
      server.off('error', reject);
      resolve();
    });
  });
}

/** Listens on the target. Rejects if the address cannot be bound. */
export async function bind(server: Server, target: ListenTarget): Promise<void> {
  if ('path' in target) {
    await removeDeadSocket(target.path);
    return listen(server, target);
  }
  const { host } = target;
  if (host !== ANY_IPV4) {
    return listen(server, { ...target, host: host === 'localhost' ? await resolveHost(host) : host });
  }
  try {
    // The wildcard address covers both families, however it was written.
    await listen(server, { ...target, host: ANY });
  } catch (error) {
    if (!NO_IPV6.has((error as NodeJS.ErrnoException).code)) throw error;
    await listen(server, target);
  }
}

/**
 * A killed process leaves its socket behind, which keeps others from listening there. One with a live listener stays.
 */
async function removeDeadSocket(path: string): Promise<void> {
  if (statSync(path, { throwIfNoEntry: false })?.isSocket() !== true) return;
  const isDead = await new Promise<boolean>((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(false);
    });
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
  });
  if (isDead) rmSync(path, { force: true });
}
