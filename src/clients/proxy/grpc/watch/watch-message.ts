/**
 * Watch responses as the proxy sees them: parsed only as far as needed, and given another watch id without
 * being decoded. Fields may come in any order, so the id is put first, and the events last.
 */
import { ByteReader, ByteWriter, copyOf } from '../../../../base/stdx/index.ts';
import type { SharedPiece } from '../../../../rpc/transport/index.ts';

/** WatchResponse. */
const HEADER = 1;
const WATCH_ID = 2;
const CREATED = 3;
const CANCELED = 4;
const COMPACT_REVISION = 5;
const CANCEL_REASON = 6;
const FRAGMENT = 7;
const EVENTS = 11;
/** ResponseHeader. */
const HEADER_CLUSTER_ID = 1;
const HEADER_REVISION = 3;
/** Event and KeyValue. */
const EVENT_KV = 2;
const KV_MOD_REVISION = 3;

/** Tag and value of the greatest `watch_id`. */
const ID_FIELD_BYTES_MAX = 11;

/** One event within a response's bytes, tag and length included. */
interface EventPlace {
  readonly start: number;
  readonly end: number;
  readonly revision: number;
}

export class WatchMessage {
  watchId = 0n;
  /** The encoded header; empty if there is none. */
  header: Uint8Array = new Uint8Array(0);
  /** The cluster's ID and the revision in the header. */
  clusterId = 0n;
  revision = 0;
  created = false;
  canceled = false;
  isCompacted = false;
  /** Why it was cancelled. */
  reason = '';
  /** More of the same revision follows. */
  hasMore = false;
  readonly events: EventPlace[] = [];
  /** The encoded events, which are the end of the message. */
  readonly body: Uint8Array;
  sharedBody: SharedPiece | undefined;
  #ownHeader: Uint8Array | undefined;
  /** Space for a `watch_id`, followed by all other fields. */
  readonly #bytes: Uint8Array;

  /** Copies the bytes. @throws MalformedError */
  constructor(message: Uint8Array, start: number, end: number) {
    const out = new ByteWriter(ID_FIELD_BYTES_MAX + end - start);
    out.len = ID_FIELD_BYTES_MAX;
    const reader = new ByteReader(message, start, end);
    const events: EventPlace[] = [];
    while (!reader.done) {
      const from = reader.pos;
      const tag = reader.tag();
      if (tag >>> 3 === WATCH_ID) {
        this.watchId = reader.varint64();
        continue;
      }
      this.#readField(tag, reader);
      if (tag >>> 3 === EVENTS)
        events.push({ start: from, end: reader.pos, revision: revisionOf(reader, from) });
      else out.raw(message, from, reader.pos);
    }
    const bodyAt = out.len;
    for (const event of events) {
      const at = out.len;
      out.raw(message, event.start, event.end);
      this.events.push({ start: at, end: out.len, revision: event.revision });
    }
    this.body = out.buf.subarray(bodyAt, out.len);
    this.#bytes = out.buf.subarray(0, out.len);
  }

  #readField(tag: number, reader: ByteReader): void {
    switch (tag >>> 3) {
      case HEADER:
        this.header = reader.bytes();
        this.#readHeader();
        return;
      case CREATED:
        this.created = reader.bool();
        return;
      case CANCELED:
        this.canceled = reader.bool();
        return;
      case COMPACT_REVISION:
        this.isCompacted = reader.uvarint() !== 0;
        return;
      case CANCEL_REASON:
        this.reason = reader.string();
        return;
      case FRAGMENT:
        this.hasMore = reader.bool();
        return;
      default:
        reader.skip(tag);
    }
  }

  #readHeader(): void {
    const reader = new ByteReader(this.header);
    while (!reader.done) {
      const tag = reader.tag();
      if (tag >>> 3 === HEADER_REVISION) this.revision = reader.varint();
      else if (tag >>> 3 === HEADER_CLUSTER_ID) this.clusterId = BigInt.asUintN(64, reader.varint64());
      else reader.skip(tag);
    }
  }

  /** The header of a message without events, in memory of its own. {@link header} is a view of the connection's input. */
  get progressHeader(): Uint8Array {
    this.#ownHeader ??= copyOf(this.header);
    return this.#ownHeader;
  }

  /** The revision of the last event; 0 if there is none. */
  get lastRevision(): number {
    return this.events.at(-1)?.revision ?? 0;
  }

  /** The message under another id, valid until the next call; `idField` is its encoded field. */
  withId(idField: Uint8Array): Uint8Array {
    const start = ID_FIELD_BYTES_MAX - idField.length;
    this.#bytes.set(idField, start);
    return this.#bytes.subarray(start);
  }

  /** A copy of {@link withId} without the {@link body}. */
  headWithId(idField: Uint8Array): Uint8Array {
    return this.withId(idField).slice(0, -this.body.length);
  }

  /** {@link withId} without the events before a revision. */
  withIdFrom(idField: Uint8Array, revision: number): Uint8Array {
    const [first] = this.events;
    if (first === undefined || first.revision >= revision) return this.withId(idField);
    const out = new ByteWriter(this.#bytes.length);
    out.raw(idField);
    let at = ID_FIELD_BYTES_MAX;
    for (const event of this.events) {
      if (event.revision >= revision) continue;
      out.raw(this.#bytes, at, event.start);
      at = event.end;
    }
    out.raw(this.#bytes, at);
    return out.view();
  }
}

/** The mod_revision of the event that was read last, which began at `from` with its tag. */
function revisionOf({ buf, pos }: ByteReader, from: number): number {
  const event = new ByteReader(buf, from, pos);
  event.tag();
  event.length();
  let revision = 0;
  while (!event.done) {
    const tag = event.tag();
    if (tag >>> 3 !== EVENT_KV) {
      event.skip(tag);
      continue;
    }
    const length = event.length();
    const kv = new ByteReader(buf, event.pos, event.pos + length);
    event.pos += length;
    while (!kv.done) {
      const field = kv.tag();
      if (field >>> 3 === KV_MOD_REVISION) revision = kv.varint();
      else kv.skip(field);
    }
  }
  return revision;
}

/** The encoded field of an id; empty for 0. */
export function watchIdField(watchId: bigint): Uint8Array {
  const out = new ByteWriter(ID_FIELD_BYTES_MAX);
  out.int64Field(WATCH_ID, watchId);
  return out.finish();
}

/** For responses that concern no single watch. */
export const NO_WATCH_ID = watchIdField(-1n);

/** A response of the proxy's own, with the header that a member has sent. */
export function writeControl(
  header: Uint8Array,
  idField: Uint8Array,
  { created = false, canceled = false, reason = '' },
): Uint8Array {
  const out = new ByteWriter(64 + header.length + reason.length);
  out.bytesField(HEADER, header);
  out.raw(idField);
  out.boolField(CREATED, created);
  out.boolField(CANCELED, canceled);
  out.stringField(CANCEL_REASON, reason);
  return out.finish();
}
