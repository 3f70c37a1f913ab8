/**
 * Connects to a host that may have several addresses, of both families ("Happy Eyeballs", RFC 8305): the next
 * one is tried as soon as one fails, or does not answer at once, and the first that answers is taken. Earlier
 * attempts keep running, because on a high-latency path they all take longer than that delay.
 */
import { connect, isIP, type Socket } from 'node:net';

export type ConnectTarget =
  | { readonly host: string; readonly port: number; readonly localAddress?: string }
  | { readonly path: string };

/** Go's wait before it tries the other family. */
const NEXT_ADDRESS_MS = 300;

/**
 * After this much silence TCP sends ten probes, one per second. Otherwise a caller that waits for a response
 * would not notice that the other machine has lost power.
 */
const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelay: 5000 };

/** Alternates the address families, beginning with that of the resolver's first address. */
function inTurns(addresses: readonly string[]): string[] {
  const family = isIP(addresses[0] ?? '');
  const first = addresses.filter((address) => isIP(address) === family);
  const second = addresses.filter((address) => isIP(address) !== family);
  return first
    .flatMap((address, i) => [address, ...second.slice(i, i + 1)])
    .concat(second.slice(first.length));
}

async function targetsOf(target: ConnectTarget): Promise<readonly ConnectTarget[]> {
  if ('path' in target || isIP(target.host) !== 0) return [target];
  // Only names need DNS.
  const { addressesOf } = await import('./host-resolver.ts');
  return inTurns(await addressesOf(target.host)).map((host) => ({ ...target, host }));
}

/**
 * Rejects with the first address's error. `signal` aborts the attempts. With `isUnref` the socket does not
 * keep the process alive.
 */
export async function dial(target: ConnectTarget, signal?: AbortSignal, isUnref = false): Promise<Socket> {
  const targets = await targetsOf(target);
  signal?.throwIfAborted();
  try {
    return await dialFirst(targets, signal, isUnref);
  } catch (error) {
    if (
      'path' in target ||
      target.localAddress === undefined ||
      (error as NodeJS.ErrnoException).syscall !== 'bind'
    )
      throw error;
    // The address is of the other family, or belongs to a router in front of this host.
    return dial({ host: target.host, port: target.port }, signal, isUnref);
  }
}

/** The first of the targets that answers; earlier ones are preferred. */
export function dialFirst(
  targets: readonly ConnectTarget[],
  signal?: AbortSignal,
  isUnref = false,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const open = new Set<Socket>();
    let next = 0;
    let timer: NodeJS.Timeout | undefined;
    let problem: Error | undefined;
    const finish = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', giveUp);
      for (const socket of open) socket.destroy();
    };
    const giveUp = (): void => {
      finish();
      reject(signal!.reason);
    };
    const begin = (): void => {
      clearTimeout(timer);
      const socket = connect({ ...targets[next++]!, noDelay: true, ...KEEP_ALIVE });
      if (isUnref) socket.unref();
      open.add(socket);
      const failed = (error: Error): void => {
        problem ??= error;
        open.delete(socket);
        if (next < targets.length) begin();
        else if (open.size === 0) {
          finish();
          reject(problem);
        }
      };
      socket.once('error', failed);
      socket.once('connect', () => {
        socket.off('error', failed);
        open.delete(socket);
        finish();
        resolve(socket);
      });
      if (next < targets.length) timer = setTimeout(begin, NEXT_ADDRESS_MS);
    };
    signal?.addEventListener('abort', giveUp, { once: true });
    begin();
  });
}
