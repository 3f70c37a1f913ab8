/**
 * Tracks this member's own proposals. They are batched for Raft and then remembered by request id until they are applied locally, fail or
 * time out.
 */

import { assert, RecentMap } from '../../base/stdx/index.ts';
import { EntryKind, type ProposedEntry } from '../../raft/index.ts';
import type { Credentials, RequestKind } from '../../rpc/wire/index.ts';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';
import type { Lease } from '../../store/lease/index.ts';
import type { AbandonedRequests } from './abandoned-requests.ts';
import { UNSEEN_REPEAT_MS } from './deadlines/limits.ts';
import { BATCH_ENTRIES_MAX, PROPOSAL_BYTES_MAX } from './limits.ts';
import { MemberCounters } from './member-counters.ts';
import { overloaded } from './overload.ts';
import type { EntryFormat } from './protocol.ts';
import type { Requester, Waiter } from './waiter.ts';

/** A request that has not been passed to Raft yet. */
export interface QueuedProposal extends ProposedEntry {
  readonly requestId: number;
  /** Set if only the leader of this term may propose the entry. */
  readonly term?: number;
  /** The leases that it expires or checkpoints. */
  readonly leases?: readonly Lease[] | undefined;
  /** Set for a client's write, which no leader may append from then on. It can only become earlier. */
  deadline?: number;
}

/** Ids up to `requestId` were assigned before `time`. */
interface AgeMark {
  readonly time: number;
  readonly requestId: number;
}

/** The error after which clients repeat a write. */
const NOT_APPENDED = Reason.DISK_STALLED;

/** A member errs on the early side, above all after a pause. A client may then still wait for the deadline that it has named. */
function hasTimeLeft(call: Requester | undefined, now: number): boolean {
  const deadlineAt = call?.deadlineAt ?? Number.POSITIVE_INFINITY;
  return call?.finished === false && now < deadlineAt && deadlineAt < Number.POSITIVE_INFINITY;
}

export class Proposals {
  readonly #entries: EntryFormat;
  #queue: QueuedProposal[] = [];
  #queueHead = 0;
  #queuedBytes = 0;
  /** The waiters by request id. Ids ascend, so the oldest comes first. */
  readonly #waiting = new RecentMap<Waiter>();
  readonly #counters: MemberCounters;
  readonly #bytesMax: () => number;
  readonly #timesOutAt: () => number;
  readonly #baseId: number;
  #lastId: number;
  /** The highest id among this run's requests that were applied. */
  appliedId = 0;
  #marks: AgeMark[] = [];
  /** True if the queue may hold a proposal that is restricted to one term. */
  #hasTerms = false;
  /** True if it may hold a proposal that can become stale. */
  #hasImpatient = false;
  /** True if it may hold an entry of a lease. */
  #hasLeaseEntries = false;
  /** The ids from {@link takeAhead}. They do not raise {@link appliedId}, or the writes that they have passed would seem lost. */
  readonly #aheadIds = new Set<number>();

