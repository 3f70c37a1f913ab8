/** Buffers output and writes it in one piece. Keys and values are written as raw bytes. */
const CHUNK_BYTES_MAX = 1 << 20;

export class Output {
  readonly #stream: NodeJS.WritableStream;
  #parts: Uint8Array[] = [];
  #length = 0;

  constructor(stream: NodeJS.WritableStream) {
    this.#stream = stream;
  }

  write(...parts: readonly (string | Uint8Array)[]): void {
    for (const part of parts) {
      const bytes = typeof part === 'string' ? Buffer.from(part) : part;
      this.#parts.push(bytes);
      this.#length += bytes.length;
    }
    if (this.#length > CHUNK_BYTES_MAX) this.flush();
  }

  line(...parts: readonly (string | Uint8Array)[]): void {
    this.write(...parts, '\n');
  }

  flush(): void {
    if (this.#length === 0) return;
    const bytes = Buffer.concat(this.#parts);
    this.#parts = [];
    this.#length = 0;
    this.#stream.write(bytes);
  }
}
