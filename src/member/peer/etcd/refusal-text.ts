/** Collects the text of an error response. */
import { concatBytes, decodeUtf8 } from '../../../base/stdx/index.ts';
import { REFUSAL_BYTES_MAX } from './limits.ts';

export class RefusalText {
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;

  push(chunk: Uint8Array): void {
    if (this.#bytes >= REFUSAL_BYTES_MAX) return;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /** Returns the text, which is empty if the response had no body. */
  toString(): string {
    const text = concatBytes(this.#chunks).subarray(0, REFUSAL_BYTES_MAX);
    return decodeUtf8(text, 0, text.length).trim();
  }
}
