/** Finds the Certificate message in a handshake that OpenSSL has accepted (RFC 5246, 7.4.2; RFC 8446, 4.4.2). */
import { type CipherGCMTypes, createDecipheriv, createHmac } from 'node:crypto';
import type { HandshakeInput } from './handshake-tap.ts';

const RECORD_HEADER_BYTES = 5;
const CHANGE_CIPHER_SPEC = 20;
const HANDSHAKE = 22;
const APPLICATION_DATA = 23;

const MESSAGE_HEADER_BYTES = 4;
const CERTIFICATE = 11;

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

interface Suite {
  readonly cipher: string;
  readonly keyBytes: number;
  readonly hash: string;
}

/** The suites of TLS 1.3 that Go and Node.js enable. */
const SUITES: Readonly<Record<string, Suite>> = {
  TLS_AES_128_GCM_SHA256: { cipher: 'aes-128-gcm', keyBytes: 16, hash: 'sha256' },
  TLS_AES_256_GCM_SHA384: { cipher: 'aes-256-gcm', keyBytes: 32, hash: 'sha384' },
  TLS_CHACHA20_POLY1305_SHA256: { cipher: 'chacha20-poly1305', keyBytes: 32, hash: 'sha256' },
};

/** Returns the certificates in DER, in the order in which they were sent, or undefined if the message cannot be found. */
export function certificatesIn({ bytes, secret }: HandshakeInput, suiteName: string): Buffer[] | undefined {
  const records = recordsIn(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  const suite = SUITES[suiteName];
  const isTls13 = secret !== undefined;
  if (isTls13 && suite === undefined) return undefined;
  const messages = Buffer.concat([...(isTls13 ? decrypted(records, secret, suite!) : plain(records))]);
  for (let at = 0; at + MESSAGE_HEADER_BYTES <= messages.length;) {
    const end = at + MESSAGE_HEADER_BYTES + messages.readUIntBE(at + 1, 3);
    if (messages[at] === CERTIFICATE && end <= messages.length)
      return entriesOf(messages.subarray(at + MESSAGE_HEADER_BYTES, end), isTls13);
    at = end;
  }
  return undefined;
}

/** TLS 1.3 adds a context before the list, and extensions after each certificate. */
function entriesOf(body: Buffer, isTls13: boolean): Buffer[] {
  const entries: Buffer[] = [];
  for (let at = (isTls13 ? 1 + body[0]! : 0) + 3; at < body.length;) {
    const end = at + 3 + body.readUIntBE(at, 3);
    entries.push(body.subarray(at + 3, end));
    at = isTls13 ? end + 2 + body.readUInt16BE(end) : end;
  }
  return entries;
}

function* recordsIn(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at + RECORD_HEADER_BYTES <= bytes.length;) {
    // A greeting in the format of SSL 2 has a header of its own (RFC 5246, E.2).
    const isOldHello = at === 0 && bytes[0]! >= 0x80;
    const length = isOldHello
      ? 2 + (bytes.readUInt16BE(0) & 0x7fff)
      : RECORD_HEADER_BYTES + bytes.readUInt16BE(at + 3);
    if (at + length > bytes.length) return;
    yield bytes.subarray(at, at + length);
    at += length;
  }
}

function* plain(records: Iterable<Buffer>): Generator<Buffer> {
  for (const record of records) {
    if (record[0] === CHANGE_CIPHER_SPEC) return;
    if (record[0] === HANDSHAKE) yield record.subarray(RECORD_HEADER_BYTES);
  }
}

/** RFC 8446, 5.2 and 5.3. Records under other keys come before the handshake's (early data) and after them. */
function* decrypted(records: Iterable<Buffer>, secret: Buffer, suite: Suite): Generator<Buffer> {
  const key = expandLabel(secret, 'key', suite.keyBytes, suite.hash);
  const iv = expandLabel(secret, 'iv', NONCE_BYTES, suite.hash);
  let sequence = 0;
  for (const record of records) {
    if (record[0] !== APPLICATION_DATA) continue;
    const nonce = Buffer.from(iv);
    nonce.writeInt32BE(iv.readInt32BE(NONCE_BYTES - 4) ^ sequence, NONCE_BYTES - 4);
    const content = open(record, suite.cipher, key, nonce);
    if (content === undefined) {
      if (sequence > 0) return;
      continue;
    }
    sequence++;
    const typeAt = content.findLastIndex((byte) => byte !== 0);
    if (content[typeAt] === HANDSHAKE) yield content.subarray(0, typeAt);
  }
}

/** Returns undefined if the record was not encrypted with this key. */
function open(record: Buffer, cipher: string, key: Buffer, nonce: Buffer): Buffer | undefined {
  const decipher = createDecipheriv(cipher as CipherGCMTypes, key, nonce, { authTagLength: TAG_BYTES });
  try {
    decipher.setAAD(record.subarray(0, RECORD_HEADER_BYTES)).setAuthTag(record.subarray(-TAG_BYTES));
    const content = decipher.update(record.subarray(RECORD_HEADER_BYTES, -TAG_BYTES));
    decipher.final();
    return content;
  } catch {
    return undefined;
  }
}

/** HKDF-Expand-Label (RFC 8446, 7.1) with an empty context, for at most one block of output. */
function expandLabel(secret: Buffer, label: string, length: number, hash: string): Buffer {
  const name = Buffer.from(`tls13 ${label}`);
  const info = Buffer.from([0, length, name.length, ...name, 0, 1]);
  return createHmac(hash, secret).update(info).digest().subarray(0, length);
}
