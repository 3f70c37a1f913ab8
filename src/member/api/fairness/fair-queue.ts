/**
 * Holds requests that must wait. Each client's stay in order, and the client that has used least goes first. Their bytes
 * are withheld from the connection's flow control, which slows the sender down before anything is refused.
 */
import type { Clock, RefusalReason, Refusals } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import { type ServerCall, SMALL_REQUEST_BYTES_MAX } from '../../../rpc/transport/index.ts';
import { overloaded } from '../../server/index.ts';
import {
  EXPIRY_CHECK_MS,
  QUANTUM_COST,
  READ_WAIT_MS_MAX,
  UNSWEPT_SHARE,
  UNWITHHELD_SHARE,
  WAITING_CALL_BYTES,
} from './limits.ts';
import { leadOf, type Share, type Shares } from './shares.ts';

export interface Waiting {
  readonly call: ServerCall;
  /** The size of its request. Undefined marks an open stream, which is never refused. */
  readonly requestBytes: number | undefined;
  /** When a write is refused, on the member's clock. A read has none. */
  readonly deadline?: number;
  run(): void;
}

export interface FairQueueOptions {
  readonly clock: Clock;
  readonly shares: Shares;
  readonly refusals: Refusals;
  readonly reason: RefusalReason;
  /** Above this, the newest request of the client with most bytes waiting is refused. */
  readonly bytesMax: () => number;
  /** Lowers that limit while memory is needed elsewhere. */
  readonly bytesNow?: (() => number) | undefined;
  /** Replaces `reason` for a request that has waited too long. */
  readonly lateReason?: () => RefusalReason;
  /** Called regularly while requests wait. */
  readonly onCheck?: () => void;
}

/** Times are counted in checks, because reading the clock costs more than a small request. */
interface Entry<T> {
  readonly item: T;
  readonly arrivedAt: number;
  /** What it was counted for when it arrived. */
  readonly bytes: number;
  readonly withheldBytes: number;
}

/** The requests of one client. */
interface Line<T> {
  readonly share: Share;
  entries: (Entry<T> | undefined)[];
  head: number;
  bytes: number;
  servedAt: number;
}

/** A request that the transport's request memory budget counts is already bounded by that budget. */
const bytesOf = ({ call, requestBytes }: Waiting): number =>
  requestBytes === undefined ? 0 : (call.isMetered === true ? 0 : requestBytes) + WAITING_CALL_BYTES;

export class FairQueue<T extends Waiting = Waiting> {
  readonly #options: FairQueueOptions;
  readonly #lines = new Map<Share, Line<T>>();
  #count = 0;
  #bytes = 0;
  #checks = 0;
  /** The bytes of requests that the request memory budget counts, and that were added since the last sweep. */
  #unsweptBytes = 0;
  #isChecking = false;
  /** The line that was last found to have most bytes. */
  #longest: Line<T> | undefined;

  constructor(options: FairQueueOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#count;
  }

  has(share: Share): boolean {
    return this.#lines.has(share);
  }

