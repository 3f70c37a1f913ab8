/** One unary call on its way to a member, and to another one where that does no harm. Its bytes are passed on as they are. */
import type { Link } from '../../../client/index.js';
import { Status } from '../../../stdx/index.js';
import type { ClientCall, Metadata, ServerCall } from '../../../transport/index.js';
import { LONG_ANSWER_BYTES, PATIENCE_MS } from '../limits.js';
import type { GiveUp, Outcome, Upstream } from '../upstream.js';

/** Gets the answer's bytes, which it may keep. */
export type OnAnswer = (message: Uint8Array, start: number, end: number) => void;

export interface ForwardedCall {
  readonly path: string;
  /** To make it twice does what making it once does. */
  readonly isRepeatable: boolean;
  /** It takes as long as it takes, so that the time for a retry counts from its failure. */
  readonly isOpenEnded: boolean;
  readonly request: Uint8Array;
  readonly metadata: Metadata;
  /**
   * False if another member is to be asked, because this one does not lead. What comes from the last one counts in any case.
   */
  readonly isForLeader:
    | ((outcome: Outcome, message: Uint8Array, start: number, end: number) => boolean)
    | undefined;
  readonly onAnswer: OnAnswer;
  readonly onFailure: (outcome: Outcome) => void;
}

export class UnaryForward {
  readonly #upstream: Upstream;
  readonly #call: ForwardedCall;
  /** The time for retries counts from here. */
  #since: number;
  readonly #tried = new Set<Link>();
  #giveUp: GiveUp | undefined;
  #wire: ClientCall | undefined;
  #failures = 0;
  #hasEnded = false;

  constructor(upstream: Upstream, call: ForwardedCall) {
    this.#upstream = upstream;
    this.#call = call;
    this.#since = upstream.clock.now();
    this.#attempt();
  }

  /** Nothing is called any more. */
  cancel(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#giveUp?.();
    this.#wire?.cancel();
  }

  #attempt(): void {
    const { path, request, metadata } = this.#call;
    this.#giveUp = this.#upstream.reach((link) => {
      const connection = link?.connection;
      if (link === undefined || connection === undefined) {
        this.#fail(this.#upstream.unreachable);
        return;
      }
      const wire = connection.unary(path, request, metadata, (code, message, answer, start, end) => {
        if (this.#hasEnded) return;
        this.#onDone(link, { code, message, untouched: wire.untouched }, answer, start, end);
      });
      this.#wire = wire;
    }, this.#tried);
  }

  #onDone(link: Link, outcome: Outcome, message: Uint8Array, start: number, end: number): void {
    const { isRepeatable, isOpenEnded, isForLeader, onAnswer } = this.#call;
    if (isOpenEnded && this.#failures === 0) this.#since = this.#upstream.clock.now();
    this.#tried.add(link);
    const isElsewhere = isForLeader !== undefined && !isForLeader(outcome, message, start, end);
    if (isElsewhere && this.#tried.size < this.#upstream.memberCount) this.#attempt();
    else if (outcome.code === Status.OK) {
      this.#hasEnded = true;
      onAnswer(message, start, end);
    } else if (this.#upstream.mayRetry(outcome, isRepeatable, link) && this.#hasTime()) this.#retry();
    else this.#fail(outcome);
  }

  #hasTime(): boolean {
    return this.#upstream.clock.now() - this.#since < PATIENCE_MS;
  }

  #retry(): void {
    const timer = this.#upstream.clock.setTimer(this.#upstream.pauseMs(++this.#failures), () =>
      this.#attempt(),
    );
    this.#giveUp = () => timer.cancel();
  }

  #fail(outcome: Outcome): void {
    this.#hasEnded = true;
    this.#call.onFailure(outcome);
  }
}

/** Long answers are not copied: a member's message does not change any more. */
export function replyWith(call: ServerCall, message: Uint8Array, start: number, end: number): void {
  if (end - start < LONG_ANSWER_BYTES) call.reply(message, start, end);
  else call.replyPieces([{ bytes: message.subarray(start, end), block: undefined }]);
}
