/**
 * Guards the pages from which lmdb starts every transaction: the two meta pages, and the roots of the free list and of
 * the main tree. No checksum covers them, and a write that trusts a damaged one can crash, hang, or overwrite live pages.
 * They change only in a commit, so they are compared with what the last commit left.
 */
import { readSync } from 'node:fs';
import { readUint64LE } from '../../../base/stdx/index.js';
import { CorruptBackendError } from './check.js';
import { FREE_TREE_AT, MAIN_TREE_AT, META_BYTES, TRANSACTION_AT } from './layout.js';
import { treeAt } from './trees.js';

interface Part {
  readonly bytes: Uint8Array;
  /** -1 for the root of an empty tree. */
  offset: number;
}

export class RootPages {
  readonly #fd: number;
  readonly #pageBytes: number;
  readonly #parts: readonly [Part, Part, Part, Part];
  readonly #scratch: Uint8Array;

  constructor(fd: number, pageBytes: number) {
    this.#fd = fd;
    this.#pageBytes = pageBytes;
    const part = (size: number, offset: number): Part => ({ bytes: new Uint8Array(size), offset });
    this.#parts = [
      part(META_BYTES, 0),
      part(META_BYTES, pageBytes),
      part(pageBytes, -1),
      part(pageBytes, -1),
    ];
    this.#scratch = new Uint8Array(pageBytes);
  }

  /** Call this after each commit. */
  remember(path: string): void {
    const [first, second, free, main] = this.#parts;
    this.#read(first.bytes, first, path);
    this.#read(second.bytes, second, path);
    const isSecond = readUint64LE(second.bytes, TRANSACTION_AT) > readUint64LE(first.bytes, TRANSACTION_AT);
    const meta = (isSecond ? second : first).bytes;
    this.#rememberRoot(free, meta, FREE_TREE_AT, path);
    this.#rememberRoot(main, meta, MAIN_TREE_AT, path);
  }

  /** Call this only between commits. Throws {@link CorruptBackendError}. */
  verify(path: string): void {
    for (const part of this.#parts) {
      if (part.offset < 0) continue;
      const now = this.#scratch.subarray(0, part.bytes.length);
      this.#read(now, part, path);
      if (Buffer.compare(now, part.bytes) !== 0)
        throw new CorruptBackendError(path, part.offset, 'the page has changed since it was written');
    }
  }

  #rememberRoot(part: Part, meta: Uint8Array, at: number, path: string): void {
    const { root, depth } = treeAt(meta, at);
    part.offset = depth === 0 ? -1 : root * this.#pageBytes;
    if (!Number.isSafeInteger(part.offset))
      throw new CorruptBackendError(path, 0, `impossible page number ${root}`);
    if (depth > 0) this.#read(part.bytes, part, path);
  }

  #read(into: Uint8Array, { offset }: Part, path: string): void {
    let count: number;
    try {
      count = readSync(this.#fd, into, 0, into.length, offset);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error;
      throw new CorruptBackendError(path, offset, 'the disk cannot read this page');
    }
    if (count < into.length) throw new CorruptBackendError(path, offset, 'the file was cut short');
  }
}
