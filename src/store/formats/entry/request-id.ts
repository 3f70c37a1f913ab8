/**
 * Request ids let a member find the caller of an entry. An id consists of 16 bits of the member id and a 48-bit
 * counter. A member that found its own id in another member's entry would send its client a wrong response.
 *
 * The varint is written and read in parts of 28 bits (four bytes), which avoids BigInt.
 */
import { type ByteReader, type ByteWriter, MalformedError } from '../../../base/stdx/index.ts';

/** The counters of this member's requests are less than this. */
export const REQUEST_IDS = 2 ** 48;

const PART = 2 ** 28;
/** The last part has two bytes and no continuation. */
const LAST_PART = 2 ** 14;
/** The position of the owner in the second part, above 20 bits of the counter. */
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

/** Writes four varint bytes, all with the continuation bit. */
function writePart(out: ByteWriter, part: number): void {
  const { buf, len } = out;
  buf[len] = part | 128;
  buf[len + 1] = (part >>> 7) | 128;
  buf[len + 2] = (part >>> 14) | 128;
  buf[len + 3] = (part >>> 21) | 128;
  out.len = len + 4;
}

/** Returns the counter of an id that belongs to `owner`, or 0 for another member's id. */
export function readRequestId(reader: ByteReader, owner: number): number {
  const first = readPart(reader, 4);
  const second = first < PART ? 0 : readPart(reader, 4);
  const third = second < PART ? 0 : readPart(reader, 2);
  if (third >= LAST_PART) throw new MalformedError('proto: integer overflow');
  const found = ((third & 0xff) << 8) | ((second & (PART - 1)) >>> OWNER_SHIFT);
  return found === owner ? (first & (PART - 1)) + (second & COUNT_MASK) * PART : 0;
}

/** Reads at most `bytes` bytes of a varint. If more follow, the next higher bit of the result is set. */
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
