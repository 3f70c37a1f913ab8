/** Why a request was refused, as far as its answer says it. */
import { concatBytes, decodeUtf8 } from '../../stdx/index.js';
import { REFUSAL_BYTES_MAX } from './limits.js';

export class RefusalText {
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;

  push(chunk: Uint8Array): void {
    if (this.#bytes >= REFUSAL_BYTES_MAX) return;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /** Empty if nothing was said. */
  toString(): string {
    const text = concatBytes(this.#chunks).subarray(0, REFUSAL_BYTES_MAX);
    return decodeUtf8(text, 0, text.length).trim();
  }
}
