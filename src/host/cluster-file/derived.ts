/** The keys that follow from a cluster's secret. Changing a label or a length would lock every cluster out. */
import { createECDH, hkdfSync, type webcrypto } from 'node:crypto';
import type { ClusterFile } from './cluster-file.ts';

/** The CA of the client port's certificates, or that of the peer port's. */
export type Authority = 'server' | 'peer';

export type Secret = Pick<ClusterFile, 'secret'>;

/** The order of the curve P-256. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

function derive({ secret }: Secret, label: string, length: number): Buffer {
  return Buffer.from(hkdfSync('sha256', secret, '', `quoin cluster 1 ${label}`, length));
}

/** It is hexadecimal, so that no shell or URL needs it quoted. */
export function rootPasswordOf(file: Secret): string {
  return derive(file, 'root password', 24).toString('hex');
}

/** The first key encrypts, and all of them decrypt. */
export function backupKeysOf(file: Pick<ClusterFile, 'secret' | 'oldBackupKeys'>): Buffer[] {
  return [derive(file, 'backup key', 32), ...file.oldBackupKeys];
}

/** The keys that seal a replacement record: those of the secrets in the file, and none of a former secret. The first seals. */
export function recordKeysOf(file: ClusterFile): Buffer[] {
  return [derive(file, 'backup key', 32)];
}

/** The 64 extra bits make the remainder practically uniform (FIPS 186-5, A.2.1). */
export function authorityKeyOf(file: Secret, authority: Authority): webcrypto.JsonWebKey {
  const number = BigInt(`0x${derive(file, `${authority} ca`, 40).toString('hex')}`);
  const scalar = Buffer.from(((number % (ORDER - 1n)) + 1n).toString(16).padStart(64, '0'), 'hex');
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(scalar);
  const point = curve.getPublicKey();
  const [x, y] = [point.toString('base64url', 1, 33), point.toString('base64url', 33)];
  return { kty: 'EC', crv: 'P-256', d: scalar.toString('base64url'), x, y };
}
