/** Cuts a body that arrives in pieces into JSON values: requests may follow each other with or without white space. */
import { ByteWriter, EMPTY_BYTES } from '../../../base/stdx/index.js';
import { JsonScanner, Scan } from './json-scanner.js';

/** Outcomes of {@link JsonSplitter.next}. */
export const Split = { MORE: 0, VALUE: 1, END: 2, ERROR: 3, TOO_LARGE: 4 } as const;
export type Split = (typeof Split)[keyof typeof Split];

export class JsonSplitter {
  /** After `VALUE`: the value, with white space around it at most. */
  value: Uint8Array = EMPTY_BYTES;
  /** After `ERROR`, Go's error text. The rest of the body is unusable. */
  error = '';
  readonly #bytesMax: number;
  #scanner = new JsonScanner();
  /** Received and not scanned yet. */
  #chunks: Uint8Array[] = [];
  /** The start of a value that arrived in pieces. It is copied, because small pieces cost more than their content. */
  #begun: ByteWriter | undefined;
  #isEnded = false;

  /** `bytesMax` limits the size of one value. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The buffered bytes of values that are incomplete or not read yet. */
  get heldBytes(): number {
    return this.#chunks.reduce((bytes, chunk) => bytes + chunk.length, this.#begun?.len ?? 0);
  }

  feed(chunk: Uint8Array): void {
    if (chunk.length > 0) this.#chunks.push(chunk);
  }

  /** Frees what is buffered. Nothing may be read afterwards. */
  clear(): void {
    this.value = EMPTY_BYTES;
    this.#chunks.length = 0;
    this.#begun = undefined;
  }

  /** Ends the input. */
  end(): void {
    this.#isEnded = true;
  }

  next(): Split {
    for (;;) {
      const chunk = this.#chunks.shift();
      if (chunk === undefined) return this.#isEnded ? this.#atEnd() : Split.MORE;
      const scan = this.#scanner.scan(chunk, 0, chunk.length);
      if (scan === Scan.ERROR) {
        this.error = this.#scanner.error;
        return Split.ERROR;
      }
      if (scan === Scan.VALUE) {
        const { end } = this.#scanner;
        if (end < chunk.length) this.#chunks.unshift(chunk.subarray(end));
        return this.#found(chunk.subarray(0, end));
      }
      // White space before a value need not be kept.
      if (!this.#scanner.hasBegun) continue;
      this.#begun ??= new ByteWriter(2 * chunk.length);
      this.#begun.raw(chunk);
      if (this.#begun.len > this.#bytesMax) return Split.TOO_LARGE;
    }
  }

  #atEnd(): Split {
    if (!this.#scanner.hasBegun) return Split.END;
    if (this.#scanner.finish()) return this.#found(EMPTY_BYTES);
    this.error = 'unexpected EOF';
    return Split.ERROR;
  }

  #found(last: Uint8Array): Split {
    const begun = this.#begun;
    if ((begun?.len ?? 0) + last.length > this.#bytesMax) return Split.TOO_LARGE;
    begun?.raw(last);
    this.value = begun?.view() ?? last;
    this.#begun = undefined;
    this.#scanner = new JsonScanner();
    return Split.VALUE;
  }
}
