/**
 * Knows whether the member has been away for longer than a simple token lives. The log has no times, so a member that catches up
 * cannot tell how old a login is. It is no older than the last moment at which the member was up to date, however. If that
 * moment is too long ago, every login from before the member's return may have expired, and none of them is admitted.
 *
 * A starting member returns when it has applied its publication. A running one returns with a read index, because the
 * messages that a paused process finds in its sockets are old themselves.
 */
import type { Timer } from '../../base/platform/index.ts';
import { tokenIndex } from '../../store/auth/index.ts';
import { PRESENCE_CHECK_MS, PRESENCE_PROOFS_PER_TTL, PRESENCE_RETRY_MS } from './limits.ts';
import type { Member } from './member.ts';

/** At this time of day, the member had applied all that was committed, which ended at about this index. */
export interface LastPresence {
  readonly wallTime: number;
  readonly index: number;
}

/** Carries the last presence across a restart. */
export interface PresenceStore {
  /** What the previous run has saved. Undefined for a new member. */
  readonly found: LastPresence | undefined;
  save(presence: LastPresence): void;
}

/** The time of day also counts the time for which the process did not run or the machine slept. */
export interface Moment {
  readonly now: number;
  readonly wallTime: number;
}

export type PresenceMember = Pick<Member, 'machine' | 'clock' | 'readBarrier' | 'isReady' | 'hasLeader'>;

/** A token carries the index of the entry before its login, as in etcd. */
const entryOf = (token: string): number => (tokenIndex(token) ?? -1) + 1;

export class Presence {
  /** Called at a return, with a test for the tokens that were issued during the absence. */
  onReturn: ((isLate: (token: string) => boolean) => void) | undefined;
  readonly #member: PresenceMember;
  readonly #ttlMs: number;
  readonly #store: PresenceStore;
  #presentAt: Moment;
  #hasStarted = false;
  #isProving = false;
  /** The first login that was applied during this absence. */
  #firstInDoubt: number | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(member: PresenceMember, ttlMs: number, store: PresenceStore) {
    this.#member = member;
    this.#ttlMs = ttlMs;
    this.#store = store;
    this.#presentAt = { ...this.moment(), wallTime: store.found?.wallTime ?? Number.NEGATIVE_INFINITY };
    this.#check();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  moment(): Moment {
    const { clock } = this.#member;
    return { now: clock.now(), wallTime: clock.wallTime() };
  }

  /** Called for each login as it is applied. Returns false if its token must not be kept. */
  noteLogin(token: string): boolean {
    const index = entryOf(token);
    // An entry that the previous run has applied too, as when a database is rebuilt from the log, may have any age.
    if (!this.#isStarted()) return !this.isAway && index > (this.#store.found?.index ?? 0);
    if (this.isAway) this.#firstInDoubt ??= index;
    return true;
  }

  /** True while a login was applied during an absence, and is not known to have followed the return. */
  doubts(token: string): boolean {
    return this.#firstInDoubt !== undefined && entryOf(token) >= this.#firstInDoubt;
  }

  /** A login that this member has proposed after `since` is new, however long the member was away. */
  noteOwnLogin(since: Moment, token: string): void {
    if (this.doubts(token)) this.#noteUpToDate(since, entryOf(token) - 1);
  }

  /** The member has applied the log up to `index`, and all later entries were committed after `since`. */
  #noteUpToDate(since: Moment, index: number): void {
    if (this.#isStopped || this.#ageOf(since) > this.#ttlMs || since.now < this.#presentAt.now) return;
    const first = this.#firstInDoubt;
    this.#presentAt = since;
    this.#firstInDoubt = undefined;
    if (first !== undefined) this.onReturn?.((token) => entryOf(token) >= first && entryOf(token) <= index);
    this.#store.save({ wallTime: since.wallTime, index });
  }

  get isAway(): boolean {
    return this.#firstInDoubt !== undefined || this.#ageOf(this.#presentAt) > this.#ttlMs;
  }

  /** A clock that was set back says as little as one that has jumped ahead. */
  #ageOf({ now, wallTime }: Moment): number {
    const { clock } = this.#member;
    return Math.max(clock.now() - now, Math.abs(clock.wallTime() - wallTime));
  }

  #isStarted(): boolean {
    if (this.#hasStarted || !this.#member.isReady) return this.#hasStarted;
    this.#hasStarted = true;
    this.#noteUpToDate(this.moment(), this.#member.machine.appliedIndex);
    return true;
  }

  /** The member has begun to serve. */
  noteReady(): void {
    this.#isStarted();
  }

  readonly #check = (): void => {
    const { clock, hasLeader, machine } = this.#member;
    const intervalMs = Math.max(this.#ttlMs / PRESENCE_PROOFS_PER_TTL, PRESENCE_RETRY_MS);
    if (this.#isStarted() && (this.isAway || this.#ageOf(this.#presentAt) >= intervalMs)) {
      // While the member is away its request waits for a leader, so that no client's request can overtake it.
      if (this.isAway ? hasLeader || machine.auth.enabled : hasLeader && machine.auth.enabled) this.prove();
      // Without authentication there are no logins to be late, so a read index is not worth its messages.
      else if (hasLeader) this.#noteUpToDate(this.moment(), machine.appliedIndex);
    }
    const isUrgent = this.#hasStarted && this.isAway;
    const waitMs = isUrgent ? PRESENCE_RETRY_MS : Math.min(intervalMs, PRESENCE_CHECK_MS);
    this.#timer = clock.setTimer(waitMs, this.#check);
  };

  /** Asks for a read index. Read barriers that are added later end after this one. */
  prove(): void {
    if (this.#isProving) return;
    this.#isProving = true;
    const askedAt = this.moment();
    this.#member.readBarrier((refusal, index = this.#member.machine.appliedIndex) => {
      this.#isProving = false;
      if (refusal === undefined) this.#noteUpToDate(askedAt, index);
    });
  }
}
