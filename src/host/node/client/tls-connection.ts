/** The client's connections with TLS. Loaded with the first one, so that other programs start sooner. */

import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { FailureError } from '../../../base/platform/index.ts';
import { MisconfiguredError } from '../../../clients/client/index.ts';
import { failureOf, UNTRUSTED } from '../net/failure.ts';
import { secure } from '../tls/connector.ts';
import { handshakeErrorText } from '../tls/go-errors.ts';
import type { TlsSource } from '../tls/reloading-files.ts';
import { defaultAuthorities } from './default-authorities.ts';

/** The same source, with the client's default authorities if it has none of its own. */
export async function withAuthorities(
  source: TlsSource & { readonly hasAuthorities?: boolean },
): Promise<TlsSource> {
  const { settings } = source;
  if (settings.trustedCaFile !== '' || settings.isSelfSigned || source.hasAuthorities === true) return source;
  const pool = await defaultAuthorities();
  return {
    settings,
    current: () => ({ ...source.current(), authorities: () => pool }),
    refresh: async () => source.refresh?.(),
  };
}

/** Rejects with a `MisconfiguredError` if the server's certificate is not accepted. */
export async function handshake(socket: Socket, serverName: string, source: TlsSource): Promise<Socket> {
  try {
    return await secure(socket, serverName, source, ['h2']);
  } catch (error) {
    const failure = { kind: failureOf(error as Error).kind, text: handshakeErrorText(error as Error) };
    const isUntrusted = (error as NodeJS.ErrnoException).code === UNTRUSTED;
    throw isUntrusted ? new MisconfiguredError(failure) : new FailureError(failure, { cause: error });
  }
}

/** True if the other side answers a greeting as TLS does. Nothing else is sent, so its certificate does not matter. */
export function speaksTls(socket: Socket): Promise<boolean> {
  return new Promise((resolve) => {
    const secured = connect({ socket, rejectUnauthorized: false, ca: [], ALPNProtocols: ['h2'] });
    secured.once('secureConnect', () => resolve(true));
    secured.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code?.includes('_ALERT_') === true));
    secured.once('close', () => resolve(false));
  });
}
