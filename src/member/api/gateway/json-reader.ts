/**
 * JSON to protobuf, driven by the tables of `wire`: proto3's JSON mapping as etcd's gateway reads it. Fields go by the
 * name of the protocol or by its lowerCamelCase form, unknown ones are skipped, and so are unknown names of enums. The text is
 * converted as it arrives, so the work comes in small steps and the size of the message is known early.
 */
import { allocateWithHeadroom, ByteWriter, varintLength } from '../../../base/stdx/index.ts';
import {
  beginLength,
  endLength,
  isDefault,
  Kind,
  type MessageCodec,
  type MessageField,
  type MessageType,
  writeValue,
} from '../../../rpc/wire/index.ts';
import { IGNORED, scalarOf } from './json-scalars.ts';
import { JsonError, JsonTokens, Token } from './json-tokens.ts';
import { BASE64_BYTES_PER_BYTE, JSON_MESSAGE_DEPTH_MAX, OPEN_MESSAGE_BYTES } from './limits.ts';

interface NamedField extends MessageField {
  readonly jsonName: string;
}

/** Fields by each of their names; made once for each type. */
const fieldsOf = new WeakMap<MessageCodec, ReadonlyMap<string, NamedField>>();

const KIND_NAMES: Readonly<Record<Kind, string>> = {
  [Kind.BOOL]: 'bool',
  [Kind.INT64]: 'int64',
  [Kind.UINT64]: 'uint64',
  [Kind.INT64_ID]: 'int64',
  [Kind.UINT64_ID]: 'uint64',
  [Kind.UINT32]: 'uint32',
  [Kind.ENUM]: 'enum',
  [Kind.BYTES]: 'bytes',
  [Kind.STRING]: 'string',
  [Kind.MESSAGE]: 'message',
};

/** `range_end` is `rangeEnd`. */
function jsonNameOf(protoName: string): string {
  return protoName.replace(/_([a-zA-Z0-9]?)/g, (_, letter: string) => letter.toUpperCase());
}

function namesOf(codec: MessageCodec): ReadonlyMap<string, NamedField> {
  let names = fieldsOf.get(codec);
  if (names === undefined) {
    const found = new Map<string, NamedField>();
    for (const field of (codec as MessageType<unknown>).fields) {
      const named = { ...field, jsonName: jsonNameOf(field.protoName) };
      found.set(named.jsonName, named);
      found.set(named.protoName, named);
    }
    names = found;
    fieldsOf.set(codec, names);
  }
  return names;
}

/** The lists of a message have more elements in all than the caller has memory for. Only transactions have lists of messages. */
export class TooManyElements extends Error {}

/** A message whose end has not come. */
interface OpenMessage {
  readonly codec: MessageCodec;
  readonly names: ReadonlyMap<string, NamedField>;
  /** The fields and oneofs that have been given. */
  readonly seen: string[];
  /** Where its content begins in the output. */
  readonly start: number;
  /** The field whose value or elements come next. */
  field: NamedField | undefined;
  isInList: boolean;
}

const NO_NAMES: ReadonlyMap<string, NamedField> = new Map();

/** Reads one JSON value, whose syntax the scanner has verified, as a message. */
export class JsonReader {
  readonly #type: MessageCodec;
  readonly #tokens = new JsonTokens();
  readonly #out = new ByteWriter(64);
  readonly #open: OpenMessage[] = [];
  #elementsLeft: number;
  /** True within the value of an unknown field, of which so many objects and arrays are open. */
  #isSkipping = false;
  #skippedDepth = 0;
  /** Where the last field name is in the text. */
  #nameStart = 0;
  #nameEnd = 0;
  /** Where the elements of a packed list begin in the output; 0 outside of one. */
  #packedStart = 0;
  #error: JsonError | undefined;

  constructor(type: MessageType<unknown>, elementsMax = Number.POSITIVE_INFINITY) {
    this.#type = type;
    this.#elementsLeft = elementsMax;
  }

  get heldBytes(): number {
    return this.#out.len + this.#open.length * OPEN_MESSAGE_BYTES;
  }

  /** The message will have at least this size, unless the text is wrong. */
  get leastBytes(): number {
    return this.expectedBytes(0);
  }

