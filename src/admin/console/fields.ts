/** Reads the fields of a request, and rejects those of a wrong type. */
import { encodeLossless, rangeOfSpan, spanOfPrefix } from '../../base/stdx/index.ts';
import { ConsoleError } from './failure.ts';
import { BATCH_KEYS_MAX } from './transfer-protocol.ts';

export class Fields {
  readonly #record: Readonly<Record<string, unknown>>;

  constructor(record: unknown) {
    if (typeof record !== 'object' || record === null)
      throw new ConsoleError('invalid', 'expected a JSON object');
    this.#record = record as Record<string, unknown>;
  }

  text(name: string): string {
    const value = this.#record[name];
    if (typeof value !== 'string') throw new ConsoleError('invalid', `${name} must be a string`);
    return value;
  }

  bytes(name: string): Uint8Array {
    return encodeLossless(this.text(name));
  }

  count(name: string, absent?: number): number {
    const value = this.#record[name] ?? absent;
    if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number;
    throw new ConsoleError('invalid', `${name} must be a whole number`);
  }

  has(name: string): boolean {
    return this.#record[name] !== undefined;
  }

  is(name: string): boolean {
    return this.#record[name] === true;
  }

  id(name: string): bigint {
    if (/^[0-9a-f]{1,16}$/.test(this.text(name))) return BigInt(`0x${this.text(name)}`);
    throw new ConsoleError('invalid', `${name} must be a hexadecimal ID`);
  }

  /** A client may choose a negative ID. The page writes it with a sign, and a file without. */
  leaseId(name: string): bigint {
    const [, sign, digits] = /^(-?)([0-9a-f]{1,16})$/.exec(this.text(name)) ?? [];
    if (digits === undefined) throw new ConsoleError('invalid', `${name} must be a hexadecimal ID`);
    return BigInt.asIntN(64, BigInt(`0x${digits}`) * (sign === '' ? 1n : -1n));
  }

  list(name: string): Fields[] {
    const value = this.#record[name];
    if (Array.isArray(value) && value.length <= BATCH_KEYS_MAX) return value.map((item) => new Fields(item));
    throw new ConsoleError('invalid', `${name} must be a list of at most ${BATCH_KEYS_MAX} items`);
  }

  /** The range of the fields `key` and `isPrefix`. */
  scope(): { key: Uint8Array; rangeEnd: Uint8Array } {
    const key = this.bytes('key');
    return this.is('isPrefix') ? rangeOfSpan(spanOfPrefix(key)) : { key, rangeEnd: new Uint8Array() };
  }
}
