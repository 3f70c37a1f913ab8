/**
 * Counts what clients' connections hold beyond their idle size, and what no other budget counts: headers, open calls, input that
 * waits for its turn, and unread responses. The stream limit and the windows keep an ordinary client's part small. If the sum
 * still does not fit, `OpenConnections` closes connections (docs/decisions/0013-fair-shares.md).
 */
import type { MemoryPlan } from '../../../base/memory/index.ts';
import { noteActivity } from '../../../base/stdx/index.ts';

/** This much is a part of an idle connection's size. */
const INCLUDED_BYTES = 3072;
/** Beyond their own budget, the connections may borrow this share of the limit for the data, if it is free. */
const BORROWED_SHARE = 1 / 2;
/** An eviction frees this share of the connections' own budget as well, so that the next chunk does not need another. */
const SLACK_SHARE = 1 / 8;
/** Responses are also queued and sent without any input, so a change is followed by a recount. */
const RECOUNT_MS = 100;
/**
 * Unauthenticated callers keep this share of the connections' own budget, so that an authenticated caller cannot crowd
 * out probes and authentication requests.
 */
const ANONYMOUS_SHARE = 1 / 2;
/**
 * Connections get extra streams until all of them together hold the first share of what they may, and lose them above the
 * second. The rest is left for connections that become busy later, so that none has to be closed.
 */
const EXTRA_SHARE = 0.6;
const EXTRA_SHARE_MAX = 0.8;

/**
 * A connection may have one call open for so many bytes of the connections' own budget. A dozen busy connections then
 * fit into it.
 */
const BYTES_PER_CALL = 16_384;

/** The calls that a client is asked to have open at most, apart from the open-ended ones. */
export const callsMaxFor = ({ queueBytes }: MemoryPlan): number => Math.ceil(queueBytes / BYTES_PER_CALL);

export interface Holder {
  readonly heldBytes: number;
  /** What it counts for. Only {@link HeldMemory} changes this. */
  countedBytes: number;
  hasLogin(): boolean;
  evict(): void;
}

export interface HeldMemoryParts {
  plan(): MemoryPlan;
  /** True if this much memory is available beyond what is counted. */
  hasRoom(bytes: number): boolean;
  /** Is called when the holders may not fit. It must close those that {@link HeldMemory.excess} names. */
  onShort(): void;
}

export class HeldMemory {
  readonly #parts: HeldMemoryParts;
  readonly #holders = new Set<Holder>();
  #bytes = 0;
  #willRecount = false;

  constructor(parts: HeldMemoryParts) {
    this.#parts = parts;
  }

  /** What exceeds the connections' own budget, and so counts like the connections themselves. */
  get borrowedBytes(): number {
    return this.#bytes === 0 ? 0 : Math.max(0, this.#bytes - this.#ownBytes);
  }

  /** The memory that is left for extra streams. It is negative if some must be taken back. */
  get spareBytes(): number {
    const { queueBytes, dataBytes, freeBytes } = this.#parts.plan();
    const bytesMax = queueBytes + Math.min(dataBytes * BORROWED_SHARE, freeBytes + this.borrowedBytes);
    const leftBytes = bytesMax * EXTRA_SHARE - this.#bytes;
    return leftBytes > 0 ? leftBytes : Math.min(0, bytesMax * EXTRA_SHARE_MAX - this.#bytes);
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
    if (!this.#fits(0)) this.#parts.onShort();
    noteActivity(Math.max(0, holder.countedBytes - before));
  }

  forget(holder: Holder): void {
    this.#count(holder, 0);
  }

  /** Counts anew, and yields holders until the others fit: those that hold most, and unauthenticated ones first. */
  *excess(): Generator<Holder> {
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
      yield holder;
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
      this.#parts.onShort();
      if (this.borrowedBytes > 0 || this.#bytes > before) this.#recountLater();
    }, RECOUNT_MS).unref();
  }
}
