/** Reads a backend's view as the stream of `snapshot-format.ts`, one slice per call so that other work can run. */

import type { Clock } from '../../../base/platform/index.js';
import { ByteWriter, copyOf, EMPTY_BYTES } from '../../../base/stdx/index.js';
import { type BackendSnapshot, TABLES } from '../../../store/mvcc/index.js';
import { isIdentityRecord } from '../../../store/state-machine/index.js';
import type { Pace, SnapshotHeader, SnapshotReader } from '../../server/index.js';
import { PacedChunks, SNAPSHOT_CHUNK_BYTES, SNAPSHOT_SLICE_RECORDS } from '../../server/index.js';
import {
  beginFrame,
  endFrame,
  FrameKind,
  SNAPSHOT_FRAME_HEADER_BYTES,
  writeHeader,
  writeRecord,
} from './snapshot-format.js';

/** An upper bound on the size of a record's table and lengths. */
const RECORD_OVERHEAD_BYTES = 16;

export class SnapshotBody implements SnapshotReader {
  readonly #view: BackendSnapshot;
  readonly #header: SnapshotHeader;
  readonly #chunks: PacedChunks;
  /** The current frame. The next one overwrites it. */
  readonly #out = new ByteWriter(SNAPSHOT_CHUNK_BYTES);
  #checksum = 0;
  /** The next record to read is the first at or after `#from` in table `#table`. */
  #table = -1;
  #from: Uint8Array = EMPTY_BYTES;
  #records = 0;
  #bytes = 0;
  #isEnded = false;
  #closed = false;

  /** Takes ownership of `view`. */
  constructor(view: BackendSnapshot, header: SnapshotHeader, clock: Clock, pace: Pace) {
    this.#view = view;
    this.#header = header;
    this.#chunks = new PacedChunks(clock, pace, () => this.#nextFrame());
  }

  /** Records and bytes read so far. */
  get recordCount(): number {
    return this.#records;
  }

  get byteCount(): number {
    return this.#bytes;
  }

  next(): Promise<Uint8Array | undefined> {
    return this.#chunks.next();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#view.close();
  }

  #nextFrame(): Uint8Array | undefined {
    if (this.#isEnded) return undefined;
    if (this.#closed) throw new Error('the snapshot was closed before its end');
    const out = this.#out;
    beginFrame(out);
    if (this.#table < 0) {
      writeHeader(out, this.#header);
      this.#table = 0;
    } else if (!this.#fillRecords(out)) {
      out.byte(FrameKind.END);
      out.varint(this.#records);
      this.#isEnded = true;
    }
    this.#checksum = endFrame(out, this.#checksum);
    this.#bytes += out.len;
    return out.buf.subarray(0, out.len);
  }

  /** Fills a frame with records; false, and an empty frame, if there are none left. */
  #fillRecords(out: ByteWriter): boolean {
    out.byte(FrameKind.RECORDS);
    const before = this.#records;
    let budget = SNAPSHOT_SLICE_RECORDS;
    for (; this.#table < TABLES.length; this.#table++) {
      const table = TABLES[this.#table]!;
      let isFull = false;
      this.#view.scan(table, this.#from, undefined, (key, value) => {
        const bytes = RECORD_OVERHEAD_BYTES + key.length + value.length;
        isFull = budget === 0 || (this.#records > before && out.len + bytes > SNAPSHOT_CHUNK_BYTES);
        if (isFull) {
          this.#from = copyOf(key);
          return false;
        }
        budget--;
        if (isIdentityRecord(table, key)) return true;
        writeRecord(out, table, key, value);
        this.#records++;
        return true;
      });
      if (isFull) return true;
      this.#from = EMPTY_BYTES;
    }
    if (this.#records > before) return true;
    out.len = SNAPSHOT_FRAME_HEADER_BYTES;
    return false;
  }
}
