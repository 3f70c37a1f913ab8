/**
 * Guards the pages from which lmdb starts every transaction: the two meta pages, and the roots of the free list and of
 * the main tree. No checksum covers them, and a write that trusts a damaged one can crash, hang, or overwrite live pages.
 * They change only in a commit, so they are compared with what the last commit left.
 */
import { readUint64LE } from '../../../base/stdx/index.ts';
import type { DatabaseFile } from './database-file.ts';
import { FREE_TREE_AT, MAIN_TREE_AT, META_BYTES, TRANSACTION_AT } from './layout.ts';
import { treeAt } from './trees.ts';

interface Part {
  readonly bytes: Uint8Array;
  /** -1 for the root of an empty tree. */
  offset: number;
}

export class RootPages {
  readonly #file: DatabaseFile;
  readonly #parts: readonly [Part, Part, Part, Part];
  readonly #scratch: Uint8Array;

  constructor(file: DatabaseFile) {
    const { pageBytes } = file;
    this.#file = file;
    const part = (size: number, offset: number): Part => ({ bytes: new Uint8Array(size), offset });
    this.#parts = [
      part(META_BYTES, 0),
      part(META_BYTES, pageBytes),
      part(pageBytes, -1),
      part(pageBytes, -1),
    ];
    this.#scratch = new Uint8Array(pageBytes);
  }

  /** Call this after each commit. Returns the newer meta page, which is valid until the next call. */
  remember(): Uint8Array {
    const [first, second, free, main] = this.#parts;
    this.#read(first.bytes, first);
    this.#read(second.bytes, second);
    const isSecond = readUint64LE(second.bytes, TRANSACTION_AT) > readUint64LE(first.bytes, TRANSACTION_AT);
    const meta = (isSecond ? second : first).bytes;
    this.#rememberRoot(free, meta, FREE_TREE_AT);
    this.#rememberRoot(main, meta, MAIN_TREE_AT);
    return meta;
  }

  /** Interrupts an attempt unless the pages are cached, because lmdb is about to read them. */
  touch(): void {
    for (const { offset, bytes } of this.#parts) if (offset >= 0) this.#file.touch(offset, bytes.length);
  }

  /** Call this only between commits. Throws CorruptBackendError. */
  verify(): void {
    for (const part of this.#parts) {
      if (part.offset < 0) continue;
      const now = this.#scratch.subarray(0, part.bytes.length);
      this.#read(now, part);
      if (Buffer.compare(now, part.bytes) !== 0)
        this.#file.fail(part.offset, 'the page has changed since it was written');
    }
  }

  #rememberRoot(part: Part, meta: Uint8Array, at: number): void {
    const { root, depth } = treeAt(meta, at);
    part.offset = depth === 0 ? -1 : root * this.#file.pageBytes;
    if (!Number.isSafeInteger(part.offset)) this.#file.fail(0, `impossible page number ${root}`);
    if (depth > 0) this.#read(part.bytes, part);
  }

  #read(into: Uint8Array, { offset }: Part): void {
    this.#file.read(into, offset, into.length);
  }
}
