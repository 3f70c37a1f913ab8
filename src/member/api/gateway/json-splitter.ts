/** Cuts a body that arrives in pieces into JSON values: requests may follow each other with or without white space. */
import { ByteWriter, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { JsonScanner, Scan } from './json-scanner.ts';
import { JSON_TURN_BYTES, OPEN_VALUE_BYTES, WAITING_CHUNK_BYTES } from './limits.ts';

/** Outcomes of {@link JsonSplitter.next}. */
export const Split = { MORE: 0, VALUE: 1, END: 2, ERROR: 3, TOO_LARGE: 4 } as const;
export type Split = (typeof Split)[keyof typeof Split];

export class JsonSplitter {
  /** After `VALUE`: the value, with white space around it at most. */
  value: Uint8Array = EMPTY_BYTES;
  /** After `ERROR`, Go's error text. The rest of the body is unusable. */
  error = '';
  /** All bytes that have been scanned. */
  scannedBytes = 0;
  readonly #bytesMax: number;
  #unscannedBytes = 0;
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
    const overhead =
      Math.max(0, this.#chunks.length - 1) * WAITING_CHUNK_BYTES + this.#scanner.depth * OPEN_VALUE_BYTES;
    return this.#unscannedBytes + (this.#begun?.len ?? 0) + overhead;
  }

  /** After `MORE`: the start of a value that is incomplete. */
  get begun(): Uint8Array | undefined {
    return this.#begun?.view();
  }

  feed(chunk: Uint8Array): void {
    this.#unscannedBytes += chunk.length;
    if (chunk.length > 0) this.#chunks.push(chunk);
  }

  /** Frees what is buffered. Nothing may be read afterwards. */
  clear(): void {
    this.value = EMPTY_BYTES;
    this.#chunks.length = 0;
    this.#unscannedBytes = 0;
    this.#begun = undefined;
    if (this.#scanner.hasBegun) this.#scanner = new JsonScanner();
  }

  /** Ends the input. */
  end(): void {
    this.#isEnded = true;
  }

  /** Stops with `MORE` when {@link scannedBytes} reaches `scannedMax`. */
  next(scannedMax = Number.POSITIVE_INFINITY): Split {
    this.value = EMPTY_BYTES;
    while (this.scannedBytes < scannedMax) {
      const chunk = this.#chunks[0];
      if (chunk === undefined) return this.#isEnded ? this.#atEnd() : Split.MORE;
      const length = Math.min(chunk.length, scannedMax - this.scannedBytes);
      const scan = this.#scanner.scan(chunk, 0, length);
      if (scan === Scan.ERROR) {
        this.error = this.#scanner.error;
        return Split.ERROR;
      }
      const scanned = this.#consume(chunk, scan === Scan.VALUE ? this.#scanner.end : length);
      if (scan === Scan.VALUE) return this.#found(scanned);
      // White space before a value need not be kept.
      if (!this.#scanner.hasBegun) continue;
      if ((this.#begun?.len ?? 0) + length > this.#bytesMax) return Split.TOO_LARGE;
      this.#begun ??= new ByteWriter(2 * length);
      this.#begun.raw(scanned);
    }
    return Split.MORE;
  }

  #consume(chunk: Uint8Array, length: number): Uint8Array {
    this.scannedBytes += length;
    this.#unscannedBytes -= length;
    if (length === chunk.length) return this.#chunks.shift()!;
    const rest = chunk.subarray(length);
    // A short rest must not keep a large buffer alive.
    const isShort = rest.buffer.byteLength > Math.max(JSON_TURN_BYTES, 2 * rest.length);
    this.#chunks[0] = isShort ? rest.slice() : rest;
    return chunk.subarray(0, length);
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
