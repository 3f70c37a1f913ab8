/** Random requests to the JSON gateway: valid ones in every spelling, nearly valid ones, and very long ones. */
import type { Prng } from '../../../src/base/stdx/index.ts';
import {
  Kind,
  type MessageField,
  type MessageType,
  RPC_METHODS,
  type RpcMethod,
} from '../../../src/rpc/wire/index.ts';
import { anySize, damaged, times } from './inputs.ts';

const METHODS = RPC_METHODS.filter(({ gatewayPaths }) => gatewayPaths.length > 0);
/** Those with lists or nested messages are chosen more often. */
const NESTED = METHODS.filter(({ request }) => request.fields.some((each) => each.repeated || each.message));
const LONG_BYTES_MAX = 13_000_000;

const CHARACTERS =
  String.raw`a Z 0 é € 😀 \n \r \" \\ \/ \b \u0041 \u000a \u00e9 \u20AC \ud83d\ude00 \u0000 = - +`.split(' ');
const HALVES = String.raw`\ud83d \ude00 \ud83d\u0041 \ud83d\n`.split(' ');
const NUMBERS = '0 1 2 7 300 -0 1.0 1e3 10e-1 0.5e1 2147483647 9007199254740993 9223372036854775807'.split(
  ' ',
);
const ODD_NUMBERS =
  '-1 1.5 1e30 4294967296 -9223372036854775808 18446744073709551615 18446744073709551616'.split(' ');
const AFTER_NUMBERS = [' ', ' x', ',é', 'x', '\\n', ' \\u00a0', '\\u2003', ';😀', '\\u0000'];
const INSERTIONS = [...'{}[]",:\\\xff\xc3', 'null', '\\u', '\\ud800', '\xed\xa0\x80'];

class Texts {
  readonly #prng: Prng;
  /** How likely each part is to be wrong. */
  readonly #oddness: number;
  /** The size of the one long part that is still to come. */
  #longBytes: number;

  constructor(prng: Prng) {
    this.#prng = prng;
    this.#oddness = prng.pick([0, 0, 0.03, 0.2]);
    this.#longBytes = prng.chance(0.02)
      ? prng.pick([anySize(prng, LONG_BYTES_MAX), prng.below(LONG_BYTES_MAX)])
      : 0;
  }

