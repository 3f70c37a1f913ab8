/**
 * A temporary file that is written sequentially and then read. It disappears on close or when the process
 * exits.
 */
import { type FileHandle, open, unlink } from 'node:fs/promises';
import type { BoltSource } from '../../../store/bolt/index.ts';
import { ReadAhead } from './read-ahead.ts';

/** Otherwise the kernel would flush gigabytes at once, and stall a log on the same disk for seconds. */
const UNSYNCED_BYTES_MAX = 4 * 1024 * 1024;

export class FileSpool implements BoltSource {
  readonly #handle: FileHandle;
  readonly #bytes: ReadAhead;
  #syncedBytes = 0;
  sizeBytes = 0;

  private constructor(path: string, handle: FileHandle) {
    this.#bytes = new ReadAhead(() => handle.fd, path);
    this.#handle = handle;
  }

  /** Rejects with the system's error if there is not enough free disk space for it at `path`. */
  static async open(path: string): Promise<FileSpool> {
    const handle = await open(path, 'w+', 0o600);
    // An unlinked file also disappears after a crash.
    await unlink(path);
    return new FileSpool(path, handle);
  }

  async write(chunk: Uint8Array): Promise<void> {
    for (let at = 0; at < chunk.length;) {
      const { bytesWritten } = await this.#handle.write(chunk, at, chunk.length - at, this.sizeBytes);
      at += bytesWritten;
      this.sizeBytes += bytesWritten;
    }
    if (this.sizeBytes - this.#syncedBytes < UNSYNCED_BYTES_MAX) return;
    this.#syncedBytes = this.sizeBytes;
    await this.#handle.datasync();
  }

  read(offset: number, length: number): Uint8Array {
    return this.#bytes.read(offset, length, this.sizeBytes);
  }

  /** Waits for what is being written. */
  discard(): Promise<void> {
    return this.#handle.close();
  }
}
