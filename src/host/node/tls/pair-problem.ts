/**
 * Why a certificate and its key cannot be used: OpenSSL names neither the file nor the cause. Each message
 * begins with Go's text.
 */
import { createPrivateKey } from 'node:crypto';
import { certificateBlocks } from './pem.ts';

export interface PairFile {
  readonly path: string;
  readonly content: Buffer;
}

const KEY = /-----BEGIN (?:[A-Z0-9]+ )*PRIVATE KEY-----/;
const ENCRYPTED_KEY = /-----BEGIN ENCRYPTED PRIVATE KEY-----|Proc-Type: 4,ENCRYPTED/;

/** Undefined if each of the two can be used by itself. */
export function pairProblem(cert: PairFile, key: PairFile): string | undefined {
  if (certificateBlocks(cert.content).length === 0) {
    return `${cert.path}: tls: failed to find any PEM data in certificate input${derHint(cert, 'x509')}`;
  }
  const text = key.content.toString('latin1');
  if (ENCRYPTED_KEY.test(text)) {
    return `${key.path}: tls: failed to parse private key: it is encrypted, and the server cannot prompt for a password`;
  }
  if (!KEY.test(text)) {
    return `${key.path}: tls: failed to find any PEM data in key input${derHint(key, 'pkey')}`;
  }
  try {
    createPrivateKey(key.content);
    return undefined;
  } catch (error) {
    return `${key.path}: tls: failed to parse private key: ${(error as Error).message}`;
  }
}

function derHint({ path, content }: PairFile, command: string): string {
  // A sequence whose length takes one or two bytes of its own.
  if (content[0] !== 0x30 || (content[1] !== 0x81 && content[1] !== 0x82)) return '';
  return `: it is in DER format; convert it to PEM with "openssl ${command} -inform der -in ${path}"`;
}
