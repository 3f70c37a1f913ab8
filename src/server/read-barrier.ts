/**
 * Linearizable reads that wait for a read index (thesis 6.4): one round of heartbeats serves all that arrived before it
 * began; what arrives later waits for the next one. An answer is given from the local state once that has applied the
 * index. Contexts are never used twice and ascend, so an answer serves exactly the reads that came before its question:
 * one that was asked again is served by whichever answer is first, however far the leader is.
 */

import { durationText, type LogSink } from '../platform/index.js';
import { assert } from '../stdx/index.js';
import { Reason, type Refusal } from '../wire/index.js';
import { MemberCounters } from './member-counters.js';

/** Called with undefined when the read may be answered from the local state, else with the reason why not. */
export type ReadContinuation = (refusal: Refusal | undefined) => void;

interface WaitingRead {
  readonly read: ReadContinuation;
  readonly since: number;
}

interface Round {
  /** Of the first question that was asked for these reads. */
  readonly context: bigint;
  /** Oldest first, as everywhere here. */
  reads: WaitingRead[];
  /** Known once the leader has answered. */
  index: number | undefined;
}

export class ReadBarrier {
  #waiting: WaitingRead[] = [];
  /** Asked for, not confirmed. */
  #asked: Round[] = [];
  /** The last question, while an answer is waited for. */
  #question: { readonly context: bigint; readonly askedAt: number } | undefined;
  /** Confirmed, but the state is not there yet. */
  #confirmed: Round[] = [];
  #context: bigint;
  readonly #counters: MemberCounters;
  readonly #sink: LogSink | undefined;

  constructor(firstContext: bigint, counters: MemberCounters = new MemberCounters(), sink?: LogSink) {
    this.#sink = sink;
    this.#counters = counters;
    this.#context = firstContext;
  }

  /** `now` counts as the moment from which the read waits. */
  add(read: ReadContinuation, now: number): void {
    this.#waiting.push({ read, since: now });
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0 && this.#asked.length === 0 && this.#confirmed.length === 0;
  }

  /** The context to ask the leader with, if reads wait and no question is open. */
  nextContext(now: number): bigint | undefined {
    if (this.#question !== undefined || (this.#waiting.length === 0 && this.#asked.length === 0)) {
      return undefined;
    }
    assert(
      (this.#asked.at(-1)?.context ?? 0n) <= this.#context,
      'rounds are queued in the order of their contexts',
    );
    const context = ++this.#context;
    this.#question = { context, askedAt: now };
    if (this.#waiting.length > 0) {
      this.#asked.push({ context, reads: this.#waiting, index: undefined });
      this.#waiting = [];
    }
    return context;
  }

  /** The leader's answer, also to a question that was asked again since. */
  confirm(context: bigint, index: number): void {
    // Asked before a restart: each run counts from a random context.
    if (context > this.#context) return;
    while (this.#asked.length > 0 && this.#asked[0]!.context <= context) {
      const round = this.#asked.shift()!;
      assert(round.index === undefined, 'a round is confirmed once');
      round.index = index;
      this.#confirmed.push(round);
    }
    this.#forgetQuestion(context);
  }

  /** The question was dropped: ask again, under a new context. */
  drop(context: bigint): void {
    if (this.#question?.context !== context) return;
    this.#counters.failedReadIndexes++;
    this.#question = undefined;
  }

  /** Asks anew what was asked before `time`: question or answer may be lost, or the leader gone. */
  reask(time: number): void {
    if (this.#question === undefined || this.#question.askedAt > time) return;
    this.#counters.slowReadIndexes++;
    this.#sink?.log('warn', 'waiting for ReadIndex response took too long, retrying', {
      'sent-request-id': this.#question.context,
    });
    this.#question = undefined;
  }

  /** The question is answered, or no read waits for its answer. */
  #forgetQuestion(answered?: bigint): void {
    if (this.#question?.context === answered || this.#asked.length === 0) this.#question = undefined;
  }

  /** Answers what the applied state now allows. */
  release(appliedIndex: number): void {
    while (this.#confirmed.length > 0 && this.#confirmed[0]!.index! <= appliedIndex) {
      for (const { read } of this.#confirmed.shift()!.reads) read(undefined);
    }
  }

  /**
   * Gives up reads that have waited `ageMs`, however often their question was asked; and a question without a waiting
   * read, so that the next one can be asked. Called at each tick.
   */
  expire(now: number, ageMs: number): void {
    const expired: WaitingRead[] = [];
    const young = (reads: WaitingRead[]): WaitingRead[] => {
      let cut = 0;
      while (cut < reads.length && reads[cut]!.since <= now - ageMs) expired.push(reads[cut++]!);
      return cut === 0 ? reads : reads.slice(cut);
    };
    for (const round of this.#confirmed) round.reads = young(round.reads);
    for (const round of this.#asked) round.reads = young(round.reads);
    this.#asked = this.#asked.filter(({ reads }) => reads.length > 0);
    this.#forgetQuestion();
    this.#waiting = young(this.#waiting);
    if (expired.length === 0) return;
    this.#counters.slowReadIndexes += expired.length;
    this.#sink?.log(
      'warn',
      'timed out waiting for read index response (local node might have slow network)',
      { timeout: durationText(ageMs), reads: expired.length },
    );
    for (const { read } of expired) read(Reason.TIMEOUT);
  }

  failAll(refusal: Refusal): void {
    const reads = [
      ...this.#confirmed.flatMap((round) => round.reads),
      ...this.#asked.flatMap((round) => round.reads),
      ...this.#waiting,
    ];
    this.#confirmed = [];
    this.#asked = [];
    this.#question = undefined;
    this.#waiting = [];
    for (const { read } of reads) read(refusal);
  }
}
