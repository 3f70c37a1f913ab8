/** A bbolt file on disk. */
import { closeSync, fstatSync, openSync } from 'node:fs';
import type { BoltSource } from '../bolt/index.js';
import { ReadAhead } from './read-ahead.js';

export class FileBoltSource implements BoltSource {
  readonly #descriptor: number;
  readonly #bytes: ReadAhead;
  readonly sizeBytes: number;

  /** Throws the system's error if the file cannot be opened. */
  constructor(path: string) {
    this.#descriptor = openSync(path, 'r');
    this.#bytes = new ReadAhead(() => this.#descriptor, path);
    this.sizeBytes = fstatSync(this.#descriptor).size;
  }

  read(offset: number, length: number): Uint8Array {
    return this.#bytes.read(offset, length, this.sizeBytes);
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
