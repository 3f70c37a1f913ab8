/**
 * Serves a read-only transaction. One that reads very many keys runs in slices, all at the revision at which it began.
 */
import { Answer, atOnce, OVERTAKEN, type Slices } from '../../../state-machine/index.js';
import { ByteWriter } from '../../../stdx/index.js';
import type { ServerCall } from '../../../transport/index.js';
import { Reason, type Refusal, type TxnRequest } from '../../../wire/index.js';
import { emptyScratch, type ReadContext, refuse, tooLongFor } from '../context.js';
import { ANSWER_BYTES_MAX, RANGE_SLICED_ATTEMPTS } from '../limits.js';
import type { LongRead, ReadQueue } from './read-queue.js';

const OWN_BYTES = 4096;

/** Used instead of an auth revision. A read that began without auth fails once auth is enabled. */
const WITHOUT_AUTH = -1;

/** True if it may look at more keys than it names. */
function hasIntervals({ compare, success, failure }: TxnRequest): boolean {
  return (
    compare.some(({ rangeEnd }) => rangeEnd.length > 0) ||
    success.some(({ requestRange }) => requestRange!.rangeEnd.length > 0) ||
    failure.some(({ requestRange }) => requestRange!.rangeEnd.length > 0)
  );
}

/** Serves the transaction or starts its first slice. The caller's permissions must have been checked. */
export function answerReadTxn(
  context: ReadContext,
  queue: ReadQueue,
  call: ServerCall,
  request: TxnRequest,
): void {
  if (call.finished) return;
  if (hasIntervals(request)) {
    const read = new LongTxn(context, call, request);
    if (read.step()) queue.add(read);
    queue.spend(read.firstBytes);
    return;
  }
  const scratch = emptyScratch(context);
  const answer = newAnswer(context, scratch);
  const refusal = atOnce(context.machine.readTxn(request, answer));
  queue.spend(scratch.len);
  if (refusal !== undefined || !answer.fits()) refuse(call, refusal ?? tooLongFor(answer.bytesMax));
  else call.reply(scratch.buf, 0, scratch.len);
}

function newAnswer({ options }: ReadContext, out = new ByteWriter(OWN_BYTES)): Answer {
  return new Answer(out, options.txnBytesMax ?? ANSWER_BYTES_MAX);
}

class LongTxn implements LongRead {
  readonly #context: ReadContext;
  readonly #call: ServerCall;
  readonly #request: TxnRequest;
  readonly #authRevision: number;
  #attempts = 0;
  #answer: Answer;
  #work: Slices<Refusal | undefined>;
  #compactedRevision: number;

  constructor(context: ReadContext, call: ServerCall, request: TxnRequest) {
    this.#context = context;
    this.#call = call;
    this.#request = request;
    this.#authRevision = authRevisionOf(context);
    this.#answer = newAnswer(context);
    this.#work = context.machine.readTxn(request, this.#answer);
    this.#compactedRevision = context.machine.store.compactedRevision;
  }

  /** Its cost so far. */
  get firstBytes(): number {
    return this.#answer.bytes;
  }

  step(): boolean {
    const call = this.#call;
    if (call.finished) return false;
    if (authRevisionOf(this.#context) !== this.#authRevision) {
      refuse(call, Reason.AUTH_OLD_REVISION);
      return false;
    }
    const { store } = this.#context.machine;
    if (store.compactedRevision !== this.#compactedRevision) return this.#beginAgain();
    store.slice.begin();
    const step = this.#work.next();
    if (step.done !== true) return true;
    if (step.value === OVERTAKEN) return this.#beginAgain();
    this.#end(step.value);
    return false;
  }

  #beginAgain(): boolean {
    const { machine } = this.#context;
    this.#answer = newAnswer(this.#context);
    this.#compactedRevision = machine.store.compactedRevision;
    this.#work = machine.readTxn(this.#request, this.#answer);
    // Continuous compactions must not keep the transaction from finishing.
    if (++this.#attempts < RANGE_SLICED_ATTEMPTS) return true;
    this.#end(atOnce(this.#work));
    return false;
  }

  #end(refusal: Refusal | undefined): void {
    const answer = this.#answer;
    if (refusal !== undefined || !answer.fits()) refuse(this.#call, refusal ?? tooLongFor(answer.bytesMax));
    else this.#call.replyPieces(answer.finish());
  }
}

function authRevisionOf(context: ReadContext): number {
  const { auth } = context.machine;
  return auth.enabled ? auth.revision : WITHOUT_AUTH;
}