  add(share: Share, item: T): void {
    if (item.call.isMetered === true) this.#sweep(item.requestBytes ?? 0);
    const line = this.#lines.get(share) ?? this.#open(share);
    item.call.enter?.('queue');
    const bytesMax = this.#options.bytesMax();
    const bytesNow = this.#options.bytesNow?.() ?? bytesMax;
    const bytes = bytesOf(item);
    const isSmall = bytes <= WAITING_CALL_BYTES + SMALL_REQUEST_BYTES_MAX;
    const isExempt = isSmall && this.#bytes < Math.min(bytesMax, bytesNow) * UNWITHHELD_SHARE;
    const withheldBytes = isExempt ? 0 : Math.max(0, bytes - WAITING_CALL_BYTES);
    const entry = { item, arrivedAt: this.#checks, bytes, withheldBytes };
    line.entries.push(entry);
    this.#account(line, entry, 1);
    this.#options.shares.noteDelayed(share);
    // If the limit has shrunk, those that wait already may stay.
    const limit = Math.min(bytesMax, Math.max(bytesNow, this.#bytes - entry.bytes));
    while (this.#bytes > limit) this.#shed(line);
    if (!this.#isChecking) this.#armCheck();
  }

  /**
   * Runs requests until `mayRun` rejects one, or with `mayPass` until it rejects the next one of every client. Those that
   * are added meanwhile may have to wait for the next call.
   */
  serve(mayRun: (item: T) => boolean, mayPass = false): void {
    for (let left = this.#count, leftBefore = left + 1; left < leftBefore && this.#count > 0;) {
      leftBefore = left;
      const lines = [...this.#lines.values()].sort(
        (a, b) => leadOf(a.share, b.share) || a.share.usage - b.share.usage,
      );
      for (const [at, line] of lines.entries()) {
        const next = lines[at + 1]?.share;
        for (let entry = line.entries[line.head]; entry !== undefined; entry = line.entries[line.head]) {
          const { item } = entry;
          if (!item.call.finished && !mayRun(item)) {
            if (mayPass) break;
            return;
          }
          this.#shift(line);
          line.servedAt = this.#checks;
          item.call.enter?.('handle');
          if (!item.call.finished) item.run();
          if (--left === 0) return;
          if (next !== undefined && leadOf(line.share, next) >= QUANTUM_COST) break;
        }
      }
    }
  }

  #open(share: Share): Line<T> {
    const line = { share, entries: [], head: 0, bytes: 0, servedAt: this.#checks };
    this.#lines.set(share, line);
    return line;
  }

  #account(line: Line<T>, { item, bytes, withheldBytes }: Entry<T>, sign: 1 | -1): void {
    this.#count += sign;
    this.#bytes += sign * bytes;
    line.bytes += sign * bytes;
    if (line.head === line.entries.length) this.#lines.delete(line.share);
    assert(line.bytes >= 0 && line.bytes <= this.#bytes, "a line's bytes are part of the queue's");
    assert(this.#count > 0 || (this.#bytes === 0 && this.#lines.size === 0), 'an empty queue holds nothing');
    if (withheldBytes > 0) item.call.source?.withhold?.(sign * withheldBytes);
  }

  #shift(line: Line<T>): void {
    const entry = line.entries[line.head]!;
    line.entries[line.head++] = undefined;
    if (line.head * 2 > line.entries.length) {
      line.entries = line.entries.slice(line.head);
      line.head = 0;
    }
    this.#account(line, entry, -1);
  }

  /** The request memory budget forgets a request when its call is cancelled, so the queue must not keep many of those. */
  #sweep(addedBytes: number): void {
    this.#unsweptBytes += addedBytes;
    if (this.#unsweptBytes < this.#options.bytesMax() * UNSWEPT_SHARE) return;
    this.#unsweptBytes = 0;
    for (const line of this.#lines.values()) {
      const ended = line.entries.filter((entry) => entry?.item.call.finished === true);
      if (ended.length === 0) continue;
      line.entries = line.entries.filter((entry) => entry?.item.call.finished === false);
      line.head = 0;
      for (const entry of ended) this.#account(line, entry!, -1);
    }
  }

  #shed(newest: Line<T>): void {
    // A line of at least the average size is long enough, which saves a search for each refusal.
    const isLong = (line: Line<T> | undefined): boolean =>
      line !== undefined && line.bytes * this.#lines.size >= this.#bytes;
    if (!isLong(this.#longest))
      this.#longest = [...this.#lines.values()].reduce((a, b) => (b.bytes > a.bytes ? b : a));
    const line = isLong(newest) ? newest : this.#longest!;
    const at = line.entries.findLastIndex((entry) => entry?.item.requestBytes !== undefined);
    assert(at >= line.head, 'a line with bytes has a request that may be refused');
    const [entry] = line.entries.splice(at, 1) as [Entry<T>];
    this.#account(line, entry, -1);
    this.#refuse(line, entry.item, this.#options.reason);
  }

  #refuse({ share }: Line<T>, { call }: T, reason: RefusalReason): void {
    if (call.finished) return;
    this.#options.shares.noteRefused(share);
    const { code, message } = overloaded(this.#options.refusals, reason);
    call.finish(code, message);
  }

  #armCheck(): void {
    this.#isChecking = true;
    this.#options.clock.setTimer(EXPIRY_CHECK_MS, () => {
      this.#checks++;
      this.#options.onCheck?.();
      for (const line of [...this.#lines.values()]) this.#expire(line);
      this.#isChecking = false;
      if (this.#count > 0) this.#armCheck();
    });
  }

  #expire(line: Line<T>): void {
    const { clock, reason, lateReason } = this.#options;
    for (let entry = line.entries[line.head]; entry !== undefined; entry = line.entries[line.head]) {
      const { item, arrivedAt } = entry;
      const unservedMs = (this.#checks - Math.max(line.servedAt, arrivedAt)) * EXPIRY_CHECK_MS;
      const isLate =
        item.deadline === undefined ? unservedMs > READ_WAIT_MS_MAX : clock.now() > item.deadline;
      if (!item.call.finished && (!isLate || item.requestBytes === undefined)) return;
      this.#shift(line);
      this.#refuse(line, item, lateReason?.() ?? reason);
    }
  }
}
