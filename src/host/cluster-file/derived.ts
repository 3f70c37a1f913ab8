/** The keys that follow from a cluster's secret. Changing a label or a length would lock every cluster out. */
import { createECDH, hkdfSync, type webcrypto } from 'node:crypto';
import type { ClusterFile, Secrets } from './cluster-file.ts';

/** The CA of the client port's certificates, that of the peer port's, or that of the users'. */
export type Authority = 'server' | 'peer' | 'client';

/** The order of the curve P-256. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

function derive(secret: Buffer, label: string, length: number): Buffer {
  return Buffer.from(hkdfSync('sha256', secret, '', `quoin cluster 1 ${label}`, length));
}

/** The secrets that the file trusts. The first is the one that it presents. */
export function secretsOf({ secret, nextSecret, formerSecret }: Secrets): Buffer[] {
  return [secret, nextSecret, formerSecret].filter((each) => each !== undefined);
}

/** Names a secret in reports and serial numbers, and reveals nothing of it. */
export function idOf(secret: Buffer): string {
  return derive(secret, 'id', 4).toString('hex');
}

/** A rotation changes it last. It is hexadecimal, so that no shell or URL needs it quoted. */
export function rootPasswordOf({ secret, formerSecret = secret }: Secrets): string {
  return derive(formerSecret, 'root password', 24).toString('hex');
}

export function backupKeyOf(secret: Buffer): Buffer {
  return derive(secret, 'backup key', 32);
}

/** The first key encrypts, and all of them decrypt. */
export function backupKeysOf(file: Secrets & Pick<ClusterFile, 'oldBackupKeys'>): Buffer[] {
  return [...recordKeysOf(file), ...file.oldBackupKeys];
}

/** The empty role by which the data says that the secret with this key of the backup has been dropped. */
export function droppedSecretRole(backupKey: Buffer): string {
  return `dropped-secret/${idOf(backupKey)}`;
}

/** True if the file has once had the secret, and keeps only its key of the backup. */
export function hasDropped({ oldBackupKeys }: ClusterFile, secret: Buffer): boolean {
  return oldBackupKeys.some((key) => key.equals(backupKeyOf(secret)));
}

/** The keys that seal a replacement record: those of the secrets in the file, and none of a dropped secret. The first seals. */
export function recordKeysOf(file: Secrets): Buffer[] {
  return secretsOf(file).map(backupKeyOf);
}

/** The 64 extra bits make the remainder practically uniform (FIPS 186-5, A.2.1). */
export function authorityKeyOf(secret: Buffer, authority: Authority): webcrypto.JsonWebKey {
  const number = BigInt(`0x${derive(secret, `${authority} ca`, 40).toString('hex')}`);
  const scalar = Buffer.from(((number % (ORDER - 1n)) + 1n).toString(16).padStart(64, '0'), 'hex');
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(scalar);
  const point = curve.getPublicKey();
  const [x, y] = [point.toString('base64url', 1, 33), point.toString('base64url', 33)];
  return { kty: 'EC', crv: 'P-256', d: scalar.toString('base64url'), x, y };
}
