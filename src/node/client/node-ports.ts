/** The client's ports on Node.js: sockets, TLS by files, time and chance. */
import type { ClientPorts, Tracer } from '../../client/index.js';
import { systemClock } from '../clock.js';
import { dial } from '../net/dial.js';
import { SocketStream } from '../net/socket-stream.js';
import { systemRandom } from '../random.js';
import { handshakeErrorText } from '../tls/go-words.js';
import type { TlsSource } from '../tls/reloading-files.js';

export interface NodePortsOptions {
  /** Asked for when the first connection by TLS is made. */
  readonly files: () => TlsSource | Promise<TlsSource>;
  /** Default: the endpoint's host. */
  readonly serverName?: string | undefined;
  readonly tracer?: Tracer | undefined;
}

export function nodePorts({ files, serverName, tracer }: NodePortsOptions): ClientPorts {
  return {
    clock: systemClock,
    random: systemRandom,
    tracer,
    async connect({ address, isSecure }) {
      if (!isSecure) return new SocketStream(await dial(address));
      // Programs that never use TLS start sooner without it.
      const { connectedByTls } = await import('../net/connector.js');
      const host = 'host' in address ? address.host : 'localhost';
      try {
        return await connectedByTls({ address, serverName: serverName ?? host }, await files());
      } catch (error) {
        throw new Error(handshakeErrorText(error as Error), { cause: error });
      }
    },
  };
}
