/** A bbolt file on disk. */
import { closeSync, fstatSync, openSync } from 'node:fs';
import type { Progress } from '../../../base/platform/index.js';
import type { BoltSource } from '../../../store/bolt/index.js';
import { ReadAhead } from './read-ahead.js';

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

  /** Shows the share of the file that is read from now on as the progress of `step`. */
  showReads(progress: Progress | undefined, step: string): void {
    let bytes = 0;
    this.#onRead = progress && ((length) => progress.show(step, (bytes += length) / this.sizeBytes));
  }

  read(offset: number, length: number): Uint8Array {
    this.#onRead?.(length);
    return this.#bytes.read(offset, length, this.sizeBytes);
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
