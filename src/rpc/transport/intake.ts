/**
 * The request memory budget, which all connections of a server share. A large message is granted its whole size before
 * its sender may continue, so a granted message can always be completed. Senders can also deliver bytes without a
 * grant, within their flow-control windows. Those bytes count against a second allowance, the burst, and a call is
 * refused if they exceed it (docs/decisions/0013-fair-shares.md).
 *
 * A proxy may be unable to finish any message until all of them may arrive. Waiting messages then borrow free memory.
 * Otherwise they do not, because a request that waits in its client costs nothing, and its timeout has not begun.
 */

import type { Clock } from '../../base/platform/index.ts';
import { assert } from '../../base/stdx/index.ts';
import { BlockedSenders, originOf } from './blocked-senders.ts';
import { type Account, type Claim, type Claimant, nextOf } from './claims.ts';
import { InflationTurns } from './grpc/inflation-turns.ts';
import { WindowShares } from './window-shares.ts';

/** A message up to this size, which is one frame of HTTP/2, needs no grant. */
export const UNGRANTED_MESSAGE_BYTES_MAX = 16_384;

/**
 * A sender that holds no more than this may exceed the budget by `RESERVE_SHARE`, so that a flood of large requests
 * does not delay it.
 */
const MODEST_BYTES_MAX = 128 * 1024;
const RESERVE_SHARE = 1 / 2;
/** One sender cannot take more than this share, except with a single message. */
const SENDER_SHARE_MAX = 3 / 4;
/** While others wait, a sender loses its grants if it delivers less than this between two checks. */
const MOVED_BYTES_MIN = 8192;
const CHECK_MS = 500;
/** A message is slow if it is still arriving so long after its grant. */
const SLOW_MS = 500;
/**
 * Slow messages are moved out of the budget into a separate allowance, which is this share of the burst. Their senders
 * get further grants only while no more than this share of `bytesMax` would be in use.
 */
const SLOW_SHARE = 1 / 2;
/**
 * After this many checks without a grant, the requests that are being handled count against the burst instead of the
 * budget. Otherwise they could block it indefinitely: an election campaign may last for days.
 */
const BLOCKED_CHECKS_MAX = 10;
/** A stalled message keeps a grant from the loan for so long, unless the loan shrinks. Most of it may not fit into the burst. */
const LOAN_MS = 30_000;

interface Refusal {
  readonly code: number;
  readonly message: string;
}

/** The limits are read whenever they are needed, so they may change. */
export interface IntakeOptions {
  readonly clock: Clock;
  /** The most bytes of large requests that are granted or being handled. */
  readonly bytesMax: number;
  /** The most bytes beyond that. */
  readonly burstBytes: number;
  /** Lowers the burst while memory is needed elsewhere. */
  readonly burstBytesNow?: (() => number) | undefined;
  /** The most bytes that may be lent on top of both while a sender is blocked. */
  readonly loanBytes?: (() => number) | undefined;
  /** Is called for each call that would exceed both, or has waited too long in an outage. Returns its status. */
  readonly refuse: (isLate: boolean) => Refusal;
  /** While the server cannot get its requests done, returns how long a message may wait for that. */
  readonly outageWaitMs?: () => number | undefined;
}

export class Intake {
  readonly windows: WindowShares;
  readonly inflations: InflationTurns;
  readonly #options: IntakeOptions;
  readonly #accounts = new WeakMap<object, Account>();
  /** The accounts with waiting messages, in the order of their turns. */
  readonly #turns = new Set<Account>();
  readonly #claims = { granted: new Set<Claim>(), lapsed: new Set<Claim>(), handled: new Set<Claim>() };
  /** The granted messages that were found to be slow. */
  readonly #slow = new Set<Claim>();
  readonly #blocked = new BlockedSenders();
  #whenCalm: (() => void)[] = [];
  #reservedBytes = 0;
  #looseBytes = 0;
  #asideBytes = 0;
  #lentBytes = 0;
  #waitingCount = 0;
  #blockedChecks = 0;
  /** The time of the last check that saw no outage. */
  #servingAt = 0;
  #hasWaited = false;
  #isChecking = false;
  #isGranting = false;

  constructor(options: IntakeOptions) {
    this.#options = options;
    this.inflations = new InflationTurns(options.clock);
    this.windows = new WindowShares(options.clock, () => options.burstBytes);
  }

