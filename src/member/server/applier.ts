/**
 * Applies committed entries in order and responds to the local callers that wait for them. A long entry is applied in
 * slices, with a yield to the event loop after each. Later entries wait until it is done. So they do behind an entry that
 * may be applied only once this member's log has it (docs/decisions/0023-a-stalled-disk.md), and behind one that needs a
 * record from the disk.
 */
import { type Clock, durationText, type LogSink, SlowRequestLines } from '../../base/platform/index.ts';
import {
  assert,
  ByteWriter,
  discardPieces,
  joinPieces,
  type Loading,
  LostPieceError,
  type Piece,
} from '../../base/stdx/index.ts';
import { type Entry, EntryKind, type RaftNode } from '../../raft/index.ts';
import { OVERLONG_REVISION, type Refusal, ReplicatedRequestView, RequestKind } from '../../rpc/wire/index.ts';
import type { StateMachine } from '../../store/state-machine/index.ts';
import { AppliedLog } from './applied-logging.ts';
import type { BatchTimes } from './batch-times.ts';
import { ContradictionError, type MemberIncarnation } from './incarnation/member-incarnation.ts';
import {
  RESPONSE_BYTES_KEPT,
  SLICE_MS,
  SLICE_RESPONSES,
  TIMED_ENTRY_BYTES,
  WARNING_APPLY_MS_DEFAULT,
} from './limits.ts';
import type { MemberCounters } from './member-counters.ts';
import type { MemberObserver } from './member-parts.ts';
import type { Reconfiguration } from './membership/reconfiguration.ts';
import type { PeerNetwork } from './peer-network.ts';
import type { Proposals } from './proposals.ts';
import type { EntryFormat } from './protocol.ts';
import type { Waiter } from './waiter.ts';

/** gRPC's status code. */
const INTERNAL = 13;

export interface ApplierParts {
  readonly node: RaftNode;
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly counters: MemberCounters;
  readonly entries: EntryFormat;
  readonly observer?: MemberObserver | undefined;
  readonly incarnation?: MemberIncarnation | undefined;
  readonly network?: Pick<PeerNetwork, 'incarnationOf'>;
  readonly times?: BatchTimes;
  /** Returns true while requests may be applied before this member's log has them. */
  readonly mayRunAhead?: () => boolean;
}

export interface ApplierOptions {
  /** A batch that takes longer than this is logged. The default is etcd's. */
  readonly warningApplyMs?: number | undefined;
  /** See MemberOptions. */
  readonly applyPauseMs?: number | undefined;
}

const NO_ENTRIES: readonly Entry[] = [];

const isLong = ({ data }: Entry): boolean => data.length >= TIMED_ENTRY_BYTES;

export class Applier {
  readonly #node: RaftNode;
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #sink: LogSink;
  readonly #slowLines: SlowRequestLines;
  readonly #counters: MemberCounters;
  observer: MemberObserver | undefined;
  readonly #incarnation: MemberIncarnation | undefined;
  readonly #network: ApplierParts['network'];
  readonly #times: BatchTimes | undefined;
  readonly #appliedLog: AppliedLog;
  readonly #warningMs: number;
  readonly #pauseMs: number;
  readonly #next: () => void;
  #isScheduled = false;
  readonly #proposals: Proposals;
  readonly #reconfiguration: Reconfiguration;
  readonly #entries: EntryFormat;
  readonly #request = new ReplicatedRequestView();
  readonly #response = new ByteWriter(64 * 1024);
  /** Queued entries. The first may be partly applied. */
  #rest: Entry[] = [];
  #waitsForLog = false;
  /** The load that the partly applied entry waits for. */
  #awaited: Loading;
  readonly #mayRunAhead: () => boolean;
  /** True if a caller waits for the partly applied entry. */
  #isAwaited = false;
  /** When the first slice of the current batch began. */
  #began: number | undefined;
  #isMembershipChanged = false;
  #hasFinished = false;
  /** The number of responses sent in the current slice. */
  #responses = 0;

  /** `next` is called in a later event-loop iteration when there is work for {@link resume}. */
  constructor(
    parts: ApplierParts,
    proposals: Proposals,
    reconfiguration: Reconfiguration,
    options: ApplierOptions = {},
    next: () => void = () => {},
  ) {
    this.#node = parts.node;
    this.#machine = parts.machine;
    this.#clock = parts.clock;
    this.#sink = parts.sink;
    this.#slowLines = new SlowRequestLines(parts.sink);
    this.#counters = parts.counters;
    this.#entries = parts.entries;
    this.observer = parts.observer;
    this.#incarnation = parts.incarnation;
    this.#network = parts.network;
    this.#times = parts.times;
    this.#mayRunAhead = parts.mayRunAhead ?? (() => false);
    this.#appliedLog = new AppliedLog(parts.machine, parts.sink);
    this.#warningMs = options.warningApplyMs ?? WARNING_APPLY_MS_DEFAULT;
    this.#pauseMs = options.applyPauseMs ?? 0;
    this.#next = next;
    this.#proposals = proposals;
    this.#reconfiguration = reconfiguration;
  }

