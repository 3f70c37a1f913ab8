/**
 * Writes a view of the backend as an etcd snapshot file, sequentially and in slices. The first pass measures the
 * records, without reading them where possible, and the second writes them. The caller appends etcd's SHA-256 trailer.
 * The constructor and both passes may be interrupted.
 */

import { AssertionError, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { BoltLayout, BoltWriter, type PageSink } from '../../bolt/index.ts';
import { type BackendSnapshot, TABLES } from '../../mvcc/index.ts';
import { KEY_BUCKET } from './buckets.ts';
import { type BucketVisitor, ViewWalk } from './view-walk.ts';

type View = Omit<BackendSnapshot, 'close'>;

export class SnapshotFileWriter {
  readonly #view: View;
  readonly #walk: ViewWalk;
  readonly #layout = new BoltLayout();
  readonly #addLength = (key: Uint8Array, valueBytes: number): void => {
    this.#layout.add(key, valueBytes);
    this.#records++;
  };
  readonly #measuring: BucketVisitor = {
    beginBucket: (name) => this.#layout.beginBucket(name),
    add: (key, value) => this.#addLength(key, value.length),
    addKnown: () => this.#view.known?.showMore(this.#addLength) || this.#view.known?.rest,
    endBucket: () => this.#layout.endBucket(),
  };
  #records = 0;
  #writer: BoltWriter | undefined;

  readonly #isForPeer: boolean;

  /** The view stays open, and unchanged, until the file is written. A file for a peer says where its keys are. */
  constructor(view: View, { isForPeer = false } = {}) {
    this.#isForPeer = isForPeer;
    this.#view = view;
    this.#walk = new ViewWalk(view, view.outline ?? view);
  }

  /**
   * Runs the first pass over `recordsMax` records or about `bytesMax` bytes, which may need disk reads. Returns true
   * when it is done.
   */
  measure(recordsMax: number, bytesMax = Infinity): boolean {
    if (!this.#walk.step(recordsMax, bytesMax, this.#measuring)) return false;
    this.#layout.finish();
    this.#walk.restart(this.#view);
    return true;
  }

  /** Bytes of the file; known after the first pass. */
  get fileBytes(): number {
    return this.#layout.fileBytes;
  }

  /** Records of all buckets; known after the first pass. */
  get recordCount(): number {
    return this.#records;
  }

  /**
   * The second pass: takes records of about `bytesMax` bytes, and writes the pages that they complete, which may be none.
   * Returns true when the file is complete. It is always the same sink, whose views are valid during its call.
   */
  write(recordsMax: number, bytesMax: number, sink: PageSink): boolean {
    this.#writer ??= new BoltWriter(
      this.#layout,
      sink,
      this.#isForPeer ? this.#layout.spanOf(KEY_BUCKET) : undefined,
    );
    try {
      if (!this.#walk.step(recordsMax, bytesMax, this.#writer)) return false;
      this.#writer.finish();
      return true;
    } catch (error) {
      if (error instanceof AssertionError) this.#lookForDamage();
      throw error;
    }
  }

  /** A missing or surplus record upsets the layout before the scan reaches its end, where it would be reported. */
  #lookForDamage(): void {
    for (const table of TABLES) this.#view.scan(table, EMPTY_BYTES, undefined, () => true);
  }
}
