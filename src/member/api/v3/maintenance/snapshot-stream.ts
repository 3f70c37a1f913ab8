/**
 * One response to Maintenance.Snapshot: an etcd database file, page by page, followed by its SHA-256 in a separate
 * message. It is generated from a view of the backend while it is sent, so it needs no disk space and little memory.
 * The work runs in slices between other requests, and pauses while the caller is slow.
 */

import type { Clock, Timer } from '../../../../base/platform/index.ts';
import {
  attempt,
  BLOCK_BYTES,
  ByteWriter,
  copyBytes,
  copyOf,
  type Loading,
  type MemoryPiece,
  takeBlock,
} from '../../../../base/stdx/index.ts';
import { Status, type StreamCall } from '../../../../rpc/transport/index.ts';
import { SnapshotFileWriter } from '../../../../store/formats/index.ts';
import type { BackendSnapshot } from '../../../../store/mvcc/index.ts';
import {
  SNAPSHOT_BLOB_BYTES,
  SNAPSHOT_MEASURE_RECORDS,
  SNAPSHOT_SLICE_BYTES,
  SNAPSHOT_SLICE_RECORDS,
  SNAPSHOT_STALL_MS,
  SNAPSHOT_UNHASHED_BYTES_MAX,
} from '../limits.ts';

/** A running SHA-256. */
export interface Digest {
  update(bytes: Uint8Array): void;
  /** The bytes that a worker thread has yet to hash, if there is one. The digest is read when this is 0. */
  readonly backlogBytes?: number;
  /** Calls back once, when that thread has hashed more. */
  whenAdvanced?(next: () => void): void;
  digest(): Uint8Array;
}

export interface SnapshotStreamListener {
  /** Reports the size that the file will have. */
  onMeasured(fileBytes: number): void;
  /** Asked before the last message, which waits for the count and carries it. */
  readonly countWritesLeftOut?: ((report: (writes: number) => void) => void) | undefined;
  /** Called once, after the view is released. */
  onEnd(sentBytes: number, isWhole: boolean): void;
}

/**
 * The fields of a SnapshotResponse. The version is omitted, because the files have etcd 3.5's schema, which has none.
 */
const FIELD_REMAINING_BYTES = 2;
const FIELD_WRITES_LEFT_OUT = 100;
const BLOB_TAG = 0x1a;

export class SnapshotStream {
  readonly #call: StreamCall;
  readonly #view: BackendSnapshot;
  readonly #clock: Clock;
  readonly #newDigest: (fileBytes: number) => Digest;
  /** Set once the file is measured. */
  #digest: Digest | undefined;
  readonly #listener: SnapshotStreamListener;
  readonly #writer: SnapshotFileWriter;
  /** Pages are gathered in blocks, from which they go to the system without another copy. */
  #block: Uint8Array;
  #blockFill = 0;
  readonly #unsent: MemoryPiece[] = [];
  readonly #envelope = new ByteWriter(32);
  #isWritten = false;
  #sentBytes = 0;
  #isCongested = false;
  #stallTimer: Timer | undefined;
  #isFinishing = false;
  #ended = false;

  /** Takes ownership of the view, unless it throws or is interrupted. */
  constructor(
    call: StreamCall,
    view: BackendSnapshot,
    clock: Clock,
    newDigest: (fileBytes: number) => Digest,
    listener: SnapshotStreamListener,
  ) {
    this.#call = call;
    this.#view = view;
    this.#clock = clock;
    this.#newDigest = newDigest;
    this.#listener = listener;
    this.#writer = new SnapshotFileWriter(view);
    this.#block = takeBlock();
    call.onCancel = () => this.end();
    call.onDrain = () => {
      if (!this.#isCongested) return;
      this.#isCongested = false;
      this.#stallTimer?.cancel();
      this.#schedule();
    };
    this.#schedule();
  }

  /** Releases the view. */
  end(isWhole = false): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#stallTimer?.cancel();
    this.#view.close();
    this.#listener.onEnd(this.#sentBytes, isWhole);
  }

  #schedule(loading?: Loading): void {
    if (loading === undefined) this.#clock.defer(() => this.#work());
    else void loading.then(() => this.#schedule());
  }

