/**
 * Records when this member's log entries were appended, synced and committed, and when the member as a whole was held up. The
 * cost is per batch of entries. The times are related to a request only if it is slow or traced.
 */
import type { Clock } from '../../base/platform/index.ts';
import { type Entry, EntryKind, NOBODY, type NodeId, type Update } from '../../raft/index.ts';
import { ReplicatedRequestView } from '../../rpc/wire/index.ts';
import { PERIOD_MS_MIN, PERIODS_MAX, SEARCHED_APPENDS_MAX } from './limits.ts';
import type { EntryFormat } from './protocol.ts';

const NEVER = Number.POSITIVE_INFINITY;

/** The times of entries that were appended together. What has not happened yet is at infinity. */
export interface AppendTimes {
  readonly isOnLeader: boolean;
  readonly appendedAt: number;
  readonly durableAt: number;
  readonly committedAt: number;
}

interface Append extends AppendTimes {
  /** Emptied once they are applied, because a request may keep these times for long. */
  entries: readonly Entry[];
  /** The entries' indexes by request ID. They are decoded once, when a request has failed. */
  indexes: Map<number, number> | undefined;
  readonly firstIndex: number;
  lastIndex: number;
  commitIndex: number;
  durableAt: number;
  committedAt: number;
}

export interface Period {
  readonly from: number;
  readonly to: number;
}

/** The latest periods of one kind. Short ones explain nothing, and are not kept. */
export class Periods {
  readonly #past: Period[] = [];
  #since = NEVER;
  #lastEnd = Number.NEGATIVE_INFINITY;

  /** The period may begin in the future. */
  begin(at: number): void {
    this.#since = at > this.#lastEnd ? at : this.#lastEnd;
  }

