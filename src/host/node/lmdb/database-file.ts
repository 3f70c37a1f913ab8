/** Reads bytes of a database file, and takes a read that fails for damage. */
import { fstatSync, readSync } from 'node:fs';
import { isAttempting } from '../../../base/stdx/index.ts';
import type { CachedPages } from './cached-pages.ts';
import { CorruptBackendError } from './check.ts';

export class DatabaseFile {
  /** The file may have been moved since it was opened. */
  path: string;
  readonly pageBytes: number;
  readonly #fd: number;
  readonly #cached: CachedPages | undefined;

  /** Without `cached`, no read is ever interrupted. */
  constructor(fd: number, path: string, pageBytes: number, cached?: CachedPages) {
    this.#fd = fd;
    this.path = path;
    this.pageBytes = pageBytes;
    this.#cached = cached;
  }

  get sizeBytes(): number {
    return fstatSync(this.#fd).size;
  }

  /** Interrupts an attempt as {@link read} would. */
  touch(offset: number, bytes: number): void {
    if (isAttempting()) this.#cached?.need(offset, bytes);
  }

  /**
   * A scan that may wait for the disk is faster with plain reads, for which the kernel reads ahead.
   * @throws CorruptBackendError
   */
  read(into: Uint8Array, offset: number, bytes: number, isScan = false): void {
    const cached = isScan && !isAttempting() ? undefined : this.#cached;
    if (cached?.need(offset, bytes) === true) return cached.copy(into, offset, bytes);
    for (let at = 0; at < bytes;) {
      let count: number;
      try {
        count = readSync(this.#fd, into, at, bytes - at, offset + at);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error;
        this.fail(offset, 'the disk cannot read this page');
      }
      if (count === 0) this.fail(offset, 'the file ends before this page');
      at += count;
    }
  }

  fail(offset: number, reason: string): never {
    throw new CorruptBackendError(this.path, offset - (offset % this.pageBytes), reason);
  }
}
