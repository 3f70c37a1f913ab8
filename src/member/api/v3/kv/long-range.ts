/** A long Range response, which is read in slices at one revision and sent in the pieces it was read in. */

import { PieceWriter } from '../../../../base/stdx/index.ts';
import { RangePage, type RangeRun } from '../../../../store/mvcc/index.ts';
import { endRange } from '../../../../store/state-machine/index.ts';
import type { ReadContext } from '../context.ts';
import { RANGE_SLICE_BYTES, RANGE_SLICE_VISITS } from '../limits.ts';
import { type Reading, SlicedRead } from './sliced-read.ts';

/** Shared by all slices. */
const slice = new RangePage(RANGE_SLICE_BYTES, RANGE_SLICE_VISITS);

/** The fields `more` and `count`. */
const OUTCOME_BYTES_MAX = 16;

export class LongRange extends SlicedRead {
  readonly #run: RangeRun;
  readonly #again: () => void;
  readonly #pieces = new PieceWriter();
  #hasBegun = false;
  readonly #resume = (): void => this.context.traffic.reads.add(this);

  /**
   * `beginning` is the start of the response, and `run` continues it. `again` returns the function that restarts the
   * range, for lack of memory or because a compaction or a snapshot has invalidated it.
   */
  constructor(
    context: ReadContext,
    reading: Reading,
    beginning: Uint8Array,
    run: RangeRun,
    again: (isOvertaken: boolean) => () => void,
  ) {
    super(context, reading, again(false));
    this.file = context.traffic.fileForRead(reading.call);
    this.#run = run;
    this.loading = run.loading;
    this.#again = again(true);
    this.#pieces.makeRoom(beginning.length);
    this.#pieces.out.raw(beginning);
  }

  override step(): boolean {
    const { call, context } = this;
    if (call.finished) return super.step();
    // The range waits while the client reads its earlier responses, unless that would keep other clients waiting.
    this.#hasBegun ||= call.hasRoom || context.traffic.responses.isLargest(call);
    if (this.#hasBegun) return super.step();
    call.enter?.('send');
    call.whenRoom(this.#resume);
    return false;
  }

  protected get heldBytes(): number {
    return this.#pieces.heldBytes + this.#run.heldBytes;
  }

  protected advance(): boolean {
    const run = this.#run;
    const isOver = run.step(slice, this.#pieces.out, this.#pieces, this.mayPause);
    this.loading = run.loading;
    if (run.isOvertaken) {
      this.drop();
      this.#again();
      return false;
    }
    const { file } = this;
    if (isOver) {
      this.#pieces.makeRoom(OUTCOME_BYTES_MAX);
      const refusal = endRange(run.query, this.#pieces.out);
      if (refusal !== undefined) return this.refuse(refusal);
    }
    if (file?.isNeededFor(this.heldBytes) === true) this.#pieces.moveTo(file);
    const { rangeBytesMax } = this.context.traffic;
    if (this.heldBytes > rangeBytesMax) return this.onTooLong(rangeBytesMax);
    return !isOver || this.reply(this.#pieces.finish());
  }
}