  end(now: number): void {
    if (now - this.#since >= PERIOD_MS_MIN) {
      if (this.#past.push({ from: this.#since, to: now }) > PERIODS_MAX) this.#past.shift();
      this.#lastEnd = now;
    }
    this.#since = NEVER;
  }

  /** Begins or ends a period, unless that has been done. */
  set(isOn: boolean, clock: Clock): void {
    if (isOn === (this.#since !== NEVER)) return;
    if (isOn) this.begin(clock.now());
    else this.end(clock.now());
  }

  /** Returns the parts of the periods that lie between the two times, oldest first. */
  within(from: number, to: number): Period[] {
    const past = this.#past.slice(this.#past.findLastIndex((period) => period.to <= from) + 1);
    if (to - this.#since >= PERIOD_MS_MIN) past.push({ from: this.#since, to });
    return past
      .filter((period) => period.from < to)
      .map((period) => ({ from: Math.max(from, period.from), to: Math.min(to, period.to) }));
  }
}

export class BatchTimes {
  /** A tick was overdue, so the process was busy or did not run. */
  readonly stalls = new Periods();
  readonly leaderless = new Periods();
  readonly logWrites = new Periods();
  /** The leader held proposals back for a transfer of the leadership, for its backend, or for its followers. */
  readonly transfers = new Periods();
  readonly backendWaits = new Periods();
  readonly quorumWaits = new Periods();
  /** When the current leader became known. */
  leaderKnownAt = Number.NEGATIVE_INFINITY;
  #leader: NodeId = NOBODY;
  readonly #clock: Clock;
  readonly #format: EntryFormat;
  /** The appends that may hold a waiting request and are not fully applied, in the order of the log. */
  readonly #appends: Append[] = [];

  constructor(clock: Clock, format: EntryFormat) {
    this.#clock = clock;
    this.#format = format;
  }

  /** A follower has been without a leader since `heardAt`, although it has only now found out. */
  noteLeader(leader: NodeId, self: NodeId, heardAt: number): void {
    if (leader === this.#leader) return;
    const now = this.#clock.now();
    if (this.#leader !== NOBODY)
      this.leaderless.begin(this.#leader === self ? now : Math.max(heardAt, this.leaderKnownAt));
    this.#leader = leader;
    if (leader === NOBODY) return;
    this.leaderless.end(now);
    this.leaderKnownAt = now;
  }

  /** `isAwaited` says whether any local request waits for an entry. */
  noteUpdate({ entries, hardState, snapshot }: Update, isOnLeader: boolean, isAwaited: boolean): void {
    if (snapshot !== null) this.noteApplied(NEVER);
    if (entries.length > 0 && this.#appends.length > 0) this.#truncate(entries[0]!.index);
    if (entries.length > 0 && isAwaited) {
      this.#appends.push({
        isOnLeader,
        appendedAt: this.#clock.now(),
        durableAt: NEVER,
        committedAt: NEVER,
        entries,
        indexes: undefined,
        firstIndex: entries[0]!.index,
        lastIndex: entries[entries.length - 1]!.index,
        commitIndex: 0,
      });
    }
    if (hardState !== null) this.#noteCommit(hardState.commit);
  }

  /** A new leader may replace entries. */
  #truncate(index: number): void {
    const appends = this.#appends;
    while (appends.length > 0 && appends.at(-1)!.firstIndex >= index) appends.pop();
    const last = appends.at(-1);
    if (last !== undefined && last.lastIndex >= index) last.lastIndex = index - 1;
  }

  #noteCommit(index: number): void {
    for (let at = this.#appends.length - 1; at >= 0; at--) {
      const append = this.#appends[at]!;
      if (append.commitIndex >= append.lastIndex) return;
      if (index < append.firstIndex || index === append.commitIndex) continue;
      append.commitIndex = index;
      append.committedAt = this.#clock.now();
    }
  }

  noteDurable(stableIndex: number, now: number): void {
    for (let at = this.#appends.length - 1; at >= 0; at--) {
      const append = this.#appends[at]!;
      if (append.durableAt !== NEVER) return;
      if (append.lastIndex <= stableIndex) append.durableAt = now;
    }
  }

  noteApplied(index: number): void {
    const appends = this.#appends;
    while (appends.length > 0 && appends[0]!.lastIndex <= index) {
      // `pop` is much cheaper than `shift`, and a quiet member has one append at a time.
      const applied = appends.length === 1 ? appends.pop()! : appends.shift()!;
      applied.entries = NO_ENTRIES;
      applied.indexes = undefined;
    }
  }

  /** Returns the times of an entry that is about to be applied. */
  timesOf(index: number): AppendTimes | undefined {
    const appends = this.#appends;
    for (let at = 0; at < appends.length; at++) {
      const append = appends[at]!;
      if (index > append.lastIndex) continue;
      // The request has not waited for this member's log.
      if (append.durableAt === NEVER) append.durableAt = append.appendedAt;
      return index >= append.firstIndex ? append : undefined;
    }
    return undefined;
  }

  /** Looks for a request among the entries that are not applied yet. */
  find(requestId: number): AppendTimes | undefined {
    for (const append of this.#appends.slice(0, SEARCHED_APPENDS_MAX)) {
      append.indexes ??= this.#decode(append.entries);
      const index = append.indexes.get(requestId) ?? NEVER;
      if (index <= append.lastIndex)
        return index <= append.commitIndex ? append : { ...append, committedAt: NEVER };
    }
    return this.#appends[SEARCHED_APPENDS_MAX];
  }

  #decode(entries: readonly Entry[]): Map<number, number> {
    const request = new ReplicatedRequestView();
    const indexes = new Map<number, number>();
    for (const entry of entries) {
      if (entry.kind !== EntryKind.NORMAL || entry.data.length === 0) continue;
      try {
        if (this.#format.decodeRequest(entry, request)) indexes.set(request.requestId, entry.index);
      } catch {
        // The applier decides what an entry means that cannot be decoded. A diagnosis must not stop the member.
      }
    }
    return indexes;
  }
}

const NO_ENTRIES: readonly Entry[] = [];
