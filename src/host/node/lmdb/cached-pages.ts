/**
 * Tells which pages of a file are in the page cache, copies them from there, and loads the others in the thread pool
 * (docs/decisions/0027-cold-pages.md). It maps the file for that, because the kernel answers only for addresses, and because a
 * `read` can wait for a lock that a hung write holds.
 */

import { read } from 'node:fs';
import { interruptFor, isAttempting } from '../../../base/stdx/index.ts';
import { threadPool } from '../thread-pool.ts';
import { type MappingCalls, mappingCalls } from './mapping-calls.ts';
import { REGION_BYTES, RecentAnswers } from './recent-answers.ts';

/** The file is mapped in windows, as it is read. No call crosses the boundary of a piece, and so none that of a window or a region. */
const WINDOW_BYTES = 256 * 1024 * 1024;
const PIECE_BYTES = 1024 * 1024;
/** With so many loads in progress, a reader waits for the newest of them before it may start its own. */
const LOADS_MAX = 256;
/** Some file systems, such as ZFS, have a cache of their own. A page that was loaded is then still reported as missing. */
const FUTILE_LOADS_MAX = 8;
/** For this long after those, or after a load has failed, readers wait for the disk themselves, and so see its errors. */
const BLIND_MS = 60_000;

const isCached = new Uint8Array(PIECE_BYTES / 4096);
/** All loads read into this, and nobody looks at it. */
let sink: Uint8Array | undefined;

export class CachedPages {
  readonly #fd: number;
  readonly #calls: MappingCalls;
  readonly #recent: RecentAnswers;
  /** The address of each window, by its number. */
  readonly #windows = new Map<number, number>();
  /** By the offset at which they begin. */
  readonly #loads = new Map<number, Promise<void>>();
  #newestLoad = Promise.resolve();
  /** When a load last ended, or the first of the current ones began. */
  #progressAt = 0;
  #futileLoads = 0;
  #blindUntil = 0;
  #lockedBytes = 0;
  #isClosed = false;

  private constructor(fd: number, calls: MappingCalls) {
    this.#fd = fd;
    this.#calls = calls;
    this.#recent = new RecentAnswers(calls.pageBytes, (offset, into) =>
      this.#ask(offset, REGION_BYTES, into),
    );
  }

  /** Returns undefined if this system cannot tell what is cached. */
  static of(fd: number): CachedPages | undefined {
    const calls = mappingCalls();
    return calls && new CachedPages(fd, calls);
  }

  /** How long loads have been in progress without one ending, or 0 if there is none. */
  get loadingMs(): number {
    return this.#loads.size === 0 ? 0 : performance.now() - this.#progressAt;
  }

  /** Returns true if these bytes are cached. Otherwise it interrupts an attempt, unless their load would not help. */
  need(offset: number, bytes: number): boolean {
    const now = performance.now();
    let load: Promise<void> | undefined;
    for (let at = offset, end = offset + bytes; at < end; at = endOfPiece(at)) {
      const to = Math.min(end, endOfPiece(at));
      const missing = this.#recent.has(at, to, now) ? to : this.#firstMissing(at, to);
      if (missing === to) continue;
      this.#recent.noteMiss(now);
      if (missing < 0 || !isAttempting() || now < this.#blindUntil) return false;
      load = this.#loads.get(missing) ?? this.#load(missing, to);
    }
    return load === undefined || interruptFor(load);
  }

  /** Call this only right after {@link need} has returned true. */
  copy(into: Uint8Array, offset: number, bytes: number): void {
    for (let at = offset, end = offset + bytes; at < end; at = endOfPiece(at)) {
      const target = at === offset ? into : into.subarray(at - offset);
      this.#calls.copy(target, this.#addressOf(at), Math.min(end, endOfPiece(at)) - at);
    }
  }

  /** Locks the next piece of a file of this size, or returns false if there is none. It may be interrupted. */
  lockMore(sizeBytes: number): boolean {
    const from = this.#lockedBytes;
    if (from >= sizeBytes) return false;
    const to = Math.min(sizeBytes, endOfPiece(from));
    this.need(from, to - from);
    this.#calls.lock(this.#addressOf(from), to - from);
    this.#lockedBytes = to;
    return true;
  }

  unlock(): void {
    if (this.#lockedBytes === 0) return;
    for (const address of this.#windows.values()) this.#calls.unlock(address, WINDOW_BYTES);
    this.#lockedBytes = 0;
  }

  /** Resolves when the descriptor is no longer in use. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#recent.noteMiss(Number.POSITIVE_INFINITY);
    for (const address of this.#windows.values()) this.#calls.unmap(address, WINDOW_BYTES);
    this.#windows.clear();
    await Promise.all(this.#loads.values());
  }

  /** Returns the offset of the first page that is not cached, `to` if there is none, or −1 if that is unknown. */
  #firstMissing(from: number, to: number): number {
    const { pageBytes } = this.#calls;
    const first = from - (from % pageBytes);
    if (!this.#ask(first, to - first, isCached)) return -1;
    for (let at = first, i = 0; at < to; at += pageBytes) if ((isCached[i++]! & 1) === 0) return at;
    return to;
  }

  #ask(offset: number, bytes: number, into: Uint8Array): boolean {
    const address = this.#addressOf(offset);
    return address >= 0 && this.#calls.askCached(address, bytes, into);
  }

  /** Returns −1 if the file cannot be mapped. */
  #addressOf(offset: number): number {
    const number = Math.floor(offset / WINDOW_BYTES);
    let address = this.#windows.get(number);
    if (address === undefined) {
      address = this.#isClosed ? -1 : this.#calls.map(this.#fd, number * WINDOW_BYTES, WINDOW_BYTES);
      if (address < 0) return -1;
      this.#windows.set(number, address);
    }
    return address + (offset - number * WINDOW_BYTES);
  }

  #load(from: number, to: number): Promise<void> {
    if (this.#loads.size >= LOADS_MAX) return this.#newestLoad;
    if (this.#loads.size === 0) this.#progressAt = performance.now();
    this.#newestLoad = threadPool
      .run('load', () => this.#read(from, to))
      .then((isRead) => {
        this.#loads.delete(from);
        this.#progressAt = performance.now();
        this.#futileLoads = this.#firstMissing(from, from + 1) === from ? this.#futileLoads + 1 : 0;
        if (!isRead || this.#futileLoads >= FUTILE_LOADS_MAX) this.#blindUntil = this.#progressAt + BLIND_MS;
      });
    this.#loads.set(from, this.#newestLoad);
    return this.#newestLoad;
  }

  /** Where reads are sequential, the kernel reads ahead of them. */
  #read(from: number, to: number): Promise<boolean> {
    return new Promise((resolve) => {
      if (this.#isClosed) return resolve(false);
      sink ??= new Uint8Array(PIECE_BYTES);
      read(this.#fd, sink, 0, to - from, from, (error, count) => resolve(!error && count === to - from));
    });
  }
}

function endOfPiece(offset: number): number {
  return offset - (offset % PIECE_BYTES) + PIECE_BYTES;
}
