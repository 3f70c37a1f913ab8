/** Locates the parts of an entry in etcd's format, in one pass and without copying. */
import { ByteReader, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { OVERLONG_REVISION, readAuthRevision } from '../../../rpc/wire/index.ts';
import { Field, HEADER_TAG } from './fields.ts';
import { readRequestId } from './request-id.ts';

export class EtcdRequestView {
  /** 0 if the entry holds an etcd v2 request. */
  field = 0;
  start = 0;
  end = 0;
  /** The counter part of the id if this member made the request, and otherwise 0. */
  count = 0;
  userStart = 0;
  userEnd = 0;
  authRevision = 0;
  readonly #owner: number;
  readonly #reader = new ByteReader();
  readonly #header = new ByteReader();

  /** See `request-id.ts`. */
  constructor(owner: number) {
    this.#owner = owner;
  }

  decode(data: Uint8Array): void {
    const reader = this.#reader;
    reader.reset(data);
    this.field = this.start = this.end = this.count = 0;
    this.userStart = this.userEnd = this.authRevision = 0;
    if (this.#decodeUsual(data)) return;
    while (!reader.done) {
      const tag = reader.tag();
      const field = tag >>> 3;
      if ((tag & 7) !== 2) {
        reader.skip(tag);
        continue;
      }
      if (field === Field.V2) {
        this.field = 0;
        break;
      }
      const length = reader.length();
      const start = reader.pos;
      reader.pos += length;
      if (field === Field.HEADER) {
        this.#readHeader(data, start, reader.pos);
      } else {
        this.field = field;
        this.start = start;
        this.end = reader.pos;
      }
    }
    reader.buf = EMPTY_BYTES;
  }

  /**
   * The fast path for a Quoin request without a user: a header with only an id, and a body in one of the first fields.
   * Returns false for any other form.
   */
  #decodeUsual(data: Uint8Array): boolean {
    const headerEnd = 3 + data[2]!;
    const bodyTag = data[headerEnd]!;
    const isOwn = data[0] === HEADER_TAG[0] && data[1] === HEADER_TAG[1];
    if (!isOwn || data[3] !== 0x08 || (bodyTag & 0x87) !== 2 || bodyTag >>> 3 === Field.V2) return false;
    const reader = this.#reader;
    reader.pos = 4;
    const count = readRequestId(reader, this.#owner);
    const isAlone = reader.pos === headerEnd;
    reader.pos = headerEnd + 1;
    const length = isAlone ? reader.length() : 0;
    if (!isAlone || reader.pos + length !== data.length) {
      reader.pos = 0;
      return false;
    }
    this.count = count;
    this.field = bodyTag >>> 3;
    this.start = reader.pos;
    this.end = data.length;
    reader.buf = EMPTY_BYTES;
    return true;
  }

  #readHeader(data: Uint8Array, start: number, end: number): void {
    const header = this.#header;
    header.reset(data, start, end);
    while (!header.done) {
      const tag = header.tag();
      if (tag === 0x08) {
        this.count = readRequestId(header, this.#owner);
      } else if (tag === 0x12) {
        const length = header.length();
        this.userStart = header.pos;
        this.userEnd = header.pos += length;
      } else if (tag === 0x18) {
        this.authRevision = readAuthRevision(header);
        if (this.authRevision === OVERLONG_REVISION) break;
      } else {
        header.skip(tag);
      }
    }
    header.buf = EMPTY_BYTES;
  }
}
