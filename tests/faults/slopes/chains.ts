/** Certificates with chains, and a client that shows them at the least cost. */
import { appendFileSync, readFileSync } from 'node:fs';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { TestAuthority, type TlsAccess, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';

const YEAR_MS = 365 * 86_400_000;

export type Chain = Required<TlsAccess>;

/** A new root, and a certificate whose file also has the intermediate authority that signed it. */
export async function makeChain(name: string): Promise<Chain> {
  const root = await TestAuthority.make(name, { lifetimeMs: YEAR_MS });
  const intermediate = await TestAuthority.make(`${name} intermediate`, {
    issuer: root,
    lifetimeMs: YEAR_MS,
  });
  const { cert, key } = await intermediate.issue();
  appendFileSync(cert, `\n${intermediate.pem}\n`);
  return { ca: root.ca, cert, key };
}

/** The flags with which a port shows the chain, and demands one from the same root. */
export function chainFlags({ ca, cert, key }: Chain, prefix: '' | 'peer-'): string[] {
  return [`cert-file=${cert}`, `key-file=${key}`, `trusted-ca-file=${ca}`, 'client-cert-auth'].map(
    (flag) => `--${prefix}${flag}`,
  );
}

/** It trusts no authority, which saves the client the check of the other side's signatures. */
export function contextOf(chain?: Chain): SecureContext {
  const pair = chain && { cert: readFileSync(chain.cert), key: readFileSync(chain.key) };
  return createSecureContext({ ...pair, ca: [], ecdhCurve: 'X25519' });
}

/** Sends one request on a new connection, and resolves with whether it was served. Rejects if there was no handshake. */
export function visit(port: number, secureContext: SecureContext, path = '/version'): Promise<boolean> {
  return new Promise((resolve, reject) => {
    let response: string | undefined;
    const socket = connect({ host: '127.0.0.1', port, secureContext, rejectUnauthorized: false });
    socket.on('secureConnect', () => {
      response = '';
      socket.write(`GET ${path} HTTP/1.0\r\n\r\n`);
    });
    socket.setNoDelay().setTimeout(WAIT_TIMEOUT_MS, () => {
      reject(new Error(`port ${port} does not respond`));
      socket.destroy();
    });
    socket.on('data', (chunk) => {
      response += chunk.toString('latin1');
    });
    socket.on('error', () => {});
    socket.on('close', () => {
      if (response === undefined) reject(new Error(`no handshake at port ${port}: ${socket.errored}`));
      else resolve(/^HTTP\/1\.\d 200/.test(response));
    });
  });
}
