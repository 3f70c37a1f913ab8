/** What the functions that apply an entry share: the state, buffers for the response, and the rest of a sliced entry. */

import { assert, ByteWriter, type Loading, type PieceFile, Status } from '../../base/stdx/index.ts';
import type { Refusal } from '../../rpc/wire/index.ts';
import type { Lessor } from '../lease/index.ts';
import type { Store } from '../mvcc/index.ts';
import type { HeaderWriter } from './response.ts';
import { type LongOutcome, ResponseBuilder } from './response-builder.ts';
import type { Slices } from './slices.ts';
import type { TxnView } from './txn/choose-path.ts';

/** Memory that the scratch buffer may keep after a large response. */
const SCRATCH_BYTES_KEPT = 2 * 1024 * 1024;

export class ApplyContext {
  readonly store: Store;
  readonly lessor: Lessor;
  readonly header: HeaderWriter;
  readonly newest: TxnView;
  /** The term of the entry that is being applied, or was applied last. */
  term = 0;
  readonly #scratch = new ByteWriter(4096);
  /** The response of a sliced entry, without its header. It uses the scratch buffer. */
  readonly body = new ResponseBuilder(this.#scratch);
  /** Returns the file to which a response moves if it outgrows its memory. */
  newFile: () => PieceFile | undefined = () => undefined;
  #rest: Slices<Refusal | undefined> | undefined;
  /** The load that the next slice needs, if any. */
  loading: Loading;

  constructor(store: Store, lessor: Lessor, header: HeaderWriter) {
    this.store = store;
    this.lessor = lessor;
    this.header = header;
    this.newest = { store, revision: 0 };
  }

  /** Writes the response header with the store's current revision. */
  writeHeader(out: ByteWriter): void {
    this.header.write(out, this.store.revision, this.term);
  }

  /** A buffer for fields that are known before the header is. */
  emptyScratch(): ByteWriter {
    this.#scratch.resetWithin(SCRATCH_BYTES_KEPT);
    return this.#scratch;
  }

  /** The error for a request whose response is too long. Its code does not imply that nothing was changed. */
  get responseDropped(): Refusal {
    const message = `etcdserver: the request was applied, but its response is larger than ${this.body.bytesMax} bytes`;
    return { code: Status.UNKNOWN, message };
  }

  /** Ends the changes of a sliced entry. A response in a file needs another slice, since only {@link resume} returns pieces. */
  *endChanges(): Slices<void> {
    this.body.fits();
    if (this.body.isInFile) yield;
    this.store.end();
  }

  /** True while an entry has slices left. */
  get isBusy(): boolean {
    return this.#rest !== undefined;
  }

  /** Runs the first slice. If more remain, it returns undefined and {@link resume} delivers the outcome. */
  run(slices: Slices<Refusal | undefined>, out: ByteWriter | undefined): Refusal | undefined {
    this.body.resetWithin(SCRATCH_BYTES_KEPT);
    if (out !== undefined) this.body.file = this.newFile();
    const lengthBefore = out?.len ?? 0;
    const step = slices.next();
    if (step.done === true) {
      if (out === undefined) return step.value;
      if (!this.body.fits()) {
        out.len = lengthBefore;
        return this.responseDropped;
      }
      this.body.writeTo(out);
      this.body.resetWithin(SCRATCH_BYTES_KEPT);
      return step.value;
    }
    this.#rest = slices;
    this.loading = step.value;
    this.store.suspend();
    return undefined;
  }

  /** Runs the next slice, and returns the outcome if it was the last. */
  resume(out: ByteWriter | undefined, hasWaited: boolean): LongOutcome | undefined {
    assert(this.#rest !== undefined, 'there is an entry to resume');
    this.store.resume();
    const step = this.#rest.next(hasWaited);
    this.loading = step.done === true ? undefined : step.value;
    if (step.done !== true) {
      this.store.suspend();
      return undefined;
    }
    this.#rest = undefined;
    const fits = this.body.fits();
    const pieces = fits && out !== undefined ? this.body.finish(out) : [];
    this.body.resetWithin(SCRATCH_BYTES_KEPT);
    return { refusal: fits ? step.value : this.responseDropped, pieces };
  }

  /** Drops the remaining slices, because a snapshot has replaced the state. */
  abandon(): void {
    this.body.resetWithin(SCRATCH_BYTES_KEPT);
    this.#rest = undefined;
    this.loading = undefined;
  }
}
