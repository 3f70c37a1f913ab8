/**
 * Ids by which members find the caller of an entry: 16 bits of the member's own id, and 48 that count. A member that
 * met its own id in another's entry would give its client a wrong answer.
 *
 * The varint is written and read in parts of 28 bits, four of its bytes each: whole numbers, without BigInt.
 */
import { type ByteReader, type ByteWriter, MalformedError } from '../../stdx/index.js';

/** Ids of this member's requests are below it. */
export const REQUEST_IDS = 2 ** 48;

const PART = 2 ** 28;
/** The last two bytes are not followed by others. */
const LAST_PART = 2 ** 14;
/** Of the owner in the second part, above 20 bits of the count. */
const OWNER_SHIFT = 20;
const COUNT_MASK = 2 ** OWNER_SHIFT - 1;

export function ownerOf(memberId: bigint): number {
  return Number(memberId & 0xffffn);
}

export function writeRequestId(out: ByteWriter, owner: number, count: number): void {
  out.reserve(10);
  const first = count % PART;
  const second = Math.floor(count / PART) | ((owner & 0xff) << OWNER_SHIFT);
  const third = owner >>> 8;
  if (third > 0) {
    writePart(out, first);
    writePart(out, second);
    out.varint(third);
  } else if (second > 0) {
    writePart(out, first);
    out.varint(second);
  } else {
    out.varint(first);
  }
}

/** Four bytes, with others to follow. */
function writePart(out: ByteWriter, part: number): void {
  const { buf, len } = out;
  buf[len] = part | 128;
  buf[len + 1] = (part >>> 7) | 128;
  buf[len + 2] = (part >>> 14) | 128;
  buf[len + 3] = (part >>> 21) | 128;
  out.len = len + 4;
}

/** The count of an id of `owner`; 0 for one of another member. */
export function readRequestId(reader: ByteReader, owner: number): number {
  const first = readPart(reader, 4);
  const second = first < PART ? 0 : readPart(reader, 4);
  const third = second < PART ? 0 : readPart(reader, 2);
  if (third >= LAST_PART) throw new MalformedError('proto: integer overflow');
  const found = ((third & 0xff) << 8) | ((second & (PART - 1)) >>> OWNER_SHIFT);
  return found === owner ? (first & (PART - 1)) + (second & COUNT_MASK) * PART : 0;
}

/** At most so many bytes of a varint. If others follow, the bit above them is set. */
function readPart(reader: ByteReader, bytes: number): number {
  const { buf, end } = reader;
  let part = 0;
  for (let i = 0; i < bytes; i++) {
    if (reader.pos === end) throw new MalformedError('unexpected EOF');
    const byte = buf[reader.pos++]!;
    part |= (byte & 127) << (7 * i);
    if (byte < 128) return part;
  }
  return part | (1 << (7 * bytes));
}
