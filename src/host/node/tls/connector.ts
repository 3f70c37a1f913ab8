/** The dialling half of TLS. */

import { isIP, type Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { domainToASCII } from 'node:url';
import { UNTRUSTED } from '../net/failure.ts';
import { exclusionOf } from './client-checks.ts';
import { tapHandshake } from './handshake-tap.ts';
import { ignorePendingRecords } from './pending-records.ts';
import { closeWith } from './rejection.ts';
import type { TlsSource } from './reloading-files.ts';
import { distrustOf, type ShownCertificates, shownCertificates } from './shown-certificates.ts';
import { closeIfStuck } from './stuck-output.ts';

/** The name that the server must have. An internationalised name is converted to its DNS form. */
function asciiName(serverName: string): string {
  return /^[\0-\x7f]*$/.test(serverName) ? serverName : domainToASCII(serverName) || serverName;
}

/** The SNI name, which must not be an address or end with a dot (RFC 6066, section 3). */
function greetedName(name: string): string {
  return isIP(name) === 0 ? name.replace(/\.+$/, '') : '';
}

/** Why the other side is not the one that was asked for; undefined if it is. */
function problemOf(shown: ShownCertificates, name: string, files: TlsSource): string | undefined {
  const [certificate] = shown;
  if (certificate === undefined) return 'tls: received empty certificates message';
  const { settings } = files;
  if (settings.isSelfSigned) return undefined;
  const expected = { purpose: 'server', host: name } as const;
  return distrustOf(shown, files.current().authorities(), expected) ?? exclusionOf(certificate, settings);
}

const untrusted = (problem: string): Error => Object.assign(new Error(problem), { code: UNTRUSTED });

/** Waits for `work`, and then throws if the socket was lost or given up meanwhile. */
async function whileConnected(socket: Socket, work: Promise<void>, signal?: AbortSignal): Promise<void> {
  const ignore = (): void => {};
  socket.on('error', ignore);
  await work;
  if (signal?.aborted !== true && socket.readyState === 'open') return void socket.off('error', ignore);
  socket.destroy();
  throw signal?.reason ?? socket.errored ?? Object.assign(new Error('EOF'), { code: 'ECONNRESET' });
}

/**
 * Performs the handshake on a connected socket. Resolves once the peer has proved that it is `serverName`, so
 * that no data goes to anyone else. Otherwise it sends `closingBytes`, closes the socket and rejects. A Quoin
 * member recognises them as HTTP/2 by their start, whatever was negotiated; to others they are
 * noise. `signal` aborts the handshake.
 */
export async function secure(
  socket: Socket,
  serverName: string,
  files: TlsSource,
  protocols: readonly string[],
  closingBytes?: (error: string) => Uint8Array,
  signal?: AbortSignal,
): Promise<TLSSocket> {
  if (files.refresh !== undefined) await whileConnected(socket, files.refresh(), signal);
  const name = asciiName(serverName);
  let giveUp: () => void;
  return new Promise<TLSSocket>((resolve, reject) => {
    const secured = connect({
      socket,
      secureContext: files.current().client(),
      servername: greetedName(name),
      // We verify the chain ourselves; see `chain.ts`.
      rejectUnauthorized: false,
      ALPNProtocols: [...protocols],
    });
    closeIfStuck(socket, secured);
    ignorePendingRecords(secured);
    const tap = tapHandshake(socket, secured, 'SERVER');
    const fail = (error: Error): void => {
      secured.destroy();
      reject(error);
    };
    giveUp = () => fail(signal!.reason as Error);
    signal?.addEventListener('abort', giveUp, { once: true });
    secured.on('error', fail);
    secured.once('secureConnect', () => {
      try {
        const shown = shownCertificates(secured, tap);
        const problem = problemOf(shown, name, files) ?? files.checkRevocation?.(secured, shown);
        if (problem !== undefined && closingBytes !== undefined) {
          secured.off('error', fail).on('error', () => {});
          closeWith(secured, closingBytes(problem));
          reject(untrusted(problem));
          return;
        }
        if (problem !== undefined) throw new Error(problem);
      } catch (error) {
        // A certificate that cannot be parsed is not trusted either.
        fail(untrusted((error as Error).message));
        return;
      }
      // The rest of this input is processed before the caller has the socket, and may be faulty.
      queueMicrotask(() => secured.off('error', fail));
      resolve(secured);
    });
  }).finally(() => signal?.removeEventListener('abort', giveUp));
}