  /**
   * Ids ascend from `baseId`, which is chosen at random at each start. The log also holds ids from other members and
   * earlier runs, and those must not match a request that waits here. `timesOutAt` returns the earliest time at which
   * {@link expire} fails a request that is added now.
   */
  constructor(
    baseId: number,
    entries: EntryFormat,
    counters: MemberCounters = new MemberCounters(),
    bytesMax = (): number => PROPOSAL_BYTES_MAX,
    timesOutAt = (): number => Number.POSITIVE_INFINITY,
  ) {
    this.#timesOutAt = timesOutAt;
    this.#entries = entries;
    this.#counters = counters;
    this.#bytesMax = () => Math.min(PROPOSAL_BYTES_MAX, bytesMax());
    counters.openProposals = () => {
      const abandoned = this.#waiting.entries().filter(([, waiter]) => waiter.finished === true).length;
      return { awaited: this.#waiting.size - abandoned, abandoned };
    };
    this.#baseId = baseId;
    this.#lastId = baseId;
    assert(baseId >= 0 && baseId <= entries.requestIds / 2, 'half of the request ids are left for this run');
  }

  /** A random number that tells this run from the member's earlier ones. */
  get run(): number {
    return this.#baseId;
  }

  get queuedCount(): number {
    return this.#queue.length - this.#queueHead;
  }

  get isIdle(): boolean {
    return this.#waiting.size === 0 && this.queuedCount === 0;
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  /**
   * Queues a request for the next batch, or fails its waiter if the queue is full. `term` is for the entries of leases,
   * which are queued even then, and are dropped unless this member leads in that term when the batch is taken.
   */
  add(
    kind: RequestKind,
    body: Uint8Array,
    start: number,
    end: number,
    waiter: Waiter | undefined,
    credentials?: Credentials,
    term?: number,
    leases?: readonly Lease[],
  ): void {
    if (term === undefined && this.#queuedBytes > this.#bytesMax()) {
      if (waiter === undefined) return;
      const { code, message } = overloaded(this.#counters.refusals, 'proposal-queue');
      waiter.finish(code, message);
      return;
    }
    const requestId = ++this.#lastId;
    const data = this.#entries.encodeRequest(kind, requestId, credentials, body, start, end);
    this.#queuedBytes += data.length;
    if ((waiter?.call ?? waiter)?.timeoutMs !== undefined) {
      this.#queue.push({ kind: EntryKind.NORMAL, data, requestId, deadline: this.#timesOutAt() });
    } else if (term === undefined) {
      this.#queue.push({ kind: EntryKind.NORMAL, data, requestId });
    } else {
      this.#queue.push({ kind: EntryKind.NORMAL, data, requestId, term, leases });
      this.#hasTerms = this.#hasLeaseEntries = true;
    }
    if (waiter === undefined) return;
    this.#waiting.add(requestId, waiter);
    waiter.enter?.('propose', requestId);
    if (waiter.staleAt !== undefined) this.#hasImpatient = true;
  }

  /** Returns an entry that the caller proposes itself. Its ID precedes all others, so that it does not seem to have overtaken them. */
  encode(kind: RequestKind, body: Uint8Array, credentials: Credentials | undefined): ProposedEntry {
    const data = this.#entries.encodeRequest(kind, this.#baseId, credentials, body, 0, body.length);
    return { kind: EntryKind.NORMAL, data };
  }

  /** Queues the conf change that `encode` builds from its request id. The caller limits how many are queued. */
  addConfChange(encode: (requestId: number) => Uint8Array, waiter: Waiter): void {
    const requestId = ++this.#lastId;
    const data = encode(requestId);
    this.#queuedBytes += data.length;
    this.#queue.push({ kind: EntryKind.CONF_CHANGE, data, requestId });
    this.#hasImpatient = true;
    this.#waiting.add(requestId, waiter);
  }

  /** Returns proposals that were lost for good to the front of the queue. */
  repeat(batch: readonly QueuedProposal[]): void {
    this.#counters.repeatedProposals += batch.length;
    this.putBack(batch);
  }

  /** Returns the next batch in order, which may be empty. `leadingTerm` is 0 while this member does not lead. */
  takeBatch(leadingTerm = 0, bytesMax = Number.POSITIVE_INFINITY): QueuedProposal[] {
    const batch = this.#takeAny(bytesMax);
    if (this.queuedCount === 0) this.#hasImpatient = false;
    if (!this.#hasTerms) return batch;
    this.#hasTerms = this.queuedCount > 0;
    return batch.filter(({ term }) => term === undefined || term === leadingTerm);
  }

  /** Removes from a batch, and fails, the requests that must not be proposed any more. The others get their clients' deadlines. */
  dropAbandoned(batch: QueuedProposal[], abandoned: AbandonedRequests, now: number): void {
    let kept = 0;
    for (let at = 0; at < batch.length; at++) {
      const entry = batch[at]!;
      const refusal = this.#judge(entry, abandoned, now);
      if (refusal === undefined) batch[kept++] = entry;
      else this.fail(entry.requestId, refusal);
    }
    if (kept < batch.length) batch.length = kept;
  }

  #judge(entry: QueuedProposal, abandoned: AbandonedRequests, now: number): Refusal | undefined {
    const waiter = this.#waiting.get(entry.requestId);
    const requester = waiter?.call ?? waiter;
    const refusal = requester && abandoned.refusalOf(requester, now);
    if (entry.deadline === undefined) return refusal;
    if (refusal === Reason.DEADLINE_EXCEEDED && hasTimeLeft(waiter?.call, now)) return NOT_APPENDED;
    if (refusal !== undefined) return refusal;
    if (requester === undefined || now >= entry.deadline) return Reason.TIMEOUT_LEADER_FAILED;
    entry.deadline = Math.min(entry.deadline, abandoned.clientDeadlineOf(requester, now));
    return undefined;
  }

  /** Called before a proposal is sent again. Returns its deadline, which is near if its client may have left unseen. */
  deadlineOfRepeat(entry: QueuedProposal): number {
    if (entry.deadline === undefined) return Number.POSITIVE_INFINITY;
    const waiter = this.#waiting.get(entry.requestId);
    const { mayLeaveUnseen, arrivedAt }: Requester = waiter?.call ?? waiter ?? {};
    if (mayLeaveUnseen === true && arrivedAt !== undefined)
      entry.deadline = Math.min(entry.deadline, arrivedAt + UNSEEN_REPEAT_MS);
    return entry.deadline;
  }

  /** Fails a write that a leader has dropped for its deadline. `mayBeRepeated` is true if a later leader may have it. */
  failLate(requestId: number, mayBeRepeated: boolean, abandoned: AbandonedRequests, now: number): void {
    const waiter = this.#waiting.get(requestId);
    if (waiter === undefined) return;
    if (!mayBeRepeated && hasTimeLeft(waiter.call, now)) this.fail(requestId, NOT_APPENDED);
    else this.fail(requestId, abandoned.refusalOf(waiter.call ?? waiter, now) ?? Reason.TIMEOUT);
  }

  /** Called while the writes of clients must wait. Returns the entries of leases that this leader has queued in `leadingTerm`. */
  takeAhead(leadingTerm: number): QueuedProposal[] {
    if (!this.#hasLeaseEntries) return [];
    this.#hasLeaseEntries = false;
    const taken = this.#takeOut(({ term }) => term === leadingTerm);
    for (const { requestId } of taken) this.#aheadIds.add(requestId);
    return taken;
  }

  /** Fails the queued requests that are stale at `time`. */
  dropStale(time: number): void {
    if (!this.#hasImpatient) return;
    const stale = this.#takeOut(
      ({ requestId }) => (this.staleAt(requestId) ?? Number.POSITIVE_INFINITY) <= time,
    );
    for (const { requestId } of stale) this.fail(requestId, Reason.TIMEOUT_LEADER_FAILED);
  }

  /** Fails the queued requests of clients that have a refusal. Changes of the membership stay, because an earlier attempt may have been proposed. */
  refuseQueued(refusalOf: (call: Requester) => Refusal | undefined): void {
    const refusals = new Map<number, Refusal>();
    this.#takeOut(({ kind, requestId }) => {
      const call = kind === EntryKind.NORMAL ? this.#waiting.get(requestId)?.call : undefined;
      const refusal = call && refusalOf(call);
      if (refusal !== undefined) refusals.set(requestId, refusal);
      return refusal !== undefined;
    });
    for (const [requestId, refusal] of refusals) this.fail(requestId, refusal);
  }

  /** Fails the requests that have left the queue. Their outcome is unknown. */
  failSent(refusal: Refusal): void {
    const queued = new Set(this.#queue.slice(this.#queueHead).map(({ requestId }) => requestId));
    for (const [requestId] of this.#waiting.entries())
      if (!queued.has(requestId)) this.fail(requestId, refusal);
  }

  #takeOut(isTaken: (entry: QueuedProposal) => boolean): QueuedProposal[] {
    const [taken, kept]: [QueuedProposal[], QueuedProposal[]] = [[], []];
    for (const entry of this.#queue.slice(this.#queueHead)) (isTaken(entry) ? taken : kept).push(entry);
    for (const { data } of taken) this.#queuedBytes -= data.length;
    this.#queue = kept;
    this.#queueHead = 0;
    return taken;
  }

  #takeAny(bytesMax: number): QueuedProposal[] {
    const queue = this.#queue;
    let cut = this.#queueHead;
    let bytes = 0;
    while (cut < queue.length && cut - this.#queueHead < BATCH_ENTRIES_MAX && bytes < bytesMax) {
      bytes += queue[cut]!.data.length;
      cut++;
    }
    this.#queuedBytes -= bytes;
    assert(this.#queuedBytes >= 0, 'the queue has counted every entry that leaves it');
    if (cut === queue.length) {
      assert(this.#queuedBytes === 0, 'an empty queue holds no bytes');
      const batch = this.#queueHead === 0 ? queue : queue.slice(this.#queueHead);
      this.#queue = [];
      this.#queueHead = 0;
      return batch;
    }
    const batch = queue.slice(this.#queueHead, cut);
    this.#queueHead = cut;
    return batch;
  }

  /** Returns a batch that Raft rejected to the front of the queue. */
  putBack(batch: readonly QueuedProposal[]): void {
    this.#hasImpatient = true;
    for (const entry of batch) {
      this.#queuedBytes += entry.data.length;
      if (entry.term !== undefined) this.#hasTerms = this.#hasLeaseEntries = true;
    }
    this.#queue = [...batch, ...this.#queue.slice(this.#queueHead)];
    this.#queueHead = 0;
  }

  /** Removes and returns the waiter of the request that was just applied. */
  take(requestId: number): Waiter | undefined {
    const isAhead = this.#aheadIds.size > 0 && this.#aheadIds.delete(requestId);
    if (!isAhead && requestId > this.appliedId && requestId > this.#baseId && requestId <= this.#lastId)
      this.appliedId = requestId;
    const waiter = this.#waiting.get(requestId);
    if (waiter !== undefined) this.#waiting.delete(requestId);
    if (waiter?.finished === true) this.#counters.failedProposals++;
    return waiter;
  }

  isAwaited(requestId: number): boolean {
    return this.#waiting.get(requestId) !== undefined;
  }

  /** True if the request has a caller that still wants it at `now`. */
  isWanted(requestId: number, abandoned: AbandonedRequests, now: number): boolean {
    const waiter = this.#waiting.get(requestId);
    if (waiter === undefined || (waiter.staleAt ?? Number.POSITIVE_INFINITY) <= now) return false;
    return abandoned.refusalOf(waiter.call ?? waiter, now) === undefined;
  }

  /** See {@link Waiter.staleAt}. */
  staleAt(requestId: number): number | undefined {
    return this.#waiting.get(requestId)?.staleAt;
  }

  /** Fails a request that has left the queue, if it still waits. */
  fail(requestId: number, refusal: Refusal): void {
    const waiter = this.#waiting.get(requestId);
    if (waiter === undefined) return;
    this.#waiting.delete(requestId);
    this.#counters.failedProposals++;
    waiter.finish(refusal.code, refusal.message);
  }

  /**
   * Re-registers a waiter that was taken. It is placed after newer ones, so it may time out slightly later than they
   * do.
   */
  wait(requestId: number, waiter: Waiter): void {
    assert(this.#waiting.get(requestId) === undefined, 'a request has one waiter');
    // It is counted again when it leaves.
    if (waiter.finished === true) this.#counters.failedProposals--;
    this.#waiting.add(requestId, waiter);
  }

  /**
   * Called at each tick. Fails requests that were added more than `ageMs` before `now`, with the error that `reasonFor`
   * returns for their start time. A request that Raft has not accepted yet is also dropped from the queue, because
   * applying it later could overwrite newer changes.
   */
  expire(now: number, ageMs: number, reasonFor: (since: number) => Refusal): void {
    let old = 0;
    let since = now;
    while (this.#marks.length > 0 && this.#marks[0]!.time <= now - ageMs) {
      const mark = this.#marks.shift()!;
      old = mark.requestId;
      since = mark.time;
    }
    if (this.#waiting.size > 0 || this.queuedCount > 0) {
      this.#marks.push({ time: now, requestId: this.#lastId });
    }
    for (const id of this.#aheadIds) if (id <= this.appliedId) this.#aheadIds.delete(id);
    if (old > 0) this.#refuseUpTo(old, reasonFor(since));
    if (this.queuedCount > 0) this.#forgetQueued(old, now, ageMs, reasonFor);
  }

  #refuseUpTo(old: number, refusal: Refusal): void {
    for (const [requestId] of this.#waiting.entries()) {
      if (requestId > old) return;
      this.fail(requestId, refusal);
    }
  }

  /** Drops proposals from the queue that are too old, also with the time that they have waited elsewhere, or whose callers have given up. */
  #forgetQueued(old: number, now: number, ageMs: number, reasonFor: (since: number) => Refusal): void {
    const kept: QueuedProposal[] = [];
    for (let at = this.#queueHead; at < this.#queue.length; at++) {
      const entry = this.#queue[at]!;
      const waiter = this.#waiting.get(entry.requestId);
      const arrivedAt = (waiter?.call ?? waiter)?.arrivedAt ?? now;
      const hasGone = waiter?.finished === true || now - arrivedAt > ageMs;
      if (hasGone)
        this.fail(
          entry.requestId,
          waiter?.finished === true ? Reason.DEADLINE_EXCEEDED : reasonFor(arrivedAt),
        );
      if (hasGone || entry.requestId <= old) this.#queuedBytes -= entry.data.length;
      else kept.push(entry);
    }
    this.#queue = kept;
    this.#queueHead = 0;
  }

  /** Fails all proposals when the member stops. */
  failAll(refusal: Refusal): void {
    this.#queue = [];
    this.#queueHead = 0;
    this.#queuedBytes = 0;
    const waiting = this.#waiting.entries();
    this.#waiting.clear();
    this.#counters.failedProposals += waiting.length;
    for (const [, waiter] of waiting) waiter.finish(refusal.code, refusal.message);
  }
}
