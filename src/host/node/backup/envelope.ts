/**
 * The outer form of an object. It is a gzip file, which has a CRC-32 of its content. With a key that file is encrypted:
 *
 *     "QBK1", key ID (8 bytes), salt (32 bytes), AES-256-GCM ciphertext, tag (16 bytes)
 *
 * Each object has its own key and nonce, derived from the salt by HKDF, so there is no limit to the number of objects.
 * The object's name is authenticated, so objects cannot be swapped. Compression and decryption run in the thread pool.
 */

import { type CipherGCM, createCipheriv, createHmac, hkdfSync, randomBytes, subtle } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { allocateBytes } from '../../../base/stdx/index.ts';
import { ArchiveDamageError, BackupError, type Envelope } from '../../../member/backup/index.ts';
import { threadPool } from '../thread-pool.ts';
import { chunkSizeFor, gzipBytesMax, gzipInto } from './gzip-into.ts';
import { NodeLinkCipher } from './link-cipher.ts';

const MAGIC = Buffer.from('QBK1');
const GZIP_MAGIC = Buffer.of(0x1f, 0x8b);
const ID_END = MAGIC.length + 8;
const HEADER_BYTES = ID_END + 32;

const TAG_BYTES = 16;

/** The cipher allocates its output, so it gets pieces that are garbage at once. A turn of the event loop takes several. */
const CIPHER_PIECE_BYTES = 64 * 1024;
const TURN_BYTES_MIN = 4 * CIPHER_PIECE_BYTES;
const TURNS_MAX = 4;

async function encryptInPlace(cipher: CipherGCM, bytes: Uint8Array): Promise<void> {
  const turnBytes = Math.max(TURN_BYTES_MIN, bytes.length / TURNS_MAX);
  for (let [at, turns] = [0, 1]; at < bytes.length; at += CIPHER_PIECE_BYTES) {
    if (at >= turns * turnBytes) await nextTurn(turns++);
    bytes.set(cipher.update(bytes.subarray(at, at + CIPHER_PIECE_BYTES)), at);
  }
  cipher.final();
}

function idOf(key: Buffer): Buffer {
  return createHmac('sha256', key)
    .update('quoin backup key id')
    .digest()
    .subarray(0, ID_END - MAGIC.length);
}

function secretsOf(key: Buffer, header: Buffer): [key: Buffer<ArrayBuffer>, nonce: Buffer<ArrayBuffer>] {
  const derived = Buffer.from(hkdfSync('sha256', key, header.subarray(ID_END), 'quoin backup object', 44));
  return [derived.subarray(0, 32), derived.subarray(32)];
}

async function decrypt(key: Buffer, header: Buffer, name: string, input: Uint8Array): Promise<Buffer> {
  const [secret, iv] = secretsOf(key, header);
  const aes = await subtle.importKey('raw', secret, 'AES-GCM', false, ['decrypt']);
  const algorithm = { name: 'AES-GCM', iv, additionalData: Buffer.from(name) };
  return Buffer.from(
    await threadPool.run('compute', () => subtle.decrypt(algorithm, aes, input as Uint8Array<ArrayBuffer>)),
  );
}

function prepare(keys: readonly Buffer[]) {
  return {
    keys: keys.map((key) => ({ key, id: idOf(key) })),
    linkCipher: keys.length === 0 ? undefined : new NodeLinkCipher(keys),
  };
}

export class NodeEnvelope implements Envelope {
  readonly #ownKeys: readonly Buffer[];
  readonly #furtherKeys: () => readonly Buffer[] | undefined;
  #prepared: ReturnType<typeof prepare>;
  #preparedFor: readonly Buffer[] | undefined;
  /** Once one object has been opened, another that does not fit is damaged, or was written with an older key. */
  #hasOpened = false;

  /** Without keys, objects are not encrypted. `furtherKeys` returns another array when those keys have changed. */
  constructor(keys: readonly Buffer[], furtherKeys = (): readonly Buffer[] | undefined => undefined) {
    this.#ownKeys = keys;
    this.#furtherKeys = furtherKeys;
    this.#prepared = prepare(keys);
  }

  #current(): ReturnType<typeof prepare> {
    const further = this.#furtherKeys();
    if (further !== this.#preparedFor) this.#prepared = prepare([...this.#ownKeys, ...(further ?? [])]);
    this.#preparedFor = further;
    return this.#prepared;
  }

  get linkCipher(): NodeLinkCipher | undefined {
    return this.#current().linkCipher;
  }

  async seal(name: string, content: Uint8Array, allocate = allocateBytes): Promise<Uint8Array> {
    const [first] = this.#current().keys;
    const out = allocate(HEADER_BYTES + gzipBytesMax(content.length) + TAG_BYTES);
    if (first === undefined) return await gzipInto(out, content);
    const header = Buffer.concat([MAGIC, first.id, randomBytes(HEADER_BYTES - ID_END)]);
    const cipher = createCipheriv('aes-256-gcm', ...secretsOf(first.key, header)).setAAD(Buffer.from(name));
    const body = await gzipInto(out.subarray(HEADER_BYTES), content);
    // The thread pool would need two more copies.
    await encryptInPlace(cipher, body);
    out.set(header);
    out.set(cipher.getAuthTag(), HEADER_BYTES + body.length);
    return out.subarray(0, HEADER_BYTES + body.length + TAG_BYTES);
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
    const { keys } = this.#current();
    if (keys.length === 0) {
      if (!startsWith(MAGIC)) return stored;
      throw mismatch(
        'the archive is encrypted: give its key with --backup-key-file or --cluster-file',
        'is encrypted',
      );
    }
    if (startsWith(GZIP_MAGIC)) {
      throw mismatch(
        'the archive is not encrypted, but --backup-key-file is set, or a cluster file',
        'is not encrypted',
      );
    }
    if (!startsWith(MAGIC) || stored.length < HEADER_BYTES)
      throw new ArchiveDamageError(name, 'is damaged: it has no header');
    const found = keys.find(({ id }) => id.equals(stored.subarray(MAGIC.length, ID_END)));
    if (found === undefined) {
      throw mismatch(
        'wrong key: the archive was encrypted with a key that is not in --backup-key-file or the cluster file',
        'is damaged, or was encrypted with a key that is not in --backup-key-file or the cluster file. If the key or the secret has been replaced, use the newer file',
      );
    }
    try {
      return await decrypt(found.key, stored.subarray(0, HEADER_BYTES), name, stored.subarray(HEADER_BYTES));
    } catch {
      throw new ArchiveDamageError(name, 'is damaged: it fails authentication');
    }
  }
}
