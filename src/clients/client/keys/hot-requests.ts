/**
 * The requests for one key, encoded by hand into memory that many of them share. A client that puts and gets spends most
 * of its time on these; the codec of all other messages takes three times as long and leaves much to be collected.
 */
import { ByteReader, copyBytes, EMPTY_BYTES, varintLength } from '../../../base/stdx/index.ts';
import type { KeyValue } from '../../../rpc/wire/index.ts';
import { encodeKey, type Key } from './key.ts';
import { encodeText, isAscii } from './text.ts';

const SLAB_BYTES = 65_536;
/** Longer ones get memory of their own. */
const SHARED_BYTES_MAX = 8192;

export interface PutFields {
  readonly lease: bigint;
  readonly prevKv: boolean;
  readonly ignoreLease: boolean;
}

/** Largest size of what follows key and value. */
const FIELDS_BYTES_MAX = 24;

export class RequestWriter {
  #slab: Uint8Array = EMPTY_BYTES;
  #slabAt = 0;
  #buf: Uint8Array = EMPTY_BYTES;
  #at = 0;

  /** A RangeRequest for one key. */
  get(prefix: Uint8Array, key: Key, revision: number, serializable: boolean): Uint8Array {
    const text = asciiOrBytes(key);
    const start = this.#begin(prefix.length + text.length + FIELDS_BYTES_MAX);
    this.#key(prefix, text);
    if (revision > 0) this.#varintField(4, revision);
    if (serializable) this.#varintField(7, 1);
    return this.#end(start);
  }

  /** A PutRequest. */
  put(prefix: Uint8Array, key: Key, value: Uint8Array | string, fields: PutFields | undefined): Uint8Array {
    const text = asciiOrBytes(key);
    const content = typeof value === 'string' && !isShortAscii(value) ? encodeText(value) : value;
    const start = this.#begin(prefix.length + text.length + content.length + FIELDS_BYTES_MAX);
    this.#key(prefix, text);
    if (content.length > 0) {
      this.#byte(0x12);
      this.#varint(content.length);
      this.#write(content);
    }
    if (fields !== undefined) this.#putFields(fields);
    return this.#end(start);
  }

  #putFields({ lease, prevKv, ignoreLease }: PutFields): void {
    if (lease !== 0n) {
      this.#byte(0x18);
      let rest = BigInt.asUintN(64, lease);
      for (; rest > 127n; rest >>= 7n) this.#byte(Number(rest & 127n) | 128);
      this.#byte(Number(rest));
    }
    if (prevKv) this.#varintField(4, 1);
    if (ignoreLease) this.#varintField(6, 1);
  }

  #begin(bytesMax: number): number {
    if (bytesMax > SHARED_BYTES_MAX) {
      this.#buf = new Uint8Array(bytesMax);
      this.#at = 0;
    } else {
      if (this.#slabAt + bytesMax > this.#slab.length) {
        this.#slab = new Uint8Array(SLAB_BYTES);
        this.#slabAt = 0;
      }
      this.#buf = this.#slab;
      this.#at = this.#slabAt;
    }
    return this.#at;
  }

  #end(start: number): Uint8Array {
    if (this.#buf === this.#slab) this.#slabAt = this.#at;
    return this.#buf.subarray(start, this.#at);
  }

  #key(prefix: Uint8Array, key: Uint8Array | string): void {
    const length = prefix.length + key.length;
    if (length === 0) return;
    this.#byte(0x0a);
    this.#varint(length);
    this.#write(prefix);
    this.#write(key);
  }

  #write(content: Uint8Array | string): void {
    const buf = this.#buf;
    let at = this.#at;
    if (typeof content === 'string') {
      for (let i = 0; i < content.length; i++) buf[at++] = content.charCodeAt(i);
    } else {
      copyBytes(buf, at, content, 0, content.length);
      at += content.length;
    }
    this.#at = at;
  }

  #byte(byte: number): void {
    this.#buf[this.#at++] = byte;
  }

  #varint(value: number): void {
    for (let left = varintLength(value); left > 1; left--) {
      this.#buf[this.#at++] = (value % 128) | 128;
      value = Math.floor(value / 128);
    }
    this.#buf[this.#at++] = value;
  }

  #varintField(field: number, value: number): void {
    this.#byte(field * 8);
    this.#varint(value);
  }
}

function asciiOrBytes(key: Key): Uint8Array | string {
  return typeof key === 'string' && isAscii(key) ? key : encodeKey(key);
}

/** Longer text is faster through the platform's codec. */
function isShortAscii(text: string): boolean {
  return text.length <= 128 && isAscii(text);
}

/** The one key in a response: the one asked for, or the one before a put. */
export interface KeyResponse {
  readonly revision: number;
  /** Without its key, which the caller knows. */
  readonly kv: KeyValue | undefined;
}

const reader = new ByteReader();

/** A RangeResponse or a PutResponse: both have the header in field 1 and an entry in field 2. */
export function readKeyResponse(message: Uint8Array, start: number, end: number): KeyResponse {
  reader.reset(message, start, end);
  let revision = 0;
  let kv: KeyValue | undefined;
  while (reader.pos < end) {
    const tag = reader.tag();
    if (tag === 0x0a) revision = readRevision(reader.length());
    else if (tag === 0x12) kv = readKeyValue(reader.length());
    else reader.skip(tag);
  }
  return { revision, kv };
}

function readRevision(length: number): number {
  const end = reader.pos + length;
  let revision = 0;
  while (reader.pos < end) {
    const tag = reader.tag();
    if (tag === 0x18) revision = reader.varint();
    else reader.skip(tag);
  }
  return revision;
}

function readKeyValue(length: number): KeyValue {
  const end = reader.pos + length;
  let value = EMPTY_BYTES;
  let createRevision = 0;
  let modRevision = 0;
  let version = 0;
  let lease = 0n;
  while (reader.pos < end) {
    const tag = reader.tag();
    if (tag === 0x10) createRevision = reader.varint();
    else if (tag === 0x18) modRevision = reader.varint();
    else if (tag === 0x20) version = reader.varint();
    else if (tag === 0x2a) value = reader.bytes();
    else if (tag === 0x30) lease = reader.varint64();
    else reader.skip(tag);
  }
  return { key: EMPTY_BYTES, createRevision, modRevision, version, value, lease };
}
