/**
 * WatchResponse: 1 header, 2 watch_id, 3 created, 4 canceled, 5 compact_revision, 6 cancel_reason, 7 fragment,
 * 11 events. Written by hand into one scratch buffer for all streams; events are copied as they were encoded once.
 */

import { ByteWriter } from '../../../../base/stdx/index.ts';
import type { ServerCall, StreamCall } from '../../../../rpc/transport/index.ts';
import type { EventPieces, LongEvents } from '../../../../store/mvcc/index.ts';
import type { WatchTimes } from './watch-times.ts';

const FIELD_WATCH_ID = 2;
const FIELD_CREATED = 3;
const FIELD_CANCELED = 4;
const FIELD_COMPACT_REVISION = 5;
const FIELD_CANCEL_REASON = 6;
const FIELD_FRAGMENT = 7;
/** Tag and value of `fragment`. */
const FRAGMENT_FIELD_BYTES = 2;
/** An upper bound on the size of a response without its events. */
const ENVELOPE_BYTES_MAX = 64;

/** A scratch buffer that grew beyond this for one response is released. */
const SCRATCH_BYTES_KEPT_MAX = 4 * 1024 * 1024;
const SCRATCH_BYTES_INITIAL = 64 * 1024;

/** The id in responses that concern no single watcher: errors and the stream's progress. */
export const NO_WATCH_ID = -1n;

/** An ID is a number if it is small, which takes no memory and is quicker to encode. */
export type WatchId = number | bigint;

export function compactWatchId(id: bigint): WatchId {
  return id >= 0n && id < 2n ** 30n ? Number(id) : id;
}

/** Sends responses. Each method returns the result of `call.send`, which is false once the client is congested. */
export class WatchResponses {
  readonly #writeHeader: (out: ByteWriter, revision: number) => void;
  readonly #fragmentBytes: number;
  readonly #times: WatchTimes | undefined;
  #out = new ByteWriter(SCRATCH_BYTES_INITIAL);

  /**
   * `writeHeader` appends field 1. A response of `fragmentBytes` or more with several events is split if its watcher
   * allows it.
   */
  constructor(
    writeHeader: (out: ByteWriter, revision: number) => void,
    fragmentBytes: number,
    times?: WatchTimes,
  ) {
    this.#times = times;
    this.#writeHeader = writeHeader;
    this.#fragmentBytes = fragmentBytes;
  }

  created(call: ServerCall, watchId: WatchId, revision: number): boolean {
    const out = this.#begin(watchId, revision);
    out.boolField(FIELD_CREATED, true);
    this.#times?.noteControl();
    return this.#send(call);
  }

  refused(call: ServerCall, revision: number, reason: string): boolean {
    const out = this.#begin(NO_WATCH_ID, revision);
    out.boolField(FIELD_CREATED, true);
    out.boolField(FIELD_CANCELED, true);
    out.stringField(FIELD_CANCEL_REASON, reason);
    this.#times?.noteControl();
    return this.#send(call);
  }

  canceled(call: ServerCall, watchId: WatchId, revision: number): boolean {
    const out = this.#begin(watchId, revision);
    out.boolField(FIELD_CANCELED, true);
    this.#times?.noteControl();
    return this.#send(call);
  }

  /** Ends a watcher whose events are withheld. Some clients resume after the header's revision, so it has none. */
  denied(call: ServerCall, watchId: WatchId, reason: string): boolean {
    return this.compacted(call, watchId, 0, reason);
  }

  /** Reports that the watcher needs compacted revisions. As in etcd, the header carries no revision. */
  compacted(call: ServerCall, watchId: WatchId, compactRevision: number, reason = ''): boolean {
    const out = this.#begin(watchId, 0);
    out.boolField(FIELD_CANCELED, true);
    out.intField(FIELD_COMPACT_REVISION, compactRevision);
    out.stringField(FIELD_CANCEL_REASON, reason);
    this.#times?.noteControl();
    return this.#send(call);
  }

  /** All events up to `revision` have been sent. */
  progress(call: ServerCall, watchId: WatchId, revision: number): boolean {
    this.#begin(watchId, revision);
    this.#times?.noteProgress();
    return this.#send(call);
  }

  /** As `progress`, for all watchers of the stream. */
  streamProgress(call: ServerCall, revision: number): boolean {
    return this.progress(call, NO_WATCH_ID, revision);
  }

  events(
    call: ServerCall,
    watchId: WatchId,
    revision: number,
    events: EventPieces,
    mayFragment: boolean,
  ): boolean {
    const out = this.#begin(watchId, revision);
    this.#times?.noteEvents(events.count);
    if (mayFragment && events.count > 1 && out.len + events.bytes >= this.#fragmentBytes) {
      return this.#sendFragments(call, watchId, revision, events);
    }
    events.writeTo(out);
    return this.#send(call);
  }

  /** Bytes of events that a response has room for if its watcher allows it to be split. */
  get partBytes(): number {
    return this.#fragmentBytes - ENVELOPE_BYTES_MAX;
  }

  /** Like {@link events}, for events that were assembled in pieces. */
  longEvents(call: StreamCall, watchId: WatchId, revision: number, { count, parts }: LongEvents): boolean {
    let hasRoom = true;
    this.#times?.noteEvents(count);
    for (const [index, part] of parts.entries()) {
      const out = this.#begin(watchId, revision);
      out.boolField(FIELD_FRAGMENT, index < parts.length - 1);
      hasRoom = call.sendPieces([{ bytes: out.finish(), block: undefined }, ...part]);
    }
    return hasRoom;
  }

  #sendFragments(call: ServerCall, watchId: WatchId, revision: number, events: EventPieces): boolean {
    const prefixBytes = this.#out.len + FRAGMENT_FIELD_BYTES;
    let hasRoom = true;
    for (let from = 0; from < events.count;) {
      let to = from + 1;
      let bytes = prefixBytes + events.bytesAt(from);
      while (to < events.count && bytes + events.bytesAt(to) < this.#fragmentBytes) {
        bytes += events.bytesAt(to++);
      }
      const out = this.#begin(watchId, revision);
      out.boolField(FIELD_FRAGMENT, to < events.count);
      events.writeTo(out, from, to);
      hasRoom = this.#send(call);
      from = to;
    }
    return hasRoom;
  }

  #begin(watchId: WatchId, revision: number): ByteWriter {
    this.#times?.begin();
    const out = this.#out;
    out.reset();
    this.#writeHeader(out, revision);
    if (typeof watchId === 'number') out.intField(FIELD_WATCH_ID, watchId);
    else out.int64Field(FIELD_WATCH_ID, watchId);
    return out;
  }

  #send(call: ServerCall): boolean {
    const out = this.#out;
    const hasRoom = call.send(out.buf, 0, out.len);
    if (out.buf.length > SCRATCH_BYTES_KEPT_MAX) this.#out = new ByteWriter(SCRATCH_BYTES_INITIAL);
    return hasRoom;
  }
}