  #work(): void {
    if (this.#ended || this.#isFinishing || this.#isCongested) return;
    const digest = this.#digest;
    if (digest === undefined) return this.#measure();
    if ((digest.backlogBytes ?? 0) > SNAPSHOT_UNHASHED_BYTES_MAX) return this.#awaitDigest();
    const loading = !this.#isWritten && this.#unsent.length === 0 ? attempt(this.#write) : undefined;
    while (!this.#isCongested && this.#unsent.length > 0) {
      const blob = this.#unsent.shift()!;
      this.#sentBytes += blob.bytes.length;
      this.#send(blob);
    }
    if (!this.#isWritten || this.#unsent.length > 0) {
      if (this.#isCongested) this.#armStall();
      else this.#schedule(loading);
      return;
    }
    if ((digest.backlogBytes ?? 0) > 0) return this.#awaitDigest();
    this.#isFinishing = true;
    if (this.#listener.countWritesLeftOut === undefined) this.#finish(digest, 0);
    else this.#listener.countWritesLeftOut((writes) => this.#finish(digest, writes));
  }

  #finish(digest: Digest, writesLeftOut: number): void {
    if (this.#ended) return;
    this.#send({ bytes: digest.digest(), block: undefined }, writesLeftOut);
    this.#call.finish(Status.OK, '');
    this.end(true);
  }

  readonly #write = (): void => {
    this.#isWritten = this.#writer.write(SNAPSHOT_SLICE_RECORDS, SNAPSHOT_SLICE_BYTES, this.#take);
    if (this.#isWritten) this.#closeBlock();
  };

  #measure(): void {
    const loading = attempt(() => {
      if (!this.#writer.measure(SNAPSHOT_MEASURE_RECORDS, SNAPSHOT_SLICE_BYTES)) return;
      this.#digest = this.#newDigest(this.#writer.fileBytes);
      this.#listener.onMeasured(this.#writer.fileBytes);
    });
    this.#schedule(loading);
  }

  #awaitDigest(): void {
    if (this.#isCongested) this.#armStall();
    else this.#digest!.whenAdvanced!(() => this.#schedule());
  }

  readonly #take = (pages: Uint8Array): void => {
    for (let at = 0; at < pages.length;) {
      if (this.#blockFill === BLOCK_BYTES) {
        this.#closeBlock();
        this.#block = takeBlock();
        this.#blockFill = 0;
      }
      const count = Math.min(pages.length - at, BLOCK_BYTES - this.#blockFill);
      copyBytes(this.#block, this.#blockFill, pages, at, at + count);
      this.#blockFill += count;
      at += count;
    }
  };

  /** Splits the block into blobs. It returns to its pool with the last of them. */
  #closeBlock(): void {
    const pages = this.#block.subarray(0, this.#blockFill);
    this.#digest!.update(pages);
    for (let at = 0; at < pages.length; at += SNAPSHOT_BLOB_BYTES) {
      const end = at + SNAPSHOT_BLOB_BYTES;
      this.#unsent.push({
        bytes: pages.subarray(at, end),
        block: end < pages.length ? undefined : this.#block,
      });
    }
  }

  #send(blob: MemoryPiece, writesLeftOut = 0): void {
    const envelope = this.#envelope;
    envelope.reset();
    envelope.intField(FIELD_REMAINING_BYTES, this.#writer.fileBytes - this.#sentBytes);
    if (writesLeftOut > 0) envelope.intField(FIELD_WRITES_LEFT_OUT, writesLeftOut);
    envelope.byte(BLOB_TAG);
    envelope.varint(blob.bytes.length);
    const head = { bytes: copyOf(envelope.buf, 0, envelope.len), block: undefined };
    if (!this.#call.sendPieces([head, blob])) this.#isCongested = true;
  }

  /** A client that does not read must not keep the backend from using its free pages. */
  #armStall(): void {
    this.#stallTimer = this.#clock.setTimer(SNAPSHOT_STALL_MS, () => {
      this.#call.finish(Status.ABORTED, 'etcdserver: the snapshot was not read');
      this.end();
    });
  }
}
