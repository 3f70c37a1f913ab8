/**
 * Encrypts the links in a segment's name. The two links and the segment's index fill exactly one AES block, so no nonce
 * is needed, and a retry uses the same name. The index shows whether a key is the right one.
 */
import { type Cipheriv, createCipheriv, createDecipheriv, type Decipheriv, hkdfSync } from 'node:crypto';
import type { LinkCipher } from '../../../member/backup/index.ts';

const BLOCK_DIGITS = 32;
const ALGORITHM = 'aes-256-ecb';

const digitsOf = (index: number): string => index.toString(16).padStart(BLOCK_DIGITS / 2, '0');

export class NodeLinkCipher implements LinkCipher {
  readonly #cipher: Cipheriv;
  readonly #deciphers: readonly Decipheriv[];

  /** The first key encrypts. */
  constructor(keys: readonly Buffer[]) {
    const derived = keys.map((key) => Buffer.from(hkdfSync('sha256', key, '', 'quoin backup links', 32)));
    this.#cipher = createCipheriv(ALGORITHM, derived[0]!, null).setAutoPadding(false);
    this.#deciphers = derived.map((key) => createDecipheriv(ALGORITHM, key, null).setAutoPadding(false));
  }

  encrypt(index: number, links: string): string {
    return this.#cipher.update(Buffer.from(digitsOf(index) + links, 'hex')).toString('hex');
  }

  decrypt(index: number, digits: string): string | undefined {
    // A part of a block would stay in the decipher, and spoil every later name.
    if (digits.length !== BLOCK_DIGITS) return undefined;
    const expected = digitsOf(index);
    for (const decipher of this.#deciphers) {
      const plain = decipher.update(Buffer.from(digits, 'hex')).toString('hex');
      if (plain.startsWith(expected)) return plain.slice(expected.length);
    }
    return undefined;
  }
}
