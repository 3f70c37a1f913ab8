/**
 * Counts what clients' connections hold beyond their idle size: headers, open calls, input that waits, and short responses that
 * are not read. Flow control cannot hold that back, so a burst is read only as fast as it is served. If it still does not fit, the
 * connections that hold most are closed, those without a login first. Request bodies and long responses have budgets of their own (docs/decisions/0013-fair-shares.md).
 */
import type { MemoryPlan } from '../../../base/memory/index.js';
import { noteActivity } from '../../../base/stdx/index.js';

/** This much is a part of an idle connection's size. */
const INCLUDED_BYTES = 3072;
/** Beyond their own room, the connections may borrow this share of the limit for the data, if it is free. */
const BORROWED_SHARE = 1 / 2;
/** An eviction frees this share of the own room as well, so that the next chunk does not need another. */
const SLACK_SHARE = 1 / 8;
/** Responses are also queued and sent without any input, so a change is followed by a recount. */
const RECOUNT_MS = 100;
/** Some hundred calls between two recounts are a burst. Watches never end, so the pause after a burst is limited. */
const BURST_BYTES = 256 * 1024;
const PAUSE_RECOUNTS_MAX = 10;
/** Callers without a login keep this share of the own room, so that probes and logins pass beside one that has logged in. */
const ANONYMOUS_SHARE = 1 / 2;

export interface Holder {
  readonly heldBytes: number;
  /** What it counts for, now and at the last recount before any pause. Only {@link HeldMemory} changes them. */
  countedBytes: number;
  settledBytes: number;
  hasLogin(): boolean;
  /** Stops reading its input, or goes on. */
  pause(isPaused: boolean): void;
  evict(): void;
}

export interface HeldMemoryParts {
  plan(): MemoryPlan;
  /** True if the memory has room for this much beyond what is counted. */
  hasRoom(bytes: number): boolean;
  onEvicted(): void;
}

export class HeldMemory {
  readonly #parts: HeldMemoryParts;
  readonly #holders = new Set<Holder>();
  /** With the number of recounts since the pause began. */
  readonly #paused = new Map<Holder, number>();
  #bytes = 0;
  #willRecount = false;

  constructor(parts: HeldMemoryParts) {
    this.#parts = parts;
  }

  /** What exceeds the own room, and so counts like the connections themselves. */
  get borrowedBytes(): number {
    return this.#bytes === 0 ? 0 : Math.max(0, this.#bytes - this.#ownBytes);
  }

  get #ownBytes(): number {
    return this.#parts.plan().queueBytes;
  }

  /** Call this when a holder may have grown. `comingBytes` count until the next recount. */
  note(holder: Holder, comingBytes = 0): void {
    const before = holder.countedBytes;
    this.#count(holder, holder.heldBytes + comingBytes);
    if (holder.countedBytes <= before) return;
    this.#recountLater();
    holder.settledBytes = Math.min(holder.settledBytes, before);
    const isBurst = holder.countedBytes - holder.settledBytes >= BURST_BYTES && !this.#paused.has(holder);
    if (isBurst && !this.#fits(this.#bytes)) {
      this.#paused.set(holder, 0);
      holder.pause(true);
    }
    if (!this.#fits(0)) this.relieve();
    noteActivity(Math.max(0, holder.countedBytes - before));
  }

  forget(holder: Holder): void {
    this.#count(holder, 0);
    this.#paused.delete(holder);
  }

  /** Counts anew, and closes connections until the others fit. */
  relieve(): void {
    for (const holder of this.#holders) this.#count(holder, holder.heldBytes);
    const slackBytes = this.#ownBytes * SLACK_SHARE;
    if (this.#bytes === 0 || this.#fits(slackBytes)) return;
    const largest = [...this.#holders].sort((a, b) => b.countedBytes - a.countedBytes);
    const anonymous = largest.filter((holder) => !holder.hasLogin());
    let excessBytes = anonymous.reduce(
      (sum, each) => sum + each.countedBytes,
      -this.#ownBytes * ANONYMOUS_SHARE,
    );
    const first = anonymous.filter(({ countedBytes }) => (excessBytes -= countedBytes) + countedBytes > 0);
    for (const holder of new Set([...first, ...largest])) {
      this.forget(holder);
      holder.evict();
      this.#parts.onEvicted();
      if (this.#fits(slackBytes)) break;
    }
  }

  #count(holder: Holder, heldBytes: number): void {
    const bytes = Math.max(0, heldBytes - INCLUDED_BYTES);
    if (bytes === holder.countedBytes) return;
    if (bytes === 0) this.#holders.delete(holder);
    else if (holder.countedBytes === 0) this.#holders.add(holder);
    this.#bytes += bytes - holder.countedBytes;
    holder.countedBytes = bytes;
  }

  #fits(moreBytes: number): boolean {
    const { queueBytes, dataBytes } = this.#parts.plan();
    const bytes = this.#bytes + moreBytes;
    if (bytes <= queueBytes) return true;
    return bytes <= queueBytes + dataBytes * BORROWED_SHARE && this.#parts.hasRoom(moreBytes);
  }

  /** An idle server needs no timer, unless it would go on lending memory that has been freed. */
  #recountLater(): void {
    if (this.#willRecount) return;
    this.#willRecount = true;
    setTimeout(() => {
      this.#willRecount = false;
      const before = this.#bytes;
      this.relieve();
      this.#settle();
      if (this.borrowedBytes > 0 || this.#bytes > before || this.#paused.size > 0) this.#recountLater();
    }, RECOUNT_MS).unref();
  }

  /** Ends each pause whose burst has been served. */
  #settle(): void {
    for (const [holder, recounts] of this.#paused) {
      this.#paused.set(holder, recounts + 1);
      if (holder.countedBytes > holder.settledBytes && recounts < PAUSE_RECOUNTS_MAX) continue;
      this.#paused.delete(holder);
      holder.pause(false);
    }
    for (const holder of this.#holders)
      if (!this.#paused.has(holder)) holder.settledBytes = holder.countedBytes;
  }
}
