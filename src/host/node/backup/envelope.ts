/**
 * The outer form of an object. It is a gzip file, which has a CRC-32 of its content. With a key that file is encrypted:
 *
 *     "QBK1", key ID (8 bytes), salt (32 bytes), AES-256-GCM ciphertext, tag (16 bytes)
 *
 * Each object has its own key and nonce, derived from the salt by HKDF, so there is no limit to the number of objects.
 * The object's name is authenticated, so objects cannot be swapped. Compression and decryption run in the thread pool.
 */

import { type CipherGCM, createCipheriv, createHmac, hkdfSync, randomBytes, subtle } from 'node:crypto';
import { finished } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createGzip, deflateRawSync, gunzip } from 'node:zlib';
import { ArchiveDamageError, BackupError, type Envelope } from '../../../member/backup/index.js';
import { threadPool } from '../thread-pool.js';
import { NodeLinkCipher } from './link-cipher.js';

const MAGIC = Buffer.from('QBK1');
const GZIP_MAGIC = Buffer.of(0x1f, 0x8b);
const ID_END = MAGIC.length + 8;
const HEADER_BYTES = ID_END + 32;

/** zlib returns to the event loop after each chunk of output, so the chunks are large. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;

/** Large content is stored without compression if a sample of it shrinks by less than a fifth. */
const SAMPLE_BYTES = 16 * 1024;
const SAMPLED_BYTES_MIN = 16 * SAMPLE_BYTES;
const RATIO_MAX = 0.8;

const chunkSizeFor = (bytes: number): number => Math.min(bytes + 1024, CHUNK_BYTES_MAX);

/** V8 frees a zlib stream only in a major collection, and with it the last chunk, so that is only a part of the output. */
const COMPRESSED_CHUNKS = 4;

function levelFor(content: Uint8Array): number {
  if (content.length < SAMPLED_BYTES_MIN) return 1;
  const sample = content.subarray(content.length >> 1).subarray(0, SAMPLE_BYTES);
  return deflateRawSync(sample, { level: 1 }).length < SAMPLE_BYTES * RATIO_MAX ? 1 : 0;
}

/** `zlib.gzip` would keep its whole output until a major collection. So would a listener that is not removed. */
async function compress(content: Uint8Array, take: (chunk: Buffer) => void): Promise<void> {
  const chunkSize = chunkSizeFor(Math.ceil(content.length / COMPRESSED_CHUNKS));
  const stream = createGzip({ level: levelFor(content), chunkSize });
  await finished(stream.on('data', take).end(content));
  stream.off('data', take);
}

function idOf(key: Buffer): Buffer {
  return createHmac('sha256', key)
    .update('quoin backup key id')
    .digest()
    .subarray(0, ID_END - MAGIC.length);
}

function secretsOf(key: Buffer, header: Buffer): [key: Buffer, nonce: Buffer] {
  const derived = Buffer.from(hkdfSync('sha256', key, header.subarray(ID_END), 'quoin backup object', 44));
  return [derived.subarray(0, 32), derived.subarray(32)];
}

async function decrypt(key: Buffer, header: Buffer, name: string, input: Uint8Array): Promise<Buffer> {
  const [secret, iv] = secretsOf(key, header);
  const aes = await subtle.importKey('raw', secret, 'AES-GCM', false, ['decrypt']);
  const algorithm = { name: 'AES-GCM', iv, additionalData: Buffer.from(name) };
  return Buffer.from(await threadPool.run('compute', () => subtle.decrypt(algorithm, aes, input)));
}

export class NodeEnvelope implements Envelope {
  readonly linkCipher: NodeLinkCipher | undefined;
  readonly #keys: readonly { readonly key: Buffer; readonly id: Buffer }[];
  /** Once one object has been opened, another that does not fit is damaged, or was written with an older key. */
  #hasOpened = false;

  /** Without keys, objects are not encrypted. */
  constructor(keys: readonly Buffer[]) {
    this.#keys = keys.map((key) => ({ key, id: idOf(key) }));
    this.linkCipher = keys.length === 0 ? undefined : new NodeLinkCipher(keys);
  }

  async seal(name: string, content: Uint8Array): Promise<Uint8Array> {
    const [first] = this.#keys;
    const parts: Buffer[] = [];
    let cipher: CipherGCM | undefined;
    if (first !== undefined) {
      const header = Buffer.concat([MAGIC, first.id, randomBytes(HEADER_BYTES - ID_END)]);
      parts.push(header);
      cipher = createCipheriv('aes-256-gcm', ...secretsOf(first.key, header)).setAAD(Buffer.from(name));
    }
    // Each chunk is encrypted on the main thread, because the thread pool would need two more copies.
    await threadPool.run('compute', () =>
      compress(content, (chunk) => parts.push(cipher?.update(chunk) ?? chunk)),
    );
    if (cipher !== undefined) parts.push(cipher.final(), cipher.getAuthTag());
    return Buffer.concat(parts);
  }

  async open(name: string, stored: Uint8Array): Promise<Uint8Array> {
    const compressed = await this.#decrypt(
      name,
      Buffer.from(stored.buffer, stored.byteOffset, stored.length),
    );
    try {
      const chunkSize = chunkSizeFor(compressed.readUInt32LE(compressed.length - 4));
      const content = await threadPool.run('compute', () => promisify(gunzip)(compressed, { chunkSize }));
      this.#hasOpened = true;
      // `slice` on a Buffer does not copy, and the state machine expects that it does.
      return new Uint8Array(content.buffer, content.byteOffset, content.length);
    } catch {
      throw new ArchiveDamageError(name, 'is damaged: it does not match its checksum');
    }
  }

  async #decrypt(name: string, stored: Buffer): Promise<Buffer> {
    const startsWith = (magic: Buffer): boolean => stored.subarray(0, magic.length).equals(magic);
    const mismatch = (ofArchive: string, ofObject: string): BackupError =>
      this.#hasOpened
        ? new ArchiveDamageError(name, ofObject)
        : new BackupError(ofArchive, { cause: 'key', detail: '' });
    if (this.#keys.length === 0) {
      if (!startsWith(MAGIC)) return stored;
      throw mismatch('the archive is encrypted: give its key with --backup-key-file', 'is encrypted');
    }
    if (startsWith(GZIP_MAGIC)) {
      throw mismatch('the archive is not encrypted, but --backup-key-file is set', 'is not encrypted');
    }
    if (!startsWith(MAGIC) || stored.length < HEADER_BYTES)
      throw new ArchiveDamageError(name, 'is damaged: it has no header');
    const found = this.#keys.find(({ id }) => id.equals(stored.subarray(MAGIC.length, ID_END)));
    if (found === undefined) {
      throw mismatch(
        'wrong key: the archive was encrypted with a key that is not in --backup-key-file',
        'is damaged, or was encrypted with a key that is not in --backup-key-file',
      );
    }
    try {
      return await decrypt(found.key, stored.subarray(0, HEADER_BYTES), name, stored.subarray(HEADER_BYTES));
    } catch {
      throw new ArchiveDamageError(name, 'is damaged: it fails authentication');
    }
  }
}
