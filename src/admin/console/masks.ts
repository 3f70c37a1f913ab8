/** Withholds secret values from the page until the user asks for them. This prevents accidents, and is no permission. */
import { decodeLossless, encodeLossless, Wildcard } from '../../base/stdx/index.ts';
import type { Shown } from './protocol.ts';

const KUBERNETES_SECRETS = '/registry/secrets/';

export class Masks {
  readonly #patterns: readonly { readonly wildcard: Wildcard; readonly isAnchored: boolean }[];

  /** Each pattern is a prefix, in which `*` matches any bytes. */
  constructor(patterns: readonly string[]) {
    this.#patterns = [KUBERNETES_SECRETS, ...patterns.filter((pattern) => pattern !== '')].map((pattern) => ({
      wildcard: new Wildcard(encodeLossless(pattern), true),
      isAnchored: !pattern.startsWith('*'),
    }));
  }

  covers(key: Uint8Array): boolean {
    return this.#patterns.some(({ wildcard, isAnchored }) =>
      isAnchored ? wildcard.find(key) === 0 : wildcard.find(key) >= 0,
    );
  }

  /** `value` is the beginning of a value of `size` bytes. */
  show(key: Uint8Array, value: Uint8Array, size: number, isRevealed = false): Shown {
    const text = isRevealed || !this.covers(key) ? decodeLossless(value) : undefined;
    return { text, size, isCut: value.length < size };
  }
}
