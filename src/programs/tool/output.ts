/** Buffers output and writes it in large pieces. Keys and values are written as raw bytes. */
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { ByteWriter } from '../../base/stdx/index.ts';
import { fileProblem } from './file-problem.ts';

const CHUNK_BYTES_MAX = 1 << 20;
/** Short texts are joined up to this length, because each encoding has a fixed cost. */
const TEXT_LENGTH_MAX = 1 << 14;
const LINE_FEED = 0x0a;

/** Ends a tool whose standard output has failed. It is normal that a reader such as `head` closes the pipe early. */
export function exitForOutput(error: NodeJS.ErrnoException): never {
  if (error.code !== 'EPIPE')
    process.stderr.write(`Error: the output is incomplete: ${fileProblem(error)}\n`);
  process.exit(1);
}

export class Output {
  readonly #stream: NodeJS.WritableStream;
  #bytes = new ByteWriter();
  /** It follows the bytes. */
  #text = '';

  constructor(stream: NodeJS.WritableStream) {
    this.#stream = stream;
  }

  write(...parts: readonly (string | Uint8Array)[]): void {
    for (const part of parts) this.#add(part);
  }

  line(...parts: readonly (string | Uint8Array)[]): void {
    for (const part of parts) this.#add(part);
    if (this.#text === '') this.#bytes.byte(LINE_FEED);
    else this.#text += '\n';
  }

  flush(): void {
    this.#encodeText();
    const bytes = this.#bytes.view();
    if (bytes.length === 0) return;
    // The stream may keep the bytes until its reader is ready.
    this.#bytes = new ByteWriter(Math.min(2 * bytes.length, 2 * CHUNK_BYTES_MAX));
    this.#stream.write(bytes);
  }

  /** Resolves when the reader has caught up with what was flushed. */
  async drained(): Promise<void> {
    if ((this.#stream as Writable).writableNeedDrain) await once(this.#stream, 'drain');
  }

  #add(part: string | Uint8Array): void {
    if (this.#bytes.len > CHUNK_BYTES_MAX) this.flush();
    if (typeof part === 'string') {
      this.#text += part;
      if (this.#text.length > TEXT_LENGTH_MAX) this.#encodeText();
    } else {
      this.#encodeText();
      this.#bytes.raw(part);
    }
  }

  #encodeText(): void {
    if (this.#text === '') return;
    this.#bytes.raw(Buffer.from(this.#text));
    this.#text = '';
  }
}
