/**
 * Converts an encoded message to JSON, driven by the tables of `wire`: proto3's JSON mapping as etcd's gateway writes it.
 * Names are the protocol's, 64-bit numbers are strings, byte strings base64, and what has its default is left out.
 *
 * It builds no objects, and can stop after any field or within a long byte string. The message must be one that we
 * encoded: it has only varints and fields with a length, and the elements of a repeated field are adjacent.
 */
import {
  ByteWriter,
  decodeUtf8,
  encodeUtf8,
  type Piece,
  PieceReader,
  writeBase64,
} from '../../../base/stdx/index.ts';
import {
  type EnumType,
  Kind,
  type MessageField,
  type MessageType,
  WIRE_LENGTH,
} from '../../../rpc/wire/index.ts';

/** A byte string is converted in slices of this size. It is a multiple of three, so only the last slice is padded. */
const SLICE_BYTES = 48 * 1024;

/** An open object. */
interface Level {
  readonly fields: readonly MessageField[];
  /** Its end in the encoded message. */
  readonly endsAt: number;
  /** The field that was written last. */
  last: MessageField | undefined;
}

export class JsonWriter {
  readonly input: PieceReader;
  readonly #levels: Level[];
  #hasBegun = false;
  readonly #isMeasuring: boolean;
  /** The bytes of the open byte string that have not been converted yet. */
  #restOfString = 0;
  /** The base64 that the last call of {@link write} has only counted. */
  omittedBytes = 0;

  /** A writer that only measures leaves out the base64, and does not release the pieces. */
  constructor(type: MessageType<unknown>, pieces: readonly Piece[], isMeasuring = false) {
    this.#isMeasuring = isMeasuring;
    this.input = new PieceReader(pieces, isMeasuring);
    this.#levels = [{ fields: type.fields, endsAt: this.input.length, last: undefined }];
  }

  /** The bytes of the message that have not been converted yet. */
  get restBytes(): number {
    return this.input.length - this.input.position;
  }

  /** Appends fields until `out` has `bytesMax` bytes. Returns true if the message is complete. */
  write(out: ByteWriter, bytesMax: number): boolean {
    const levels = this.#levels;
    if (!this.#hasBegun) writeAscii(out, '{');
    this.#hasBegun = true;
    this.omittedBytes = 0;
    while (levels.length > 0 && out.len + this.omittedBytes < bytesMax) {
      const level = levels[levels.length - 1]!;
      if (this.#restOfString > 0) {
        this.#writeSlice(out);
      } else if (this.input.position < level.endsAt) {
        this.#writeField(out, level);
      } else {
        writeAscii(out, level.last?.repeated ? ']}' : '}');
        levels.pop();
      }
    }
    return levels.length === 0;
  }

  #writeField(out: ByteWriter, level: Level): void {
    const input = this.input;
    const key = input.atVarint().uvarint();
    const field = fieldOf(level, key >>> 3);
    if (field === undefined) return this.#skip(key);
    if ((key & 7) !== WIRE_LENGTH) return this.#writeNumber(out, level, field);
    const length = input.atVarint().uvarint();
    const endsAt = input.position + length;
    if (field.kind <= Kind.ENUM) {
      while (input.position < endsAt) this.#writeNumber(out, level, field);
    } else if (field.kind === Kind.MESSAGE) {
      writeName(out, level, field);
      writeAscii(out, '{');
      this.#levels.push({
        fields: (field.message!() as MessageType<unknown>).fields,
        endsAt,
        last: undefined,
      });
    } else if (length > 0 || keepsDefault(field)) {
      writeName(out, level, field);
      this.#writeText(out, field, length);
    }
  }

  /** A record that etcd has stored may have a field that is newer than our tables. */
  #skip(key: number): void {
    const value = this.input.atVarint().uvarint();
    if ((key & 7) === WIRE_LENGTH) this.input.skip(value);
  }

  #writeText(out: ByteWriter, { kind }: MessageField, length: number): void {
    if (kind === Kind.STRING) {
      const reader = this.input.atBytes(length);
      const start = reader.pos;
      reader.pos += length;
      out.raw(encodeUtf8(JSON.stringify(decodeUtf8(reader.buf, start, reader.pos))));
    } else if (this.#isMeasuring) {
      this.input.skip(length);
      this.omittedBytes += Math.ceil(length / 3) * 4;
      writeAscii(out, '""');
    } else {
      writeAscii(out, '"');
      this.#restOfString = length;
      this.#writeSlice(out);
    }
  }

  #writeSlice(out: ByteWriter): void {
    const count = Math.min(this.#restOfString, SLICE_BYTES);
    const reader = this.input.atBytes(count);
    const start = reader.pos;
    reader.pos += count;
    writeBase64(out, reader.buf, start, reader.pos);
    this.#restOfString -= count;
    if (this.#restOfString === 0) writeAscii(out, '"');
  }

  #writeNumber(out: ByteWriter, level: Level, field: MessageField): void {
    const reader = this.input.atVarint();
    const start = reader.pos;
    let value: number | bigint = reader.uvarint();
    if (value === 0 && !keepsDefault(field)) return;
    if (value > Number.MAX_SAFE_INTEGER) {
      reader.pos = start;
      value =
        field.kind === Kind.UINT64 || field.kind === Kind.UINT64_ID ? reader.uvarint64() : reader.varint64();
    }
    writeName(out, level, field);
    if (field.kind === Kind.BOOL) writeAscii(out, value === 0 ? 'false' : 'true');
    else if (field.kind === Kind.ENUM) writeAscii(out, enumJson(field.enumType!, Number(value)));
    else writeAscii(out, field.kind === Kind.UINT32 ? String(value) : `"${value}"`);
  }
}

/** Returns a whole record as JSON. */
export function writeJson(type: MessageType<unknown>, record: unknown): string {
  const out = new ByteWriter(256);
  new JsonWriter(type, [{ bytes: type.toBytes(record), block: undefined }]).write(
    out,
    Number.POSITIVE_INFINITY,
  );
  return decodeUtf8(out.buf, 0, out.len);
}

export function writeAscii(out: ByteWriter, text: string): void {
  out.reserve(text.length);
  const { buf, len } = out;
  for (let i = 0; i < text.length; i++) buf[len + i] = text.charCodeAt(i);
  out.len = len + text.length;
}

function fieldOf({ fields }: Level, number: number): MessageField | undefined {
  const field = fields[number - 1];
  return field?.number === number ? field : fields.find((each) => each.number === number);
}

function keepsDefault({ repeated, oneof }: MessageField): boolean {
  return repeated || oneof !== undefined;
}

/** Writes what precedes a value: the separator, and the name unless the value continues an array. */
function writeName(out: ByteWriter, level: Level, field: MessageField): void {
  const { last } = level;
  level.last = field;
  if (field === last && field.repeated) return writeAscii(out, ',');
  writeAscii(out, last === undefined ? '"' : last.repeated ? '],"' : ',"');
  writeAscii(out, field.protoName);
  writeAscii(out, field.repeated ? '":[' : '":');
}

function enumJson(type: EnumType, value: number): string {
  for (const [name, number] of Object.entries(type.values)) if (number === value) return `"${name}"`;
  return String(value);
}
