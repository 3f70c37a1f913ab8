/** Holds the entries of a file for an import, which reads them twice. What exceeds a modest size goes to a temporary file. */
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { FileEntry } from '../../admin/key-file/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { fileProblem } from '../tool/file-problem.ts';

const MEMORY_BYTES_MAX = 64 * 1024 * 1024;

type Stored = Uint8Array | { readonly position: number; readonly length: number };

export class EntrySpool {
  readonly #memoryBytesMax: number;
  readonly #pieces: Stored[] = [];
  #memoryBytes = 0;
  #file: number | undefined;
  #fileBytes = 0;
  #lastRead: { readonly piece: number; readonly entries: readonly FileEntry[] } | undefined;

  constructor(memoryBytesMax = MEMORY_BYTES_MAX) {
    this.#memoryBytesMax = memoryBytesMax;
  }

  get pieceCount(): number {
    return this.#pieces.length;
  }

  add(entries: readonly FileEntry[]): void {
    const bytes = serialize(entries);
    const fits = this.#memoryBytes + bytes.length <= this.#memoryBytesMax;
    if (fits) this.#memoryBytes += bytes.length;
    this.#pieces.push(fits ? bytes : this.#write(bytes));
  }

  /** It is quick to ask for the same piece again. */
  entriesOf(piece: number): readonly FileEntry[] {
    if (this.#lastRead?.piece !== piece) this.#lastRead = { piece, entries: deserialize(this.#read(piece)) };
    return this.#lastRead.entries;
  }

  [Symbol.dispose](): void {
    if (this.#file !== undefined) closeSync(this.#file);
  }

  #write(bytes: Uint8Array): Stored {
    try {
      if (this.#file === undefined) {
        // Without a name, the values cannot be left behind.
        const path = join(tmpdir(), `quoin-import-${randomUUID()}`);
        this.#file = openSync(path, 'wx+', 0o600);
        unlinkSync(path);
      }
      writeFileSync(this.#file, bytes);
    } catch (error) {
      throw new CommandError(
        `a large import needs space for its keys in ${tmpdir()}: ${fileProblem(error)}. Set TMPDIR to another directory. Nothing was changed.`,
      );
    }
    this.#fileBytes += bytes.length;
    return { position: this.#fileBytes - bytes.length, length: bytes.length };
  }

  #read(piece: number): Uint8Array {
    const stored = this.#pieces[piece]!;
    if (stored instanceof Uint8Array) return stored;
    const bytes = new Uint8Array(stored.length);
    return bytes.subarray(0, readSync(this.#file!, bytes, stored));
  }
}
