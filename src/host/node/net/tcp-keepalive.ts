/**
 * TCP keepalive for the connections of clients. It finds a client that has vanished, but must outlast a short outage: the reset
 * would be lost too, and a client that only listens would never learn that its watch has ended.
 */
import type { Socket } from 'node:net';
import { loadPackage } from '../runtime/load-package.js';

/** What etcd's listeners set. */
const IDLE_SECONDS = 30;
const INTERVAL_SECONDS = 15;
const PROBES = 9;

const IPPROTO_TCP = 6;
/** The numbers of TCP_KEEPINTVL and TCP_KEEPCNT. */
const OPTIONS: Partial<Record<NodeJS.Platform, readonly [number, number]>> = {
  linux: [5, 6],
  darwin: [0x101, 0x102],
};

type SetProbes = (descriptor: number) => boolean;

let setProbes: SetProbes | undefined;

/** Node.js sends ten probes in ten seconds, and most of its releases have no option for that. */
function loadSetProbes(): SetProbes {
  const options = OPTIONS[process.platform];
  if (options === undefined) return () => false;
  try {
    const library = loadPackage<typeof import('koffi')>('koffi').load(null);
    const setsockopt = library.func('int setsockopt(int, int, int, const int *, unsigned int)');
    const set = (descriptor: number, option: number, value: number): boolean =>
      setsockopt(descriptor, IPPROTO_TCP, option, [value], Int32Array.BYTES_PER_ELEMENT) === 0;
    return (descriptor) =>
      set(descriptor, options[0], INTERVAL_SECONDS) && set(descriptor, options[1], PROBES);
  } catch {
    return () => false;
  }
}

/** Call this before the first connection, because a process that is out of descriptors cannot load a library. */
export function loadTcpKeepalive(): (socket: Socket) => Socket {
  const set = (setProbes ??= loadSetProbes());
  return (socket) => {
    socket.setKeepAlive(true, IDLE_SECONDS * 1000);
    if (set((socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1)) return socket;
    // The quick probes then begin late, so that few outages meet them.
    return socket.setKeepAlive(true, (IDLE_SECONDS + PROBES * INTERVAL_SECONDS) * 1000);
  };
}
