/**
 * A segment is a sequence of blocks, and a block is a run of consecutive log entries with their times. All numbers are
 * protobuf varints.
 *
 *     block: firstIndex, lastIndex, revisionBefore, lastRevision, since, lastTime, rules (string), body (bytes)
 *     body:  for each entry: kind + 4 * step, term and time as differences from the entry before, data (bytes)
 */

import {
  allocateBytes,
  ByteReader,
  ByteWriter,
  encodeUtf8,
  MalformedError,
} from '../../../base/stdx/index.ts';
import type { Entry, EntryKind } from '../../../raft/index.ts';
import type { Point } from './names.ts';

/** A step is how much the entry raised the revision, 0 or 1. It is unknown for entries read back after a restart. */
export const UNKNOWN_STEP = 2;

/** The local settings that affect how entries are applied. */
export interface ApplyRules {
  readonly leaseTtlMin: number;
  /** See `EtcdPeers.describe`. */
  readonly etcdPeers: string;
}

/** The point is that of the last entry. */
export interface Block extends Point {
  readonly firstIndex: number;
  readonly revisionBefore: number;
  /** None of the entries was committed before this time. */
  readonly since: number;
  /** {@link ApplyRules} as JSON. */
  readonly rules: string;
  readonly body: Uint8Array;
}

const BLOCK_HEADER_BYTES = 256;

/** `allocate` returns the buffer, which may be larger and need not be empty. */
export function encodeSegment(blocks: readonly Block[], allocate = allocateBytes): Uint8Array {
  const out = new ByteWriter(0);
  out.buf = allocate(blocks.reduce((sum, { body }) => sum + body.length + BLOCK_HEADER_BYTES, 1));
  for (const { firstIndex, index, revisionBefore, revision, since, time, rules, body } of blocks) {
    for (const value of [firstIndex, index, revisionBefore, revision, since, time]) out.varint(value);
    for (const bytes of [encodeUtf8(rules), body]) {
      out.varint(bytes.length);
      out.raw(bytes);
    }
  }
  return out.view();
}

/** Throws MalformedError. The bodies are views of `bytes`. */
export function decodeSegment(bytes: Uint8Array): Block[] {
  const reader = new ByteReader(bytes);
  const blocks: Block[] = [];
  while (!reader.done) {
    const numbers = Array.from({ length: 6 }, () => reader.uvarint());
    const [firstIndex = 0, index = 0, revisionBefore = 0, revision = 0, since = 0, time = 0] = numbers;
    const rules = reader.string();
    const body = viewOfField(reader, bytes);
    if (firstIndex !== (blocks.at(-1)?.index ?? firstIndex - 1) + 1 || index < firstIndex) {
      throw new MalformedError('its entries are not consecutive');
    }
    blocks.push({ firstIndex, index, revisionBefore, revision, since, time, rules, body });
  }
  return blocks;
}

function viewOfField(reader: ByteReader, bytes: Uint8Array): Uint8Array {
  const length = reader.length();
  reader.pos += length;
  return bytes.subarray(reader.pos - length, reader.pos);
}

/** Encodes the body of one block at a time. */
export class BodyWriter {
  readonly #out = new ByteWriter();
  #term = 0;
  #time = 0;

  get length(): number {
    return this.#out.len;
  }

  add({ kind, term, data }: Entry, step: number, time: number): void {
    const out = this.#out;
    out.byte(kind + 4 * step);
    out.varint(term - this.#term);
    out.varint(time - this.#time);
    out.varint(data.length);
    out.raw(data);
    this.#term = term;
    this.#time = time;
  }

  /** Returns the body, which is valid until the next {@link add}. The buffer is reused unless it has grown beyond `keptBytesMax`. */
  take(keptBytesMax: number): Uint8Array {
    const body = this.#out.view();
    this.#out.resetWithin(keptBytesMax);
    this.#term = 0;
    this.#time = 0;
    return body;
  }
}

/** Walks the entries of a block. After {@link next} it is the current entry. */
export class BlockCursor implements Entry {
  readonly #block: Block;
  readonly #reader: ByteReader;
  index: number;
  term = 0;
  kind: EntryKind = 0;
  data: Uint8Array;
  /** When the uploading member applied the entry. It was committed then or earlier. */
  time = 0;
  /** The revision after the entry, if it is known. */
  revision: number | undefined;

  constructor(block: Block) {
    this.#block = block;
    this.#reader = new ByteReader(block.body);
    this.index = block.firstIndex - 1;
    this.revision = block.revisionBefore;
    this.data = this.#reader.buf;
  }

  /** Returns false after the last entry. Throws MalformedError. */
  next(): boolean {
    const block = this.#block;
    if (this.index === block.index) return false;
    const reader = this.#reader;
    const first = reader.byte();
    const step = first >> 2;
    this.kind = (first & 3) as EntryKind;
    this.term += reader.varint();
    this.time += reader.varint();
    this.data = viewOfField(reader, reader.buf);
    if (++this.index === block.index) this.revision = block.revision;
    else
      this.revision = step === UNKNOWN_STEP || this.revision === undefined ? undefined : this.revision + step;
    return true;
  }
}

/** Returns the part of consecutive blocks after the entry `index`, which led to `revision`. */
export function entriesAfter<T extends Block>(blocks: readonly T[], index: number, revision: number): T[] {
  const [first, ...rest] = blocks.filter((block) => block.index > index);
  if (first === undefined) return [];
  if (first.firstIndex > index) return [first, ...rest];
  const body = new BodyWriter();
  let before: number | undefined;
  for (const entry = new BlockCursor(first); entry.next(); before = entry.revision) {
    if (entry.index <= index) continue;
    const step =
      before === undefined || entry.revision === undefined ? UNKNOWN_STEP : entry.revision - before;
    body.add(entry, Math.min(step, UNKNOWN_STEP), entry.time);
  }
  return [{ ...first, firstIndex: index + 1, revisionBefore: revision, body: body.take(0) }, ...rest];
}

export function firstTimeOf(block: Block): number {
  const entry = new BlockCursor(block);
  entry.next();
  return entry.time;
}
