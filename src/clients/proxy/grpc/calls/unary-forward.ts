/** Forwards one unary call unchanged to a member, and retries it on another if that is safe. */

import { Status } from '../../../../base/stdx/index.ts';
import type { ClientCall, Metadata, ServerCall, UnaryDone } from '../../../../rpc/transport/index.ts';
import type { Link } from '../../../client/index.ts';
import { LONG_RESPONSE_BYTES, WAIT_MS } from '../limits.ts';
import type { GiveUp, Outcome, Upstream } from '../upstream.ts';

/** Receives the response bytes, which it may keep. */
export type OnResponse = (message: Uint8Array, start: number, end: number) => void;

export interface ForwardedCall {
  readonly path: string;
  /** True if the call is idempotent. */
  readonly isRepeatable: boolean;
  /** True if the call may block indefinitely, so that the retry period starts at its failure. */
  readonly isOpenEnded: boolean;
  readonly request: Uint8Array;
  readonly metadata: Metadata;
  /** The caller's deadline. The member must know it, so that no write lands after it. */
  readonly deadlineAt?: number | undefined;
  /**
   * Returns false to try another member, because this one is not the leader. The last member's response is
   * always used.
   */
  readonly isForLeader:
    | ((outcome: Outcome, message: Uint8Array, start: number, end: number) => boolean)
    | undefined;
  readonly onResponse: OnResponse;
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

  /** Cancels the call. No callback is called afterwards. */
  cancel(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#giveUp?.();
    this.#wire?.cancel();
  }

  #attempt(): void {
    const { path, request, metadata, isRepeatable, deadlineAt = Number.POSITIVE_INFINITY } = this.#call;
    this.#giveUp = this.#upstream.reach((link) => {
      const connection = link?.connection;
      if (link === undefined || connection === undefined) {
        this.#fail(this.#upstream.unreachable);
        return;
      }
      const onDone: UnaryDone = (code, message, response, start, end) => {
        if (this.#hasEnded) return;
        this.#onDone(link, { code, message, untouched: wire.untouched }, response, start, end);
      };
      const leftMs = deadlineAt - this.#upstream.clock.now();
      const wire = connection.unary(path, request, metadata, onDone, leftMs, isRepeatable);
      this.#wire = wire;
    }, this.#tried);
  }

  #onDone(link: Link, outcome: Outcome, message: Uint8Array, start: number, end: number): void {
    const { isRepeatable, isOpenEnded, isForLeader, onResponse } = this.#call;
    if (isOpenEnded && this.#failures === 0) this.#since = this.#upstream.clock.now();
    this.#tried.add(link);
    const isElsewhere = isForLeader !== undefined && !isForLeader(outcome, message, start, end);
    if (isElsewhere && this.#tried.size < this.#upstream.memberCount) this.#attempt();
    else if (outcome.code === Status.OK) {
      this.#hasEnded = true;
      onResponse(message, start, end);
    } else if (this.#upstream.mayRetry(outcome, isRepeatable, link) && this.#hasTime()) this.#retry();
    else this.#fail(outcome);
  }

  #hasTime(): boolean {
    return this.#upstream.clock.now() - this.#since < WAIT_MS;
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

/** Large responses are not copied, since a member's message never changes. */
export function replyWith(call: ServerCall, message: Uint8Array, start: number, end: number): void {
  if (end - start < LONG_RESPONSE_BYTES) call.reply(message, start, end);
  else call.replyPieces([{ bytes: message.subarray(start, end), block: undefined }]);
}
