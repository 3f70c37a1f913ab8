/**
 * Connects to an address and reads its certificate. This bypasses the gRPC client, which would wait for the
 * whole request time-out and then report only that it could not connect.
 */
import type { X509Certificate } from 'node:crypto';
import { isIP, type Socket } from 'node:net';
import { connect as connectByTls } from 'node:tls';
import type { CertificateFacts, EndpointFacts } from '../../../admin/doctor/index.ts';
import type { Endpoint } from '../../../clients/client/index.ts';
import { dial } from '../../../host/node/net/dial.ts';
import { failureOf } from '../../../host/node/net/failure.ts';

export type Reached = Pick<EndpointFacts, 'state' | 'problem' | 'failure' | 'certificate'>;

/** The client's connection preface (RFC 9113, section 3.4), with empty settings. */
const GREETING = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0', 'latin1');
/** The type of the server's first frame. It follows a length whose high byte is zero. */
const SETTINGS_TYPE = 4;

export async function reach(endpoint: Endpoint, timeoutMs: number): Promise<Reached> {
  const signal = AbortSignal.timeout(timeoutMs);
  let socket: Socket;
  try {
    socket = await dial(endpoint.address, signal);
  } catch (error) {
    if (error !== signal.reason) return failed('closed', error as Error);
    return { state: 'closed', problem: `no connection in ${timeoutMs} ms`, certificate: undefined };
  }
  const silence = new Promise<Reached>((resolve) => {
    const problem = `no response in ${timeoutMs} ms`;
    signal.addEventListener('abort', () => resolve({ state: 'silent', problem, certificate: undefined }));
  });
  try {
    const response = endpoint.isSecure ? shakeHands(socket, endpoint) : greet(socket);
    return await Promise.race([response, silence]);
  } finally {
    socket.destroy();
  }
}

function failed(state: Reached['state'], error: Error): Reached {
  const { kind, text } = failureOf(error);
  return { state, problem: text, failure: kind, certificate: undefined };
}

function greet(socket: Socket): Promise<Reached> {
  return new Promise((resolve) => {
    const refuse = (problem: string): void => resolve({ state: 'refused', problem, certificate: undefined });
    socket.once('error', (error) => refuse(error.message));
    socket.once('close', () => refuse('the connection was closed immediately'));
    socket.once('data', (bytes) => {
      if (bytes[3] === SETTINGS_TYPE) resolve({ state: 'answers', problem: '', certificate: undefined });
      else refuse('the response is not HTTP/2');
    });
    socket.write(GREETING);
  });
}

/** Accepts any certificate, because an expired one is what we are looking for. */
function shakeHands(socket: Socket, { name, address }: Endpoint): Promise<Reached> {
  const host = 'host' in address && isIP(address.host) === 0 ? address.host : '';
  return new Promise((resolve) => {
    const secured = connectByTls({
      socket,
      servername: host,
      ALPNProtocols: ['h2'],
      rejectUnauthorized: false,
    });
    secured.once('error', (error) => resolve(failed('refused', error)));
    secured.once('secureConnect', () => {
      // `getPeerX509Certificate()` would leak the rest of the chain.
      const { valid_from: validFrom, valid_to: validTo } = secured.getPeerCertificate();
      const certificate = validTo === undefined ? undefined : factsOf({ validFrom, validTo }, name);
      resolve({ state: 'answers', problem: '', certificate });
    });
  });
}

export function factsOf(
  { validFrom, validTo }: Pick<X509Certificate, 'validFrom' | 'validTo'>,
  source: string,
): CertificateFacts {
  return { source, fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) };
}