  /** True while the next entry must be durable first. {@link resume} tries again. */
  get waitsForLog(): boolean {
    return this.#waitsForLog;
  }

  get waitsForRecord(): boolean {
    return this.#awaited !== undefined;
  }

  /**
   * Applies as many of the entries as fit in one slice, the last possibly in part, and returns those that are fully
   * applied. The caller reports them to Raft. If earlier entries are still queued, these are queued after them.
   */
  apply(entries: readonly Entry[]): readonly Entry[] {
    if (this.#hasFinished) return NO_ENTRIES;
    if (this.#rest.length === 0) return this.#work(entries);
    assert(entries[0]!.index === this.#rest.at(-1)!.index + 1, 'committed entries arrive without a gap');
    for (const entry of entries) this.#rest.push(entry);
    return NO_ENTRIES;
  }

  /** Runs another slice and returns the entries that it completed. */
  resume(): readonly Entry[] {
    assert(this.#rest.length > 0, 'entries are waiting');
    return this.waitsForRecord ? NO_ENTRIES : this.#work(this.#rest);
  }

  /** Completes the partly applied entry before a stop. All later entries are left for the next start. */
  finish(): readonly Entry[] {
    const [entry] = this.#rest;
    this.#hasFinished = entry !== undefined;
    this.abandon();
    if (entry === undefined || !this.#machine.isBusy) return NO_ENTRIES;
    while (!this.#applyMore(entry, false));
    return [entry];
  }

  /** Drops the queued entries, because an incoming snapshot supersedes them. */
  abandon(): void {
    this.#rest = [];
    this.#waitsForLog = false;
    this.#awaited = undefined;
  }

  /** Returns whether the membership may have changed since the last call. */
  takeMembershipChange(): boolean {
    const isChanged = this.#isMembershipChanged;
    this.#isMembershipChanged = false;
    return isChanged;
  }

  #work(entries: readonly Entry[]): readonly Entry[] {
    const { store } = this.#machine;
    const stableIndex = this.#node.stableIndex;
    this.#waitsForLog = this.#mustWait(entries[0]!, stableIndex) && !this.#machine.isBusy;
    if (this.#waitsForLog) {
      if (entries !== this.#rest) this.#rest = [...entries];
      return NO_ENTRIES;
    }
    const sliceBegan = this.#clock.now();
    this.#began ??= sliceBegan;
    store.slice.begin();
    this.#responses = 0;
    let count = 0;
    while (count < entries.length) {
      const entry = entries[count]!;
      if (count > 0 && this.#mustWait(entry, stableIndex)) break;
      const isNew = this.#machine.ahead === undefined;
      const isApplied =
        count === 0 && this.#machine.isBusy ? this.#applyMore(entry, true) : this.#apply(entry);
      if (!isApplied) break;
      count++;
      if (isNew) this.observer?.applied(entry, store.revision);
      if (store.slice.isOver || this.#responses === SLICE_RESPONSES) break;
      if (isLong(entry) && this.#clock.now() - sliceBegan >= SLICE_MS) break;
    }
    assert(count < entries.length || !this.#machine.isBusy, 'an entry with slices left stays in the queue');
    const isAll = count === entries.length;
    if (!isAll || this.#rest.length > 0) this.#rest = entries.slice(count);
    if (this.#machine.loading !== undefined) this.#await(this.#machine.loading);
    else if (!isAll) this.#schedule();
    if (count === 0) return NO_ENTRIES;
    const applied = isAll ? entries : entries.slice(0, count);
    this.#noteBatch(applied, this.#clock.now() - this.#began);
    this.#began = undefined;
    return applied;
  }

  #mustWait({ index, kind }: Entry, stableIndex: number): boolean {
    return index > stableIndex && (kind !== EntryKind.NORMAL || !this.#mayRunAhead());
  }

  #await(loading: Promise<void>): void {
    this.#awaited = loading;
    void loading.then(() => {
      if (this.#awaited !== loading) return;
      this.#awaited = undefined;
      this.#schedule();
    });
  }

  /** Yields to the event loop before the next slice. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    if (this.#pauseMs === 0) this.#clock.defer(this.#turn);
    else this.#clock.setTimer(this.#pauseMs, this.#turn);
  }

  readonly #turn = (): void => {
    this.#isScheduled = false;
    if (this.#rest.length > 0) this.#next();
  };

  /** Returns false if the entry needs more slices. */
  #apply(entry: Entry): boolean {
    if (entry.kind !== EntryKind.NORMAL) {
      this.#applyConfChange(entry);
      this.#isMembershipChanged = true;
    } else if (entry.data.length === 0) {
      this.#machine.applyEmpty(entry);
    } else {
      return this.#applyRequest(entry);
    }
    return true;
  }

  #noteBatch(entries: readonly Entry[], tookMs: number): void {
    this.#counters.applyingMs += tookMs;
    this.#counters.applies.endBatch(tookMs / 1000);
    if (tookMs <= this.#warningMs) return;
    this.#counters.slowApplies++;
    if (!this.#slowLines.mayLog(this.#clock.now())) return;
    this.#sink.log('warn', 'apply request took too long', {
      took: durationText(tookMs),
      'expected-duration': durationText(this.#warningMs),
      prefix: '',
      entries: entries.length,
      bytes: entries.reduce((sum, { data }) => sum + data.length, 0),
      'last-index': entries[entries.length - 1]!.index,
    });
  }

  #applyConfChange(entry: Entry): void {
    const change = this.#entries.decodeChange(entry);
    const outcome = this.#machine.applyConfChange(entry, change, (allowed) =>
      this.#node.applyConfChange(allowed),
    );
    if (outcome !== undefined) this.#reconfiguration.applied(change, outcome);
  }

  #applyRequest(entry: Entry): boolean {
    const machine = this.#machine;
    const request = this.#request;
    // The result of a skipped request is unknown, so its caller times out, as for any entry that a snapshot covers.
    if (!this.#entries.decodeRequest(entry, request) || machine.skips(request)) {
      if (request.authRevision === OVERLONG_REVISION)
        this.#sink.log('warn', 'refused an entry whose auth revision is too large', { index: entry.index });
      machine.applyEmpty(entry);
      return true;
    }
    if (request.kind === RequestKind.MEMBER_ATTRIBUTES && machine.ahead === undefined)
      this.#notePublication(entry);
    const waiter = this.#proposals.take(request.requestId);
    if (waiter === undefined) {
      const refusal = machine.apply(entry, request, undefined);
      if (machine.isBusy) return this.#beginLong(false);
      this.#noteRequest(request, refusal);
      return true;
    }
    this.#responses++;
    waiter.enter?.('apply', this.#times?.timesOf(entry.index));
    const response = this.#response;
    response.reset();
    const refusal = machine.apply(entry, request, response);
    if (machine.isBusy) {
      this.#proposals.wait(request.requestId, waiter);
      return this.#beginLong(true);
    }
    this.#noteRequest(request, refusal);
    if (refusal !== undefined) waiter.finish(refusal.code, refusal.message);
    else waiter.reply(response.buf, 0, response.len);
    response.resetWithin(RESPONSE_BYTES_KEPT);
    return true;
  }

  /** Every initial member agrees on the first publication, because that follows from the replicated member list alone. */
  #notePublication(entry: Entry): void {
    const { cluster, store } = this.#machine;
    const isFirst =
      cluster.get(this.#node.id) !== undefined &&
      [...cluster.removedIds()].length === 0 &&
      cluster.list().every(({ clientUrls }) => clientUrls.length === 0);
    this.#incarnation?.notePublication(entry, isFirst, store.revision);
    // This member's own publication may follow in the same batch, and it would serve before the next message is refused.
    const theirs = this.#network?.incarnationOf?.(this.#node.leader);
    if (isFirst && this.#incarnation?.differsFrom(theirs) === true)
      throw new ContradictionError(
        `this member did not begin with the same snapshot as the leader's cluster (incarnation ${theirs})`,
        theirs,
      );
  }

  #beginLong(isAwaited: boolean): false {
    this.#isAwaited = isAwaited;
    return false;
  }

  /** Runs another slice of the partly applied entry. Returns true if it was the last. */
  #applyMore(entry: Entry, hasWaited: boolean): boolean {
    assert(entry.index === this.#machine.appliedIndex + 1, 'the partly applied entry is resumed');
    const outcome = this.#machine.resume(this.#isAwaited ? this.#response : undefined, hasWaited);
    if (outcome === undefined) return false;
    const { refusal, pieces } = outcome;
    const request = this.#request;
    this.#entries.decodeRequest(entry, request);
    this.#noteRequest(request, refusal);
    const waiter = this.#proposals.take(request.requestId);
    if (waiter === undefined) {
      discardPieces(pieces);
    } else if (refusal !== undefined) {
      waiter.finish(refusal.code, refusal.message);
    } else if (waiter.replyPieces !== undefined) {
      waiter.replyPieces(pieces);
    } else {
      replyJoined(waiter, pieces);
    }
    return true;
  }

  #noteRequest(request: ReplicatedRequestView, refusal: Refusal | undefined): void {
    this.#counters.applies.note(request.kind, refusal === undefined);
    if (refusal === undefined) this.#appliedLog.note(request);
    const { authors, store, protocol } = this.#machine;
    // etcd revokes an expired lease in the name of root.
    const mayBeExpiry = request.kind === RequestKind.LEASE_REVOKE && protocol.usesEtcdFormat;
    authors.note(store.revision, request.hasCredentials && !mayBeExpiry ? request : undefined);
  }
}

/** A temporary file that cannot be read costs one client its response. It must not stop the member. */
function replyJoined(waiter: Waiter, pieces: readonly Piece[]): void {
  let message: Uint8Array;
  try {
    message = joinPieces(pieces);
  } catch (error) {
    if (!(error instanceof LostPieceError)) throw error;
    return waiter.finish(INTERNAL, `etcdserver: the request was applied, but ${error.message}`);
  }
  waiter.reply(message, 0, message.length);
}
