/**
 * An incremental SHA-256 in the thread pool, since hashing is a fifth of a snapshot's work. Node.js hashes
 * only whole messages there, so this calls the OpenSSL that Node.js exports to addons. A worker thread would
 * need its own heap, and aborts the process if it cannot get one.
 */

import { createHash, type Hash } from 'node:crypto';
import { assert, ByteWriter } from '../../base/stdx/index.ts';
import { bindLibc } from './runtime/libc.ts';

/** Smaller inputs take less time to hash than the library takes to load. */
export const BACKGROUND_BYTES_MIN = 16 * 1024 * 1024;
/** OpenSSL's SHA256_CTX takes 112. */
const CONTEXT_BYTES = 256;
const DIGEST_BYTES = 32;
/**
 * Large enough for a snapshot's backlog. Growing buffers would leave megabytes of garbage and trigger V8's
 * marking.
 */
const BUFFER_BYTES = 1024 * 1024;

interface OpenSsl {
  init(context: Uint8Array): number;
  update(
    context: Uint8Array,
    bytes: Uint8Array,
    length: number,
    done: (error: unknown, code: number) => void,
  ): void;
  final(digest: Uint8Array, context: Uint8Array): number;
}

let openSsl: OpenSsl | undefined;

/** Undefined where this Node.js does not export it, or koffi has no binary. */
function loadOpenSsl(): OpenSsl | undefined {
  return bindLibc(
    (program) => {
      const update = program.func('int SHA256_Update(void *, const void *, size_t)');
      return {
        init: program.func('int SHA256_Init(void *)'),
        update: (...args) => update.async(...args),
        final: program.func('int SHA256_Final(void *, void *)'),
      };
    },
    ['linux', 'darwin'],
  );
}

export class BackgroundSha256 {
  readonly #library: OpenSsl;
  readonly #context = new Uint8Array(CONTEXT_BYTES);
  #waiting = new ByteWriter(BUFFER_BYTES);
  /** While this is not empty, the pool thread owns it and the context. */
  #hashing = new ByteWriter(BUFFER_BYTES);
  #next: (() => void) | undefined;

  constructor(library: OpenSsl) {
    this.#library = library;
    assert(library.init(this.#context) === 1, 'a hash begins');
  }

  /** The number of bytes that are waiting to be hashed. */
  get backlogBytes(): number {
    return this.#waiting.len + this.#hashing.len;
  }

  /** Copies the bytes. */
  update(bytes: Uint8Array): void {
    this.#waiting.raw(bytes, 0, bytes.length);
    this.#hashWaiting();
  }

  /** Calls back once, when the backlog has become shorter. */
  whenAdvanced(next: () => void): void {
    assert(this.backlogBytes > 0, 'there is something to wait for');
    this.#next = next;
  }

  digest(): Uint8Array {
    assert(this.backlogBytes === 0, 'all is hashed before the digest is taken');
    const digest = new Uint8Array(DIGEST_BYTES);
    assert(this.#library.final(digest, this.#context) === 1, 'a hash ends');
    return digest;
  }

  #hashWaiting(): void {
    if (this.#hashing.len > 0 || this.#waiting.len === 0) return;
    [this.#hashing, this.#waiting] = [this.#waiting, this.#hashing];
    this.#library.update(this.#context, this.#hashing.buf, this.#hashing.len, (error, code) => {
      assert(!error && code === 1, 'bytes are hashed');
      this.#hashing.reset();
      this.#hashWaiting();
      const next = this.#next;
      this.#next = undefined;
      next?.();
    });
  }
}

/** Returns an incremental SHA-256 that suits an input of this size. */
export function newSha256(bytes: number): BackgroundSha256 | Hash {
  if (bytes < BACKGROUND_BYTES_MIN) return createHash('sha256');
  openSsl ??= loadOpenSsl();
  return openSsl === undefined ? createHash('sha256') : new BackgroundSha256(openSsl);
}
