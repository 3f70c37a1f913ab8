/** The prefix of a namespace, put before the keys of requests and taken off those of responses. */
import { endOfPrefix, ZERO_KEY } from './range.ts';

export interface KeySelection {
  key?: Buffer;
  range_end?: Buffer;
}

export class KeyPrefix {
  readonly bytes: Buffer;
  readonly #end: Buffer;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.#end = endOfPrefix(bytes);
  }

  /** A copy of the request for keys inside the namespace. */
  apply<T extends KeySelection>(request: T): T {
    if (this.bytes.length === 0) return { ...request };
    const { key, range_end: end } = request;
    const inside = { ...request };
    if (key !== undefined) inside.key = Buffer.concat([this.bytes, key]);
    if (end !== undefined && end.length > 0) {
      inside.range_end = end.equals(ZERO_KEY) ? this.#end : Buffer.concat([this.bytes, end]);
    }
    return inside;
  }

  /** The key as it is called inside the namespace. */
  strip(key: Buffer): Buffer {
    // Not `subarray`: a mock may answer with text.
    return key.slice(this.bytes.length);
  }
}
