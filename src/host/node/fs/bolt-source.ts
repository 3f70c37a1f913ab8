/** A bbolt file on disk. */
import { createHash } from 'node:crypto';
import { closeSync, fstatSync, openSync } from 'node:fs';
import type { Progress } from '../../../base/platform/index.ts';
import type { BoltSource } from '../../../store/bolt/index.ts';
import { ReadAhead } from './read-ahead.ts';

const HASHED_BYTES = 256 * 1024;

export class FileBoltSource implements BoltSource {
  readonly #descriptor: number;
  readonly #bytes: ReadAhead;
  readonly sizeBytes: number;
  #onRead: ((length: number) => void) | undefined;

  /** Throws the system's error if the file cannot be opened. */
  constructor(path: string) {
    this.#descriptor = openSync(path, 'r');
    this.#bytes = new ReadAhead(() => this.#descriptor, path);
    this.sizeBytes = fstatSync(this.#descriptor).size;
  }

  /** Shows the share of the file that is read from now on as the progress of `step`, which reads it so many times. */
  showReads(progress: Progress | undefined, step: string, passes = 1): void {
    let bytes = 0;
    this.#onRead = progress && ((length) => progress.show(step, (bytes += length) / this.sizeBytes / passes));
  }

  read(offset: number, length: number): Uint8Array {
    this.#onRead?.(length);
    return this.#bytes.read(offset, length, this.sizeBytes);
  }

  /** Hashes the first bytes through one buffer, because the garbage of a large file costs more than reading it. */
  sha256(length: number): Buffer {
    const hash = createHash('sha256');
    const block = Buffer.allocUnsafeSlow(HASHED_BYTES);
    for (let at = 0; at < length; at += HASHED_BYTES) {
      const part = block.subarray(0, Math.min(HASHED_BYTES, length - at));
      this.#onRead?.(part.length);
      hash.update(this.#bytes.fill(part, at));
    }
    return hash.digest();
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
