/**
 * Holds linearizable reads until they have a read index (thesis 6.4). One request serves all reads that arrived
 * before it was sent, and later reads get the next, which need not wait for the response. A read is served from the local state once the index is
 * applied.
 *
 * Contexts ascend and are never reused, so a response serves exactly the reads that arrived before its request. After a
 * retry, whichever response arrives first serves them, however slow the link to the leader is.
 */

import { durationText, type LogSink, type PhaseRecorder } from '../../base/platform/index.ts';
import { assert } from '../../base/stdx/index.ts';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';
import { MemberCounters } from './member-counters.ts';
import { ReadRequests } from './read-requests.ts';

/** Called with undefined when the read may be served from the local state, or else with an error. `index` is the read index, if it needed one. */
export type ReadContinuation = (refusal: Refusal | undefined, index?: number) => void;

interface WaitingRead {
  readonly read: ReadContinuation;
  readonly since: number;
  readonly phases: PhaseRecorder | undefined;
}

interface Round {
  /** The context of the first read index request for these reads. */
  readonly context: bigint;
  /** Oldest first, like all lists in this file. */
  reads: WaitingRead[];
  /** Known once the leader has responded. */
  index: number | undefined;
}

export class ReadBarrier {
  #waiting: WaitingRead[] = [];
  /** Rounds that are requested but not yet confirmed. */
  #asked: Round[] = [];
  readonly #requests = new ReadRequests();
  /** Rounds that are confirmed but whose index is not applied yet. */
  #confirmed: Round[] = [];
  #context: bigint;
  #appliedIndex = 0;
  readonly #counters: MemberCounters;
  readonly #sink: LogSink | undefined;

  constructor(firstContext: bigint, counters: MemberCounters = new MemberCounters(), sink?: LogSink) {
    this.#sink = sink;
    this.#counters = counters;
    this.#context = firstContext;
  }

  /** Adds a read whose timeout starts at `now`. */
  add(read: ReadContinuation, now: number, phases?: PhaseRecorder): void {
    phases?.enter?.('read-index');
    this.#waiting.push({ read, since: now, phases });
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0 && this.#asked.length === 0 && this.#confirmed.length === 0;
  }

  /** True if reads wait for the next round. */
  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** True if reads wait for entries to be applied. */
  get awaitsEntries(): boolean {
    return this.#confirmed.length > 0;
  }

  /** Retries the outstanding requests, which may have been lost with a connection. */
  askAgain(): void {
    this.#requests.forgetAll();
  }

  /** When the next request is due. It is Infinity if no read needs one, or if it must wait for a response. */
  get nextRequestAt(): number {
    const isCovered = (this.#asked.at(-1)?.context ?? 0n) <= (this.#requests.newest?.context ?? 0n);
    return isCovered && this.#waiting.length === 0 ? Number.POSITIVE_INFINITY : this.#requests.nextAt;
  }

  /** Returns the context for a new read index request, if one is due. */
  nextContext(now: number): bigint | undefined {
    if (now < this.nextRequestAt) return undefined;
    assert(
      (this.#asked.at(-1)?.context ?? 0n) <= this.#context,
      'rounds are queued in the order of their contexts',
    );
    const context = ++this.#context;
    this.#requests.add(context, now);
    if (this.#waiting.length > 0) {
      this.#asked.push({ context, reads: this.#waiting, index: undefined });
      this.#waiting = [];
    }
    return context;
  }

  /** Returns the context for a request that no read needs. */
  spareContext(): bigint {
    return ++this.#context;
  }

  /** Handles the leader's response, even to a request that has been retried since. */
  confirm(context: bigint, index: number, now: number): void {
    // This request was made before a restart. Each run starts from a random context.
    if (context > this.#context) return;
    while (this.#asked.length > 0 && this.#asked[0]!.context <= context) {
      const round = this.#asked.shift()!;
      assert(round.index === undefined, 'a round is confirmed once');
      round.index = index;
      this.#confirmed.push(round);
      if (index > this.#appliedIndex) for (const { phases } of round.reads) phases?.enter?.('catch-up');
    }
    this.#requests.noteResponse(context, now);
    this.#forgetNeedless();
  }

  /** Handles a dropped request. It is retried with a new context, unless a later one serves its reads. */
  drop(context: bigint): void {
    if (this.#requests.newest?.context === context) this.#counters.failedReadIndexes++;
    this.#requests.forget(context);
  }

  /** Retries the requests if one was made before `time`. It or its response may be lost, or the leader may be gone. */
  reask(time: number): void {
    const { oldest } = this.#requests;
    if (oldest === undefined || oldest.askedAt > time) return;
    this.#counters.slowReadIndexes++;
    this.#sink?.log('warn', 'waiting for ReadIndex response took too long, retrying', {
      'sent-request-id': oldest.context,
    });
    this.#requests.forgetAll();
  }

  /** Forgets the outstanding requests if no read waits for them. */
  #forgetNeedless(): void {
    if (this.#asked.length === 0) this.#requests.forgetAll();
  }

  /** Releases the reads whose index has been applied. */
  release(appliedIndex: number): void {
    this.#appliedIndex = appliedIndex;
    while (this.#confirmed.length > 0 && this.#confirmed[0]!.index! <= appliedIndex) {
      const { reads, index } = this.#confirmed.shift()!;
      for (const { read, phases } of reads) {
        phases?.enter?.('handle');
        read(undefined, index);
      }
    }
  }

  /**
   * Called at each tick. Fails reads that have waited `ageMs`, regardless of retries. It also forgets a request that no
   * read waits for, so that the next one can be sent.
   */
  expire(now: number, ageMs: number): void {
    if (this.isIdle) return this.#forgetNeedless();
    const expired: WaitingRead[] = [];
    const young = (reads: WaitingRead[]): WaitingRead[] => {
      let cut = 0;
      while (cut < reads.length && reads[cut]!.since <= now - ageMs) expired.push(reads[cut++]!);
      return cut === 0 ? reads : reads.slice(cut);
    };
    for (const round of this.#confirmed) round.reads = young(round.reads);
    for (const round of this.#asked) round.reads = young(round.reads);
    this.#asked = this.#asked.filter(({ reads }) => reads.length > 0);
    this.#forgetNeedless();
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

  /** The calls whose reads wait. */
  callers(): PhaseRecorder[] {
    return this.#all().flatMap(({ phases }) => phases ?? []);
  }

  #all(): WaitingRead[] {
    return [...this.#confirmed, ...this.#asked].flatMap((round) => round.reads).concat(this.#waiting);
  }

  failAll(refusal: Refusal): void {
    const reads = this.#all();
    this.#confirmed = [];
    this.#asked = [];
    this.#requests.forgetAll();
    this.#waiting = [];
    for (const { read } of reads) read(refusal);
  }
}
