/** Outgoing connections as byte streams. */
import type { ByteStream } from '../../../base/platform/index.ts';
import { refusalFrames } from '../../../rpc/transport/index.ts';
import { secure } from '../tls/connector.ts';
import type { TlsSource } from '../tls/reloading-files.ts';
import { type ConnectTarget, dial } from './dial.ts';
import { PendingStream } from './pending-stream.ts';
import { SocketStream } from './socket-stream.ts';

export type { ConnectTarget } from './dial.ts';

export interface TlsTarget {
  /** Where to connect to. */
  readonly address: ConnectTarget;
  /** The name that the other side's certificate must have. */
  readonly serverName: string;
}

/**
 * Returns a stream immediately, and buffers writes until the connection is established. A failure to connect
 * is reported through `onClose`, like a lost connection.
 */
export function connect(target: ConnectTarget): ByteStream {
  return new PendingStream((signal) => connected(target, signal));
}

/**
 * {@link connect} to a member by TLS: writes wait until the other side's certificate has been checked, too. A side that
 * is refused gets the reason, for its log.
 */
export function connectByTls(target: TlsTarget, files: TlsSource): ByteStream {
  const closingBytes = (error: string): Uint8Array => refusalFrames('client', error);
  return new PendingStream((signal) => connectedByTls(target, files, signal, closingBytes));
}

/** Resolves when the connection is established; rejects with the system's error. */
export async function connected(target: ConnectTarget, signal?: AbortSignal): Promise<SocketStream> {
  return new SocketStream(await dial(target, signal));
}

/** Resolves when the handshake is done; rejects with what went wrong. */
export async function connectedByTls(
  { address, serverName }: TlsTarget,
  files: TlsSource,
  signal?: AbortSignal,
  closingBytes?: (error: string) => Uint8Array,
): Promise<SocketStream> {
  const socket = await dial(address, signal);
  return new SocketStream(await secure(socket, serverName, files, ['h2'], closingBytes, signal));
}