  get #bytesMax(): number {
    return this.#options.bytesMax;
  }

  get #burstBytes(): number {
    return this.#options.burstBytes;
  }

  get heldBytes(): number {
    return this.#reservedBytes + this.#looseBytes + this.#asideBytes + this.#lentBytes;
  }

  get lentBytes(): number {
    return this.#lentBytes;
  }

  /** The messages that wait for a grant. */
  get waitingCount(): number {
    return this.#waitingCount;
  }

  /** `sender` is the same object for all calls of a connection. */
  open(sender: object, claimant: Claimant): Claim {
    const account = this.#accountOf(sender, claimant);
    return {
      account,
      claimant,
      state: 'none',
      since: 0,
      asideBytes: 0,
      lentBytes: 0,
      messageBytes: 0,
      heldBytes: 0,
      reservedBytes: 0,
      looseBytes: 0,
    };
  }

  /**
   * Requests memory for a message, unless the claim has already done so. If none is granted, its state becomes
   * `waiting`.
   */
  ask(claim: Claim, messageBytes: number): void {
    if (claim.state !== 'none' && claim.state !== 'lapsed') return;
    // The size may come from a client's header. Whole numbers keep the sums exact.
    claim.messageBytes = Math.ceil(messageBytes);
    const { account } = claim;
    const isResumed = claim.state === 'lapsed';
    const mayUseReserve =
      this.#isModest(account.reservedBytes + messageBytes) &&
      this.#reservedBytes + messageBytes <= this.#bytesMax * (1 + RESERVE_SHARE);
    if (mayUseReserve && account.waiting.size === 0) return this.#grant(claim);
    if (this.#turns.size === 0 && this.#fitsShare(claim) && this.#fits(claim)) return this.#grant(claim);
    this.#move(claim, 'waiting');
    if (isResumed) account.resumed.add(claim);
    this.#armCheck();
    if (account.waiting.size === 1) this.#setSlowAside();
    // Those who wait may only have used up their own shares.
    this.#grantWaiting();
  }

  /** Records how much of the call's input is in memory, and refuses the call if that exceeds the limits. */
  hold(claim: Claim, bytes: number, arrivedBytes: number): void {
    const { account } = claim;
    const looseBefore = claim.looseBytes;
    if (claim.state === 'granted') account.movedBytes += arrivedBytes;
    claim.heldBytes = bytes;
    this.#recount(claim);
    if (claim.looseBytes <= looseBefore) return;
    const reserve = this.#isModest(account.looseBytes) && claim.state !== 'waiting' ? RESERVE_SHARE : 0;
    const bytesMax = this.#bytesMax * (1 + reserve) + this.#burstBytesNow();
    const isOver = (): boolean => this.#reservedBytes + this.#looseBytes > bytesMax;
    const isOverShare = (): boolean => account.looseBytes > this.#burstBytes * SENDER_SHARE_MAX;
    for (const stalled of this.#claims.lapsed) {
      if (!isOver() && !isOverShare()) return;
      if (stalled !== claim && (isOver() || stalled.account === account)) this.#refuse(stalled);
    }
    if (isOver() || isOverShare()) this.#refuse(claim);
  }

  /** The message is complete, with or without a grant. `keptBytes` stay in memory until the claim is released. */
  complete(claim: Claim, keptBytes: number): void {
    claim.messageBytes = keptBytes;
    claim.heldBytes = 0;
    this.#move(claim, keptBytes > 0 ? 'handled' : 'none');
    this.#grantWaiting();
  }

  release(claim: Claim): void {
    this.complete(claim, 0);
  }

  noteAnswer(sender: object): void {
    const account = this.#accounts.get(sender);
    if (account?.isProbed !== true) return;
    this.#blocked.noteAnswer(account);
    this.#armCheck();
  }

  /** Calls `next` once no message has had to wait for a while. */
  whenCalm(next: () => void): void {
    this.#whenCalm.push(next);
    this.#armCheck();
  }

  #accountOf(sender: object, claimant: Claimant): Account {
    let account = this.#accounts.get(sender);
    if (account === undefined) {
      account = {
        origin: originOf(claimant),
        reservedBytes: 0,
        looseBytes: 0,
        movedBytes: 0,
        slowCount: 0,
        waiting: new Set(),
        resumed: new Set(),
        isProbed: false,
      };
      this.#accounts.set(sender, account);
    }
    return account;
  }

  #burstBytesNow(): number {
    return Math.min(this.#burstBytes, this.#options.burstBytesNow?.() ?? Number.POSITIVE_INFINITY);
  }

  /** What is left of the loan. It is negative if the loan has shrunk. */
  #unlentBytes(): number {
    return (this.#options.loanBytes?.() ?? 0) - this.#lentBytes;
  }

  #isModest(bytes: number): boolean {
    return bytes <= Math.min(MODEST_BYTES_MAX, this.#bytesMax / 16);
  }

  #fitsShare({ account: { reservedBytes, slowCount }, messageBytes }: Claim): boolean {
    if (slowCount > 0 && this.#reservedBytes + messageBytes > this.#bytesMax * SLOW_SHARE) return false;
    return reservedBytes === 0 || reservedBytes + messageBytes <= this.#bytesMax * SENDER_SHARE_MAX;
  }

  /** A message above a sender's share counts as that share, or it might never fit. */
  #fits({ messageBytes }: Claim): boolean {
    const bytesMax = this.#bytesMax;
    return this.#reservedBytes + Math.min(messageBytes, bytesMax * SENDER_SHARE_MAX) <= bytesMax;
  }

  #move(claim: Claim, state: Claim['state']): void {
    const { account, state: before } = claim;
    if (before === 'waiting') {
      this.#waitingCount--;
      account.waiting.delete(claim);
      account.resumed.delete(claim);
      if (account.waiting.size === 0) this.#turns.delete(account);
    } else if (before !== 'none') this.#claims[before].delete(claim);
    if (before === 'lapsed') account.isProbed = false;
    if (this.#slow.delete(claim)) account.slowCount--;
    claim.state = state;
    if (state !== 'handled') {
      this.#asideBytes -= claim.asideBytes;
      claim.asideBytes = 0;
    }
    if (state !== 'handled' && state !== 'granted') {
      this.#lentBytes -= claim.lentBytes;
      claim.lentBytes = 0;
    }
    if (state === 'waiting' || state === 'granted') claim.since = this.#options.clock.now();
    if (state === 'waiting') {
      this.#waitingCount++;
      this.#hasWaited = true;
      account.waiting.add(claim);
      this.#turns.add(account);
    } else if (state !== 'none') this.#claims[state].add(claim);
    assert(
      this.#waitingCount > 0 === this.#turns.size > 0,
      'an account has a turn while it has a waiting message',
    );
    assert(
      this.#slow.size <= this.#claims.granted.size && account.slowCount <= this.#slow.size,
      'a slow message has a grant',
    );
    this.#recount(claim);
  }

  #recount(claim: Claim): void {
    const { account, state, messageBytes, heldBytes } = claim;
    const isReserved = state === 'granted' || this.#claims.handled.has(claim);
    const isElsewhere = claim.asideBytes + claim.lentBytes > 0;
    const reserved = isReserved && !isElsewhere ? messageBytes : 0;
    let loose = heldBytes;
    if (state === 'granted') loose = Math.max(0, heldBytes - messageBytes);
    else if (state === 'handled' && !isReserved && !isElsewhere) loose += messageBytes;
    account.reservedBytes += reserved - claim.reservedBytes;
    this.#reservedBytes += reserved - claim.reservedBytes;
    account.looseBytes += loose - claim.looseBytes;
    this.#looseBytes += loose - claim.looseBytes;
    claim.reservedBytes = reserved;
    claim.looseBytes = loose;
    this.#assertTotals(account);
  }

  #assertTotals({ reservedBytes, looseBytes }: Account): void {
    const { granted, handled } = this.#claims;
    assert(
      reservedBytes >= 0 && reservedBytes <= this.#reservedBytes,
      "an account's grants are part of the total",
    );
    assert(
      looseBytes >= 0 && looseBytes <= this.#looseBytes,
      "an account's other bytes are part of the total",
    );
    assert(
      granted.size + handled.size > 0 || this.#reservedBytes === 0,
      'only a message that is granted or handled reserves bytes',
    );
    assert(
      this.#asideBytes >= 0 && this.#lentBytes >= 0,
      'bytes that were set aside or lent are returned once',
    );
  }

  #grant(claim: Claim): void {
    // A new grant is not judged by the rest of this interval, because its sender has yet to hear of it.
    if (claim.account.reservedBytes === 0) claim.account.movedBytes = MOVED_BYTES_MIN;
    this.#move(claim, 'granted');
  }

  /** The connections take turns, and the messages of each stay in order. */
  #grantWaiting(): void {
    if (this.#isGranting || this.#turns.size === 0) return;
    this.#isGranting = true;
    for (const account of this.#turns) {
      const claim = nextOf(account)!;
      if (account.isProbed || !this.#fitsShare(claim)) continue;
      if (!this.#fits(claim)) break;
      this.#blockedChecks = 0;
      this.#grant(claim);
      if (this.#turns.delete(account)) this.#turns.add(account);
      claim.claimant.onGranted();
    }
    if (!this.#blocked.isEmpty) this.#lend();
    this.#isGranting = false;
  }

  /** The connections do not take turns here, because a part of what it needs is of no use to a blocked sender. */
  #lend(): void {
    for (const account of this.#turns) {
      for (
        let claim = nextOf(account);
        claim !== undefined && this.#blocked.mayBorrow(account);
        claim = nextOf(account)
      ) {
        if (claim.messageBytes > this.#unlentBytes()) return;
        claim.lentBytes = claim.messageBytes;
        this.#lentBytes += claim.lentBytes;
        this.#grant(claim);
        claim.claimant.onGranted();
      }
    }
  }

  #refuse(claim: Claim, isLate = false): void {
    const { code, message } = this.#options.refuse(isLate);
    claim.claimant.onRefused(code, message);
  }

  get #isStrained(): boolean {
    return this.#turns.size + this.#slow.size + this.#lentBytes > 0 || !this.#blocked.isEmpty;
  }

  #armCheck(): void {
    if (this.#isChecking) return;
    this.#isChecking = true;
    this.#options.clock.setTimer(CHECK_MS, () => {
      this.#expire();
      if (this.#isStrained) this.#unblock();
      if (!this.#hasWaited) for (const next of this.#whenCalm.splice(0)) next();
      this.#hasWaited = this.#turns.size > 0;
      this.#isChecking = false;
      if (this.#isStrained || this.#whenCalm.length > 0) this.#armCheck();
    });
  }

  /**
   * During an outage, fails every request that has waited too long for memory. Otherwise requests would be admitted in
   * batches, and each batch would wait for a full timeout.
   */
  #expire(): void {
    const now = this.#options.clock.now();
    const waitMs = this.#options.outageWaitMs?.();
    if (waitMs === undefined) this.#servingAt = now;
    if (waitMs === undefined || now - this.#servingAt < waitMs) return;
    const isLate = ({ since }: Claim): boolean => now - since >= waitMs;
    for (const claim of [...this.#turns].flatMap(({ waiting }) => [...waiting].filter(isLate)))
      if (claim.state === 'waiting') this.#refuse(claim, true);
  }

  #unblock(): void {
    const { granted, handled } = this.#claims;
    this.#blocked.check();
    this.#revokeStalled();
    if (this.#turns.size > 0) this.#setSlowAside();
    if (this.#turns.size > 0 && ++this.#blockedChecks > BLOCKED_CHECKS_MAX) {
      for (const claim of handled) {
        handled.delete(claim);
        this.#recount(claim);
      }
    }
    this.#grantWaiting();
    for (const { account } of granted) account.movedBytes = 0;
  }

  /** Revokes the grants of senders that have stalled. The bytes that they still hold count against the burst from then on. */
  #revokeStalled(): void {
    const lentAfter = this.#options.clock.now() - LOAN_MS;
    for (const claim of this.#claims.granted) {
      const { account, claimant } = claim;
      if (account.movedBytes >= MOVED_BYTES_MIN) continue;
      if (claim.lentBytes > 0) {
        if (claim.since > lentAfter && this.#unlentBytes() >= 0) continue;
        if (this.#looseBytes + claim.heldBytes > this.#burstBytesNow()) {
          this.#refuse(claim);
          continue;
        }
      }
      claim.heldBytes = claimant.onLapsed();
      this.#move(claim, 'lapsed');
      if (this.#turns.size === 0 || account.isProbed) continue;
      account.isProbed = true;
      if (claimant.probe === undefined) this.#blocked.noteAnswer(account);
      else claimant.probe();
    }
    const bytesMax = this.#bytesMax + this.#burstBytesNow();
    for (const claim of this.#claims.lapsed)
      if (this.#reservedBytes + this.#looseBytes > bytesMax) this.#refuse(claim);
  }

  /** Keeps slow links from holding up fast ones. Their grants do not lapse, because then they might never finish. */
  #setSlowAside(): void {
    const grantedBy = this.#options.clock.now() - SLOW_MS;
    // The burst and the allowance for slow messages are rarely full at the same time, because the allowance shrinks as
    // the burst fills.
    const asideMax = this.#burstBytesNow() * SLOW_SHARE - this.#looseBytes;
    for (const claim of this.#claims.granted) {
      if (claim.since > grantedBy) return;
      if (claim.lentBytes > 0) continue;
      if (!this.#slow.has(claim)) claim.account.slowCount++;
      this.#slow.add(claim);
      if (claim.asideBytes > 0 || this.#asideBytes + claim.messageBytes > asideMax) continue;
      claim.asideBytes = claim.messageBytes;
      this.#asideBytes += claim.asideBytes;
      this.#recount(claim);
    }
  }
}
