/** JSON web tokens as etcd makes them (`--auth-token jwt,...`): claims `username`, `revision` and `exp`. */

import { createPrivateKey, createPublicKey, createSecretKey, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { SignedLogin, TokenSigner } from '../../base/platform/index.js';
import { pemBytes } from './text.js';
import { threadPool } from './thread-pool.js';

export const JWT_METHODS = [
  'HS256',
  'HS384',
  'HS512',
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
] as const;
export type JwtMethod = (typeof JWT_METHODS)[number];

export interface JwtOptions {
  readonly method: JwtMethod;
  /** PEM files, or any bytes for HS*. One of the two suffices: a private key has its public one, a public one can verify. */
  readonly privateKeyFile: string | undefined;
  readonly publicKeyFile: string | undefined;
  readonly ttlMs: number;
}

interface Keys {
  readonly sign: KeyObject | undefined;
  readonly verify: KeyObject;
}

/** @throws Error for the operator if the keys cannot be read or used. */
function loadKeys({ method, privateKeyFile, publicKeyFile }: JwtOptions): Keys {
  if (method.startsWith('HS')) {
    if (privateKeyFile === undefined) throw new Error(`jwt: ${method} needs priv-key`);
    const secret = createSecretKey(readFileSync(privateKeyFile));
    return { sign: secret, verify: secret };
  }
  const sign =
    privateKeyFile === undefined ? undefined : createPrivateKey(pemBytes(readFileSync(privateKeyFile)));
  if (publicKeyFile !== undefined)
    return { sign, verify: createPublicKey(pemBytes(readFileSync(publicKeyFile))) };
  if (sign === undefined) throw new Error(`jwt: ${method} needs priv-key or pub-key`);
  return { sign, verify: createPublicKey(sign) };
}

export function openJwtSigner(options: JwtOptions): TokenSigner {
  const { sign, verify } = loadKeys(options);
  const { method, ttlMs } = options;
  // Most members use simple tokens, and never load it.
  const library = import('jose').then(({ jwtVerify, SignJWT }) => ({ jwtVerify, SignJWT }));
  return {
    canSign: sign !== undefined,
    async sign(user, authRevision) {
      if (sign === undefined) throw new Error('jwt: no signing key is configured');
      const expiresAt = Math.floor((Date.now() + ttlMs) / 1000);
      const claims = { username: user, revision: authRevision };
      const { SignJWT } = await library;
      const token = new SignJWT(claims)
        .setProtectedHeader({ alg: method, typ: 'JWT' })
        .setExpirationTime(expiresAt);
      return threadPool.run('compute', () => token.sign(sign));
    },
    async verify(token): Promise<SignedLogin | undefined> {
      const { jwtVerify } = await library;
      try {
        const { payload } = await threadPool.run('compute', () =>
          jwtVerify(token, verify, { algorithms: [method] }),
        );
        const { username: user, revision: authRevision, exp } = payload;
        if (typeof user !== 'string' || typeof authRevision !== 'number') return undefined;
        return { user, authRevision, expiresAt: exp === undefined ? Number.POSITIVE_INFINITY : exp * 1000 };
      } catch {
        // The caller does not distinguish malformed, expired and wrongly signed tokens.
        return undefined;
      }
    },
  };
}
