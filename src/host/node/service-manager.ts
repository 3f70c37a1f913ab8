/**
 * Reports the service's state to systemd, or whatever sets `NOTIFY_SOCKET` (`sd_notify`). The message must be
 * a Unix datagram from this process. Node.js supports only UDP datagrams, so the C library sends it.
 */

import type { LogSink } from '../../base/platform/index.ts';
import { loadLibc } from './runtime/libc.ts';

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const SOCK_CLOEXEC = 0o2000000;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;

/** The path size in `struct sockaddr_un`, without the terminating zero. */
const PATH_BYTES_MAX = 107;

/** A busy receiver, such as systemd during a reload, may have a full queue for a while. */
const ATTEMPTS = 100;
const PAUSE_MS = 50;

/** Builds Linux's `struct sockaddr_un`. A leading `@` marks an abstract name. */
function addressOf(name: string): Buffer {
  const path = Buffer.from(name, 'utf8');
  if (!/^[/@]./.test(name) || path.length > PATH_BYTES_MAX) {
    throw new Error(`NOTIFY_SOCKET is not a Unix socket address: ${name}`);
  }
  const isAbstract = name.startsWith('@');
  if (isAbstract) path[0] = 0;
  const family = new Uint8Array(Uint16Array.of(AF_UNIX).buffer);
  return Buffer.concat([family, path, Buffer.alloc(isAbstract ? 0 : 1)]);
}

async function sendDatagram(address: Buffer, message: Buffer): Promise<void> {
  const library = loadLibc();
  const socket = library.func('int socket(int, int, int)');
  const sendTo = library.func('long sendto(int, const void *, size_t, int, const void *, uint)');
  const close = library.func('int close(int)');
  const failure = (call: string): Error => new Error(`${call}: ${library.errorName()}`);
  const descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0) as number;
  if (descriptor < 0) throw failure('socket');
  try {
    for (let attempt = 1; ; attempt++) {
      const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
      if (sendTo(descriptor, message, message.length, flags, address, address.length) >= 0) return;
      if (library.errorName() !== 'EAGAIN' || attempt === ATTEMPTS) throw failure('sendto');
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  } finally {
    close(descriptor);
  }
}

/** Sends a state such as `READY=1` to the service manager, if there is one. A failure is only logged. */
export async function notifyServiceManager(state: string, log: LogSink): Promise<void> {
  const name = process.env['NOTIFY_SOCKET'] ?? '';
  if (process.platform !== 'linux' || name === '') return;
  try {
    log.log('info', 'notifying init daemon', { state });
    await sendDatagram(addressOf(name), Buffer.from(state, 'utf8'));
    log.log('info', 'successfully notified init daemon', { state });
  } catch (error) {
    log.log('error', 'failed to notify systemd', { state, error: (error as Error).message });
  }
}
