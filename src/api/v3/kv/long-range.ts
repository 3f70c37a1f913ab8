/** A long Range response, which is read in slices at one revision and sent in the pieces it was read in. */
import { RangePage, type RangeRun } from '../../../mvcc/index.js';
import { endRange } from '../../../state-machine/index.js';
import { PieceWriter } from '../../../stdx/index.js';
import type { ServerCall } from '../../../transport/index.js';
import { Reason } from '../../../wire/index.js';
import { type ReadContext, refuse, tooLongFor } from '../context.js';
import { ANSWER_BYTES_MAX, RANGE_SLICE_BYTES, RANGE_SLICE_VISITS } from '../limits.js';
import type { LongRead, ReadQueue } from './read-queue.js';

/** Shared by all slices. */
const slice = new RangePage(RANGE_SLICE_BYTES, RANGE_SLICE_VISITS);

/** Used instead of an auth revision. A read that began without auth fails once auth is enabled. */
const WITHOUT_AUTH = -1;

/** The fields `more` and `count`. */
const OUTCOME_BYTES_MAX = 16;

export interface LongRangeParts {
  readonly context: ReadContext;
  readonly queue: ReadQueue;
  readonly call: ServerCall;
  /** Continues the range. */
  readonly run: RangeRun;
  /** Restarts the range after a compaction or a snapshot has invalidated it. */
  readonly again: () => void;
}

export class LongRange implements LongRead {
  readonly #parts: LongRangeParts;
  readonly #pieces = new PieceWriter();
  readonly #authRevision: number;
  #hasBegun = false;

  /** `buf[0, length)` is the beginning of the response. */
  constructor(parts: LongRangeParts, buf: Uint8Array, length: number) {
    this.#parts = parts;
    this.#pieces.makeRoom(length);
    this.#pieces.out.raw(buf, 0, length);
    this.#authRevision = authRevisionOf(parts.context);
  }

  step(): boolean {
    const { call, context, queue, run } = this.#parts;
    if (call.finished) return false;
    if (!this.#hasBegun && !call.hasRoom) {
      call.whenRoom(() => queue.add(this));
      return false;
    }
    this.#hasBegun = true;
    if (authRevisionOf(context) !== this.#authRevision) {
      refuse(call, Reason.AUTH_OLD_REVISION);
      return false;
    }
    const isOver = run.step(slice, this.#pieces.out, this.#pieces);
    const { rangeBytesMax = ANSWER_BYTES_MAX } = context.options;
    if (this.#pieces.bytes > rangeBytesMax) {
      refuse(call, tooLongFor(rangeBytesMax));
      return false;
    }
    if (isOver) this.#end();
    return !isOver;
  }

  #end(): void {
    const { again, call, run } = this.#parts;
    if (run.isOvertaken) return again();
    this.#pieces.makeRoom(OUTCOME_BYTES_MAX);
    const refusal = endRange(run.query, this.#pieces.out);
    if (refusal !== undefined) refuse(call, refusal);
    else call.replyPieces(this.#pieces.finish());
  }
}

function authRevisionOf(context: ReadContext): number {
  const { auth } = context.machine;
  return auth.enabled ? auth.revision : WITHOUT_AUTH;
}
