/** Which signatures of certificates count, as in Go: none by MD5 or SHA-1, and RSA-PSS with its usual parameters only. */
import { DerReader, DerTag, explicitTag } from './der-reader.ts';

/** Content of object identifiers, in hexadecimal. */
const GOOD: ReadonlySet<string> = new Set([
  '2a864886f70d01010b', // SHA-256 with RSA
  '2a864886f70d01010c', // SHA-384 with RSA
  '2a864886f70d01010d', // SHA-512 with RSA
  '2a8648ce3d040302', // ECDSA with SHA-256
  '2a8648ce3d040303', // ECDSA with SHA-384
  '2a8648ce3d040304', // ECDSA with SHA-512
  '2b6570', // Ed25519
]);

const INSECURE: Readonly<Record<string, string>> = {
  '2a864886f70d010104': 'MD5-RSA',
  '2a864886f70d010105': 'SHA1-RSA',
  '2b0e03021d': 'SHA1-RSA',
  '2a8648ce3d0401': 'ECDSA-SHA1',
};

const RSA_PSS = '2a864886f70d01010a';
const MASK_BY_HASH = '2a864886f70d010108';
/** Hashes and the length of the salt that goes with them. */
const PSS_SALT_BYTES: Readonly<Record<string, number>> = {
  '608648016503040201': 32,
  '608648016503040202': 48,
  '608648016503040203': 64,
};

const UNKNOWN = 'x509: cannot verify signature: algorithm unimplemented';

/** @param algorithm the content of an AlgorithmIdentifier. */
export function signatureProblem(algorithm: Buffer): string | undefined {
  const reader = new DerReader(algorithm);
  const id = reader.takeIdentifier();
  if (GOOD.has(id)) return undefined;
  if (id === RSA_PSS && !reader.isAtEnd && isUsualPss(reader.take(DerTag.SEQUENCE))) return undefined;
  const insecure = INSECURE[id];
  return insecure === undefined ? UNKNOWN : `x509: cannot verify signature: insecure algorithm ${insecure}`;
}

/** The mask is made by the hash of the message, and the salt is as long as that. */
function isUsualPss(parameters: Buffer): boolean {
  const reader = new DerReader(parameters);
  const hash = reader.takeIf(explicitTag(0));
  const mask = reader.takeIf(explicitTag(1));
  const salt = reader.takeIf(explicitTag(2));
  if (hash === undefined || mask === undefined || salt === undefined || !reader.isAtEnd) return false;
  const hashId = identifierOf(hash);
  const maskReader = new DerReader(new DerReader(mask).take(DerTag.SEQUENCE));
  if (maskReader.take(DerTag.OBJECT_IDENTIFIER).toString('hex') !== MASK_BY_HASH) return false;
  if (identifierOf(maskReader.next().whole) !== hashId) return false;
  const saltBytes = new DerReader(salt).take(DerTag.INTEGER);
  return saltBytes.length === 1 && saltBytes[0] === PSS_SALT_BYTES[hashId];
}

function identifierOf(algorithm: Buffer): string {
  const reader = new DerReader(new DerReader(algorithm).take(DerTag.SEQUENCE));
  return reader.take(DerTag.OBJECT_IDENTIFIER).toString('hex');
}
