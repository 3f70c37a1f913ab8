/** JSON web tokens as etcd makes them (`--auth-token jwt,...`): claims `username`, `revision` and `exp`. */

import { createPrivateKey, createPublicKey, createSecretKey, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { SignedLogin, TokenSigner } from '../../base/platform/index.ts';
import { threadPool } from './thread-pool.ts';
import { pemBytes } from './tls/pem.ts';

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

/** Nothing but white space and a byte order mark, in UTF-8 or UTF-16. */
const BLANK = /^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)?[\0\t\n\r ]*$/;

/** RFC 7518, sections 3.3 to 3.5. */
const RSA_BITS_MIN = 2048;
const CURVES: Readonly<Record<string, string>> = {
  ES256: 'prime256v1',
  ES384: 'secp384r1',
  ES512: 'secp521r1',
};

/** Returns the kind of key that the method needs, unless this is one. */
function neededInstead(method: JwtMethod, key: KeyObject): string | undefined {
  const { namedCurve, modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
  if (method === 'EdDSA') return key.asymmetricKeyType === 'ed25519' ? undefined : 'an Ed25519 key';
  const curve = CURVES[method];
  if (curve !== undefined) return namedCurve === curve ? undefined : `an EC key on the curve ${curve}`;
  const isFit = key.asymmetricKeyType === 'rsa' && modulusLength >= RSA_BITS_MIN;
  return isFit ? undefined : `an RSA key of at least ${RSA_BITS_MIN} bits`;
}

/** A key that does not fit its method would otherwise fail only at the first authentication request. */
function readKey(method: JwtMethod, path: string, parse: (pem: Buffer) => KeyObject): KeyObject {
  const content = readFileSync(path);
  let key: KeyObject;
  try {
    key = parse(pemBytes(content));
  } catch (error) {
    throw new Error(`jwt: ${path} has no usable key in PEM (${(error as Error).message})`);
  }
  const needed = neededInstead(method, key);
  if (needed !== undefined) throw new Error(`jwt: ${method} needs ${needed}, which ${path} is not`);
  return key;
}

/** @throws Error for the operator if the keys cannot be read or used. */
function loadKeys({ method, privateKeyFile, publicKeyFile }: JwtOptions): Keys {
  if (method.startsWith('HS')) {
    if (privateKeyFile === undefined) throw new Error(`jwt: ${method} needs priv-key`);
    const content = readFileSync(privateKeyFile);
    // `echo $UNSET > file` leaves a line break, with which anybody could sign tokens too.
    if (BLANK.test(content.toString('latin1'))) throw new Error(`jwt: priv-key ${privateKeyFile} is empty`);
    const secret = createSecretKey(content);
    return { sign: secret, verify: secret };
  }
  const sign = privateKeyFile === undefined ? undefined : readKey(method, privateKeyFile, createPrivateKey);
  if (publicKeyFile !== undefined) return { sign, verify: readKey(method, publicKeyFile, createPublicKey) };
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