  /** The size of the message if an unfinished string takes the rest of the text, as the value of a large put does. */
  expectedBytes(restBytes: number): number {
    const kind = this.#error === undefined ? this.#open.at(-1)?.field?.kind : undefined;
    const { begunBytes } = this.#tokens;
    if (begunBytes === 0 || (kind !== Kind.BYTES && kind !== Kind.STRING)) return this.#out.len;
    const textBytes = begunBytes + Math.max(0, restBytes - 1 - this.#open.length);
    // Up to two characters of base64 may be padding.
    const digits = restBytes > 0 ? textBytes : Math.max(0, textBytes - 2);
    const length = kind === Kind.STRING ? textBytes : Math.floor(digits / BASE64_BYTES_PER_BYTE);
    return this.#out.len + (length === 0 ? 0 : 1 + varintLength(length) + length);
  }

  /**
   * Goes on with the text that has arrived so far. A mistake is kept for {@link finish}, because etcd reports a later error
   * of syntax instead.
   * @throws TooManyElements
   */
  advance(text: Uint8Array, isWhole = false): void {
    if (this.#error !== undefined) return;
    const tokens = this.#tokens;
    tokens.extend(text, isWhole);
    try {
      for (let token = tokens.next(); token !== Token.MORE; token = tokens.next()) this.#take(token);
    } catch (error) {
      if (!(error instanceof JsonError)) throw error;
      this.#error = error;
    }
  }

  /** Takes the whole text, and returns the message. @throws JsonError, TooManyElements */
  finish(text: Uint8Array): Uint8Array {
    this.advance(text, true);
    if (this.#error !== undefined) throw this.#error;
    const message = allocateWithHeadroom(this.#out.len);
    message.set(this.#out.view());
    return message;
  }

  #take(token: Token): void {
    if (this.#isSkipping) return this.#skip(token);
    const message = this.#open.at(-1);
    if (message === undefined) return this.#begin(token, this.#type);
    const { field } = message;
    if (field === undefined) return token === Token.OBJECT_END ? this.#end(message) : this.#takeName(message);
    if (message.isInList) return this.#takeElement(token, message, field);
    message.field = undefined;
    if (token === Token.NULL) return;
    if (field.oneof !== undefined) this.#choose(message, field.oneof);
    if (!field.repeated) return this.#takeValue(token, field);
    if (token !== Token.ARRAY) throw this.#tokens.unexpected();
    message.field = field;
    message.isInList = true;
  }

  /** Strings are validated even in unknown fields. */
  #skip(token: Token): void {
    if (token === Token.OBJECT || token === Token.ARRAY) this.#skippedDepth++;
    else if (token === Token.OBJECT_END || token === Token.ARRAY_END) this.#skippedDepth--;
    else if (token === Token.STRING) this.#tokens.check();
    this.#isSkipping = this.#skippedDepth > 0;
  }

  #begin(token: Token, codec: MessageCodec): void {
    if (token !== Token.OBJECT) throw this.#tokens.unexpected();
    const names = this.#open.length > JSON_MESSAGE_DEPTH_MAX ? NO_NAMES : namesOf(codec);
    this.#open.push({ codec, names, seen: [], start: this.#out.len, field: undefined, isInList: false });
  }

  #end({ start }: OpenMessage): void {
    this.#open.pop();
    if (this.#open.length > 0) endLength(this.#out, start);
  }

  #takeName(message: OpenMessage): void {
    const tokens = this.#tokens;
    const field = message.names.get(tokens.name() ?? '');
    this.#isSkipping = field === undefined;
    if (field === undefined) return;
    if (message.seen.includes(field.property)) throw tokens.error(`duplicate field ${tokens.shown()}`);
    message.seen.push(field.property);
    message.field = field;
    this.#nameStart = tokens.start;
    this.#nameEnd = tokens.end;
  }

  #choose({ seen, codec }: OpenMessage, oneof: string): void {
    if (!seen.includes(`oneof ${oneof}`)) return void seen.push(`oneof ${oneof}`);
    const name = this.#tokens.shown(this.#nameStart, this.#nameEnd);
    throw this.#tokens.error(
      `error parsing ${name}, oneof ${codec.protoName}.${oneof} is already set`,
      this.#nameStart,
    );
  }

  #takeElement(token: Token, message: OpenMessage, field: NamedField): void {
    if (token !== Token.ARRAY_END) {
      if (field.kind === Kind.MESSAGE && --this.#elementsLeft < 0) throw new TooManyElements();
      return this.#takeValue(token, field);
    }
    if (this.#packedStart > 0) endLength(this.#out, this.#packedStart);
    this.#packedStart = 0;
    message.field = undefined;
    message.isInList = false;
  }

  #takeValue(token: Token, field: NamedField): void {
    const out = this.#out;
    if (field.kind === Kind.MESSAGE) {
      out.varint(field.key);
      beginLength(out);
      return this.#begin(token, field.message!());
    }
    const tokens = this.#tokens;
    const value = scalarOf(tokens, token, field);
    if (value === undefined) {
      // A string that is malformed is reported as such.
      if (token === Token.STRING) tokens.check();
      throw tokens.error(
        `invalid value for ${KIND_NAMES[field.kind]} field ${field.jsonName}: ${tokens.shown()}`,
      );
    }
    if (value === IGNORED) return;
    const isBytes = value instanceof Uint8Array;
    if (!field.repeated && field.oneof === undefined && isDefault(isBytes ? Kind.BYTES : field.kind, value))
      return;
    if (isBytes) return out.bytesFieldAlways(field.number, value);
    if (this.#packedStart === 0) {
      out.varint(field.key);
      if (field.repeated) this.#packedStart = beginLength(out);
    }
    writeValue(out, field, value);
  }
}
