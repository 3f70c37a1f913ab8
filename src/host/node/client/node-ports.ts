/** The client's ports on Node.js: sockets, TLS, time and chance. */

import type { Socket } from 'node:net';
import { otherFailure } from '../../../base/platform/index.ts';
import {
  type ClientPorts,
  type Endpoint,
  MisconfiguredError,
  onAbort,
  type Tracer,
} from '../../../clients/client/index.ts';
import { systemClock } from '../clock.ts';
import { dial } from '../net/dial.ts';
import { SocketStream } from '../net/socket-stream.ts';
import { systemRandom } from '../random.ts';
import type { TlsSource } from '../tls/reloading-files.ts';
import { warnOnce } from './warnings.ts';

export interface NodePortsOptions {
  /** Called before each connection with TLS. */
  readonly files: () => TlsSource | Promise<TlsSource>;
  /** Default: the endpoint's host. */
  readonly serverName?: string | undefined;
  readonly hasTlsSettings?: boolean;
  readonly tracer?: Tracer | undefined;
  /** Sockets do not keep the process alive. */
  readonly isUnref?: boolean;
}

/** The preface of HTTP/2, and an empty SETTINGS frame. */
const HTTP2_GREETING = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';
const SETTINGS_FRAME = 4;

export function nodePorts(options: NodePortsOptions): ClientPorts {
  const { files, serverName, hasTlsSettings, tracer, isUnref = false } = options;
  /** Runs `use` on a new connection, which is destroyed if the signal is aborted meanwhile. */
  const withSocket = async <T>(
    { address }: Endpoint,
    signal: AbortSignal,
    use: (socket: Socket) => Promise<T>,
  ) => {
    const socket = await dial(address, signal, isUnref);
    const unsubscribe = onAbort(signal, () => socket.destroy());
    return use(socket).finally(unsubscribe);
  };
  /** Tries the other protocol on a connection of its own. A server that merely hangs up may be restarting. */
  const probe = <T>(endpoint: Endpoint, signal: AbortSignal, ask: (socket: Socket) => Promise<T>) =>
    withSocket(endpoint, signal, (socket) => ask(socket).finally(() => socket.destroy())).catch(
      () => undefined,
    );

  const connectByTls = async (endpoint: Endpoint, signal: AbortSignal): Promise<Socket> => {
    const { handshake, withAuthorities } = await import('./tls-connection.ts');
    let source: TlsSource;
    try {
      source = await withAuthorities(await files());
    } catch (error) {
      throw new MisconfiguredError(otherFailure((error as Error).message), { cause: error });
    }
    const name = serverName ?? ('host' in endpoint.address ? endpoint.address.host : 'localhost');
    return withSocket(endpoint, signal, async (socket) => {
      try {
        return await handshake(socket, name, source);
      } catch (error) {
        if (
          error instanceof MisconfiguredError ||
          (await probe(endpoint, signal, plainProtocolOf)) === undefined
        )
          throw error;
        const { message } = error as Error;
        throw new MisconfiguredError({
          kind: 'tls',
          text: `the server does not use TLS: use http:// and no tls option (${message})`,
        });
      }
    });
  };

  return {
    clock: systemClock,
    hasTlsSettings,
    random: systemRandom,
    tracer,
    warn: warnOnce,
    async connect(endpoint, signal) {
      const { address, isSecure } = endpoint;
      return new SocketStream(
        await (isSecure ? connectByTls(endpoint, signal) : dial(address, signal, isUnref)),
      );
    },
    async diagnose(endpoint, signal) {
      if (endpoint.isSecure) return undefined;
      const { speaksTls } = await import('./tls-connection.ts');
      if (await probe(endpoint, signal, speaksTls))
        return { kind: 'tls', text: 'the server uses TLS: use https:// or the tls option' };
      const isHttp1 = (await probe(endpoint, signal, plainProtocolOf)) === 'HTTP/1';
      return isHttp1
        ? otherFailure("the server speaks only HTTP/1.1, not gRPC: is this etcd's client port?")
        : undefined;
    },
  };
}

/** How the other side responds to a greeting in plain text; undefined if it does not. */
function plainProtocolOf(socket: Socket): Promise<'HTTP/1' | 'HTTP/2' | undefined> {
  return new Promise((resolve) => {
    socket.once('data', (bytes: Buffer) => {
      if (bytes.toString('latin1', 0, 6) === 'HTTP/1') resolve('HTTP/1');
      else resolve(bytes[0] === 0 && bytes[3] === SETTINGS_FRAME ? 'HTTP/2' : undefined);
    });
    socket.on('error', () => resolve(undefined)).once('close', () => resolve(undefined));
    socket.write(HTTP2_GREETING, 'latin1');
  });
}