  message(type: MessageType<unknown>, depth: number): string {
    const prng = this.#prng;
    const members: string[] = [];
    const oneofs = new Set<string | undefined>();
    for (const field of [...type.fields, ...type.fields.filter(() => this.#isOdd())]) {
      if (prng.chance(0.3 + depth / 12) || (oneofs.has(field.oneof) && !this.#isOdd())) continue;
      if (field.oneof !== undefined) oneofs.add(field.oneof);
      const camel = field.protoName.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
      const member = `"${this.#escaped(prng.pick([field.protoName, camel]))}"${this.#space()}:${this.#space()}`;
      members.splice(prng.below(members.length + 1), 0, member + this.#field(field, depth));
    }
    if (prng.chance(0.3))
      members.splice(
        prng.below(members.length + 1),
        0,
        this.#some(() => `${this.#string()}:${this.#any(0)}`, ',') || '"":0',
      );
    return `{${this.#space()}${members.join(`,${this.#space()}`)}}`;
  }

  #isOdd(): boolean {
    return this.#prng.chance(this.#oddness);
  }

  /** A few parts, or one that is repeated until the text is long. */
  #some(make: () => string, separator = ''): string {
    const longBytes = this.#longBytes;
    if (longBytes === 0 || this.#prng.chance(0.8)) return times(this.#prng.below(4), make).join(separator);
    this.#longBytes = 0;
    const part = make();
    return (part + separator).repeat(longBytes / Math.max(1, Buffer.byteLength(part + separator))) + part;
  }

  #space(): string {
    return this.#prng.chance(0.9) ? '' : this.#some(() => this.#prng.pick([...' \n\r\t']));
  }

  #escaped(text: string): string {
    if (this.#prng.chance(0.9)) return text;
    return text.replace(/(?<!\\)[A-Za-z/=]/, (c) => `\\u00${c.charCodeAt(0).toString(16)}`);
  }

  #string(): string {
    return `"${this.#some(() => this.#prng.pick(this.#isOdd() ? HALVES : CHARACTERS))}"`;
  }

  #number(): string {
    const prng = this.#prng;
    if (prng.chance(0.1)) return `${prng.pick(['1.0', '1e0', '0.0', '1'])}${this.#some(() => '0')}`;
    return prng.pick(this.#isOdd() ? ODD_NUMBERS : NUMBERS);
  }

  #base64(): string {
    const prng = this.#prng;
    const alphabet = prng.pick(['base64', 'base64url'] as const);
    const digits = (count: number): string =>
      Buffer.from(prng.bytes(count)).toString(this.#isOdd() ? 'base64' : alphabet);
    const lineEnd = (): string => (prng.chance(0.1) ? prng.pick(['\\n', '\\r\\n', '\\r\\n\\r\\n']) : '');
    const last = digits(prng.below(3)).replace(/=+/, (all) =>
      prng.pick([all, '', this.#isOdd() ? '=\\n=' : all]),
    );
    return `"${this.#some(() => this.#escaped(digits(3 * anySize(prng, 30))) + lineEnd())}${last}${lineEnd()}"`;
  }

  #any(depth: number): string {
    const prng = this.#prng;
    const kind = prng.below(depth > 2 ? 3 : 6);
    if (kind < 3)
      return kind === 0 ? this.#string() : kind === 1 ? this.#number() : prng.pick(['true', 'false', 'null']);
    if (kind === 3) return `[${this.#some(() => this.#any(depth + 1), ',')}]`;
    if (kind === 4) return `{${this.#some(() => `${this.#string()}:${this.#any(depth + 1)}`, ',')}}`;
    const levels = anySize(prng, prng.chance(0.02) ? 11_000 : 5);
    return '['.repeat(levels) + ']'.repeat(levels);
  }

  #field(field: MessageField, depth: number): string {
    if (this.#prng.chance(0.03)) return 'null';
    if (this.#isOdd()) return this.#any(0);
    return field.repeated
      ? `[${this.#some(() => this.#value(field, depth), ',')}]`
      : this.#value(field, depth);
  }

  #value(field: MessageField, depth: number): string {
    const prng = this.#prng;
    if (field.repeated && this.#isOdd()) return this.#any(0);
    switch (field.kind) {
      case Kind.MESSAGE: {
        const text = this.message(field.message!() as MessageType<unknown>, depth + 1);
        const levels = field.protoName === 'request_txn' && prng.chance(0.05) ? anySize(prng, 400) : 0;
        return '{"success":[{"requestTxn":'.repeat(levels) + text + '}]}'.repeat(levels);
      }
      case Kind.BOOL:
        return String(prng.chance(0.5));
      case Kind.BYTES:
        return this.#base64();
      case Kind.STRING:
        return this.#string();
      case Kind.ENUM:
        return prng.pick([
          `"${prng.pick(Object.keys(field.enumType!.values))}"`,
          String(prng.below(3)),
          '""',
          '"toString"',
        ]);
      default:
        if (prng.chance(0.5)) return this.#number();
        return `"${this.#number()}${this.#isOdd() ? this.#some(() => prng.pick(AFTER_NUMBERS)) : ''}"`;
    }
  }
}

export function anyJsonRequest(prng: Prng): { readonly method: RpcMethod; readonly text: Buffer } {
  const method = prng.pick(prng.chance(0.6) ? NESTED : METHODS);
  const text = Buffer.from(prng.pick(['', '', ' \n']) + new Texts(prng).message(method.request, 0));
  return { method, text: prng.chance(0.2) ? damaged(prng, text, INSERTIONS) : text };
}
