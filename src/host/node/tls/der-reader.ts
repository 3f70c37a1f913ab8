/** Reads DER (X.690) element by element, as far as certificates and revocation lists need it, and as strictly as Go. */

export const DerTag = {
  BOOLEAN: 0x01,
  INTEGER: 0x02,
  BIT_STRING: 0x03,
  OCTET_STRING: 0x04,
  OBJECT_IDENTIFIER: 0x06,
  UTC_TIME: 0x17,
  GENERALIZED_TIME: 0x18,
  SEQUENCE: 0x30,
  SET: 0x31,
} as const;

/** Context-specific, `[n]`: primitive, and holding other elements. */
export const implicitTag = (n: number): number => 0x80 | n;
export const explicitTag = (n: number): number => 0xa0 | n;

export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
  /** With tag and length. */
  readonly whole: Buffer;
}

/** True for the content of an object identifier: numbers in base 128, each in its shortest form. */
export function isIdentifier(content: Buffer): boolean {
  return (
    (content.at(-1) ?? 0x80) < 0x80 &&
    !content.some((byte, at) => byte === 0x80 && (content[at - 1] ?? 0) < 0x80)
  );
}

/** Reads DER elements in order. Throws if an element is truncated or has an unexpected tag. */
export class DerReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** A reader of the content of the sequence with which `bytes` begin. */
  static ofSequence(bytes: Buffer): DerReader {
    return new DerReader(new DerReader(bytes).take(DerTag.SEQUENCE));
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** The kind of the next element; undefined at the end. */
  get tag(): number | undefined {
    return this.#bytes[this.#at];
  }

  /** The next element, whatever it is. */
  next(): DerElement {
    const tag = this.tag;
    if (tag === undefined) throw new Error('it ends too early');
    if ((tag & 0x1f) === 0x1f) throw new Error('a tag is malformed');
    const { at, length } = this.#readLength();
    const end = at + length;
    if (end > this.#bytes.length) throw new Error('it ends too early');
    const element = {
      tag,
      content: this.#bytes.subarray(at, end),
      whole: this.#bytes.subarray(this.#at, end),
    };
    this.#at = end;
    return element;
  }

  /** The content of the next element. */
  take(tag: number): Buffer {
    if (this.tag !== tag) throw new Error(`expected an element with tag ${tag} at byte ${this.#at}`);
    return this.next().content;
  }

  /** The content of the next element, if it is of this kind. */
  takeIf(tag: number): Buffer | undefined {
    return this.tag === tag ? this.next().content : undefined;
  }

  /** Readers of all remaining elements, which must be sequences. */
  sequences(): DerReader[] {
    const readers: DerReader[] = [];
    while (!this.isAtEnd) readers.push(new DerReader(this.take(DerTag.SEQUENCE)));
    return readers;
  }

  /** Returns false if the next element is not a boolean, since DER omits that default. */
  takeOptionalBoolean(): boolean {
    const hex = this.takeIf(DerTag.BOOLEAN)?.toString('hex') ?? '00';
    if (hex !== '00' && hex !== 'ff') throw new Error('a boolean is malformed');
    return hex === 'ff';
  }

  takeBigInteger(tag: number = DerTag.INTEGER): bigint {
    const content = this.take(tag);
    const isPadded = content.length > 1 && content[0] === (content[1]! < 0x80 ? 0 : 0xff);
    if (content.length === 0 || isPadded) throw new Error('an integer is malformed');
    return BigInt.asIntN(8 * content.length, BigInt(`0x${content.toString('hex')}`));
  }

  /** Reads an integer that fits 64 bits, rounded to the nearest `number`. */
  takeInteger(tag: number = DerTag.INTEGER): number {
    const value = this.takeBigInteger(tag);
    if (value !== BigInt.asIntN(64, value)) throw new Error('an integer is too large');
    return Number(value);
  }

  /** In hexadecimal. Each of its numbers must fit 31 bits. */
  takeIdentifier(): string {
    const content = this.take(DerTag.OBJECT_IDENTIFIER);
    const isLarge = /[\x88-\xff][\x80-\xff]{3}|[\x80-\xff]{5}/.test(content.toString('latin1'));
    if (!isIdentifier(content) || isLarge) throw new Error('an object identifier is malformed');
    return content.toString('hex');
  }

  /** The bytes of a bit string, whose unused bits must be zero. */
  takeBits(): Buffer {
    const content = this.take(DerTag.BIT_STRING);
    const unused = content[0] ?? 8;
    const last = content.length > 1 ? content.at(-1)! : 0xff;
    if (unused > 7 || (last & ((1 << unused) - 1)) !== 0) throw new Error('a bit string is malformed');
    return content.subarray(1);
  }

  takeTime(): void {
    this.take(this.tag === DerTag.UTC_TIME ? DerTag.UTC_TIME : DerTag.GENERALIZED_TIME);
  }

  #readLength(): { at: number; length: number } {
    let at = this.#at + 1;
    const first = this.#bytes[at++];
    if (first === undefined) throw new Error('it ends too early');
    if (first < 0x80) return { at, length: first };
    const bytes = first & 0x7f;
    if (bytes === 0 || bytes > 4 || at + bytes > this.#bytes.length) throw new Error('a length is malformed');
    const length = this.#bytes.readUIntBE(at, bytes);
    if (length < 0x80 || this.#bytes[at] === 0) throw new Error('a length is malformed');
    at += bytes;
    return { at, length };
  }
}
