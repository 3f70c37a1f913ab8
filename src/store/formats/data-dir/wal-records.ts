/**
 * A record of etcd's write-ahead log consists of an 8-byte little-endian length whose top byte gives the padding, a
 * message {1 type, 2 crc, 3 data}, and zeros up to a multiple of eight. Each crc continues from the previous one,
 * across files. A file begins with a record that holds the previous file's last crc.
 */
import { ByteReader, ByteWriter, crc32c, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';

export const WalRecordType = { METADATA: 1, ENTRY: 2, HARD_STATE: 3, CRC: 4, SNAPSHOT: 5 } as const;

export interface WalRecord {
  readonly type: number;
  readonly crc: number;
  readonly data: Uint8Array;
}

const LENGTH_BYTES = 8;
const PADDING_MARK = 0x80;
/** The unit that a disk writes atomically. A torn write leaves a sector of zeros. */
const SECTOR_BYTES = 512;

export interface Frame {
  /** Where the record lies, and where the next one begins. */
  readonly start: number;
  readonly end: number;
  readonly next: number;
}

/** The frame at `at`; undefined at the end of what was written. It may reach beyond the file. */
export function frameAt(bytes: Uint8Array, at: number): Frame | undefined {
  if (at + LENGTH_BYTES > bytes.length) return undefined;
  let length = 0;
  for (let i = 6; i >= 0; i--) length = length * 256 + bytes[at + i]!;
  const top = bytes[at + 7]!;
  if (length === 0 && top === 0) return undefined;
  const start = at + LENGTH_BYTES;
  return { start, end: start + length, next: start + Math.ceil(length / 8) * 8 };
}

/** True if the frame is the result of a torn write rather than corruption. */
export function isTorn(bytes: Uint8Array, { start, end }: Frame): boolean {
  if (end > bytes.length) return true;
  for (let at = start; at < end;) {
    const sectorEnd = Math.min(end, (Math.floor(at / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (bytes.subarray(at, sectorEnd).every((byte) => byte === 0)) return true;
    at = sectorEnd;
  }
  return false;
}

/** Throws MalformedError. */
export function decodeWalRecord(bytes: Uint8Array, { start, end }: Frame): WalRecord {
  const reader = new ByteReader(bytes, start, end);
  let type = 0;
  let crc = 0;
  let data = EMPTY_BYTES;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x08) type = reader.uvarint();
    else if (tag === 0x10) crc = reader.uvarint();
    else if (tag === 0x1a) data = reader.bytes();
    else reader.skip(tag);
  }
  return { type, crc, data };
}

/**
 * True if valid consecutive records follow somewhere after `at`. The error there is then corruption rather than the end
 * of the log. etcd would truncate those records.
 */
export function hasRecordsAfter(bytes: Uint8Array, at: number): boolean {
  let end = bytes.length;
  while (end > at && bytes[end - 1] === 0) end--;
  for (let from = at + LENGTH_BYTES; from < end; from += 8) {
    const first = recordAt(bytes, from);
    const second = first === undefined ? undefined : recordAt(bytes, first.next);
    if (first === undefined || second === undefined) continue;
    if (crc32c(second.record.data, first.record.crc) === second.record.crc) return true;
  }
  return false;
}

/** The record in the frame at `at`, if there may be one. */
function recordAt(bytes: Uint8Array, at: number): { record: WalRecord; next: number } | undefined {
  const frame = frameAt(bytes, at);
  if (frame === undefined || frame.next > bytes.length) return undefined;
  try {
    return { record: decodeWalRecord(bytes, frame), next: frame.next };
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  }
}

/** Writes a log's file, front to back. */
export class WalFileWriter {
  readonly #out = new ByteWriter(4096);
  #crc = 0;

  constructor() {
    this.add(WalRecordType.CRC, EMPTY_BYTES);
  }

  add(type: number, data: Uint8Array): void {
    this.#crc = crc32c(data, this.#crc);
    const record = new ByteWriter(data.length + 16);
    record.byte(0x08);
    record.varint(type);
    record.byte(0x10);
    record.varint(this.#crc);
    if (data.length > 0) record.bytesField(3, data);
    const padding = (8 - (record.len % 8)) % 8;
    let length = record.len;
    for (let i = 0; i < 7; i++, length = Math.floor(length / 256)) this.#out.byte(length % 256);
    this.#out.byte(padding === 0 ? 0 : PADDING_MARK | padding);
    this.#out.raw(record.buf, 0, record.len);
    for (let i = 0; i < padding; i++) this.#out.byte(0);
  }

  finish(): Uint8Array {
    return this.#out.finish();
  }
}
