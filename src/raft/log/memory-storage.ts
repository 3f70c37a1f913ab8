import { assert, ByteQueue } from '../../base/stdx/index.ts';
import type { ConfState, Entry, HardState } from '../entry.ts';
import { EMPTY_CONF_STATE, EMPTY_HARD_STATE } from '../entry.ts';
import type { Snapshot } from '../message.ts';
import { entryBytes } from './entry-bytes.ts';
import { EntryRun } from './entry-run.ts';
import type { LogStorage } from './storage.ts';

/**
 * Entries per run: enough to make a run's overhead negligible, and far fewer than arrive between two garbage
 * collections.
 */
const RUN_ENTRIES = 128;

/**
 * The log in memory. A server keeps its recent log here and makes it durable in a write-ahead log; the simulator and
 * tests use it alone. It is changed only by its owner, never by raft.
 */
export class MemoryStorage implements LogStorage {
  #hardState: HardState = EMPTY_HARD_STATE;
  #confState: ConfState = EMPTY_CONF_STATE;
  #snapshot: Snapshot | null = null;
  /** The snapshot for lagging followers, if not the last installed one. */
  #snapshotSource: (() => Snapshot | null) | null = null;
  /** Index and term of the last compacted entry: the element before the first one. */
  #headIndex = 0;
  #headTerm = 0;
  /** The entries before `#tailIndex`; the first run may begin at or before the head. */
  #runs: EntryRun[] = [];
  /** The data of the first runs. */
  readonly #copies = new ByteQueue();
  /** The entries from `#tailIndex` on. */
  #tail: Entry[] = [];
  #tailIndex = 1;

  initialState(): { readonly hardState: HardState; readonly confState: ConfState } {
    return { hardState: this.#hardState, confState: this.#confState };
  }

  firstIndex(): number {
    return this.#headIndex + 1;
  }

  lastIndex(): number {
    return this.#tailIndex + this.#tail.length - 1;
  }

  term(index: number): number | null {
    if (index === this.#headIndex) return this.#headTerm;
    if (index < this.#headIndex || index > this.lastIndex()) return null;
    return index < this.#tailIndex ? this.#runOf(index).term(index) : this.#entry(index).term;
  }

  entries(low: number, high: number, bytesMax: number): readonly Entry[] {
    assert(low > this.#headIndex, 'entries asked for are compacted');
    assert(low < high && high <= this.lastIndex() + 1, 'entries asked for are not in the log');
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = low; index < high; index++) {
      const entry = this.#entry(index);
      bytes += entryBytes(entry);
      if (bytes > bytesMax && index > low) break;
      entries.push(entry);
    }
    return entries;
  }

  #entry(index: number): Entry {
    return index < this.#tailIndex ? this.#runOf(index).entry(index) : this.#tail[index - this.#tailIndex]!;
  }

  #runOf(index: number): EntryRun {
    return this.#runs[this.#runsBefore(index)]!;
  }

  #runsBefore(index: number): number {
    return Math.floor((index - this.#runs[0]!.firstIndex) / RUN_ENTRIES);
  }

  snapshot(): Snapshot | null {
    return this.#snapshotSource === null ? this.#snapshot : this.#snapshotSource();
  }

  /** The snapshot that was installed last, or null. */
  get installedSnapshot(): Snapshot | null {
    return this.#snapshot;
  }

  /** Lets the owner offer a newer snapshot than the installed one; it is called when a follower needs it. */
  setSnapshotSource(source: () => Snapshot | null): void {
    this.#snapshotSource = source;
  }

  setHardState(hardState: HardState): void {
    this.#hardState = hardState;
  }

  /** Appends, overwriting from the first new index on. Entries at or below the compacted head are skipped. */
  append(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const first = entries[0]!.index;
    const last = first + entries.length - 1;
    assert(entries[entries.length - 1]!.index === last, 'appended entries are contiguous');
    if (last <= this.#headIndex) return;
    const from = first > this.#headIndex ? first : this.#headIndex + 1;
    assert(from <= this.lastIndex() + 1, 'an append leaves no gap');
    while (from < this.#tailIndex) this.#reopenLastRun();
    if (from <= this.lastIndex()) this.#tail.length = from - this.#tailIndex;
    for (let i = from - first; i < entries.length; i++) this.#tail.push(entries[i]!);
  }

  #reopenLastRun(): void {
    const first = Math.max(this.#tailIndex - RUN_ENTRIES, this.firstIndex());
    this.#tail = [...this.entries(first, this.#tailIndex, Infinity), ...this.#tail];
    this.#tailIndex = first;
    this.#runs.pop();
  }

  /**
   * Packs the entries up to and including `index`, which are rarely read again: they become cheaper to keep
   * and slower to read.
   */
  settle(index: number): void {
    const count = Math.min(index, this.lastIndex()) + 1 - this.#tailIndex;
    if (count < RUN_ENTRIES) return;
    let at = 0;
    for (; at + RUN_ENTRIES <= count; at += RUN_ENTRIES) {
      this.#runs.push(new EntryRun(this.#tail.slice(at, at + RUN_ENTRIES)));
    }
    this.#dropFromTail(at);
  }

  /**
   * Copies the data of the settled entries into memory that is reused. The buffers in which they arrived then die young, and
   * need no marking of the whole heap (decision 3). Reading such an entry makes another copy.
   */
  copySettled(): void {
    const runs = this.#runs;
    let first = runs.length;
    while (first > 0 && !runs[first - 1]!.isCopied) first--;
    for (let i = first; i < runs.length; i++) runs[i]!.copyInto(this.#copies);
  }

  #dropCopies(): void {
    this.#copies.dropBefore(this.#runs[0]?.positionOf(this.firstIndex()) ?? this.#copies.end);
  }

  #dropFromTail(count: number): void {
    this.#tail.splice(0, count);
    this.#tailIndex += count;
  }

  /** Forgets entries up to and including `index`, which becomes the head. False if they are gone already. */
  compact(index: number): boolean {
    if (index <= this.#headIndex) return false;
    assert(index <= this.lastIndex(), 'compaction stays within the log');
    this.#headTerm = this.term(index)!;
    this.#headIndex = index;
    if (index + 1 < this.#tailIndex) {
      this.#runs.splice(0, this.#runsBefore(index + 1));
      this.#runs[0]!.release(index);
    } else {
      this.#runs = [];
      this.#dropFromTail(index + 1 - this.#tailIndex);
    }
    this.#dropCopies();
    return true;
  }

  /** Replaces log and configuration by the snapshot. False if a newer one is installed. */
  installSnapshot(snapshot: Snapshot): boolean {
    if (this.#snapshot !== null && this.#snapshot.index >= snapshot.index) return false;
    this.#snapshot = snapshot;
    this.#confState = snapshot.confState;
    this.#headIndex = snapshot.index;
    this.#headTerm = snapshot.term;
    this.#runs = [];
    this.#tail = [];
    this.#tailIndex = snapshot.index + 1;
    this.#dropCopies();
    return true;
  }

  /**
   * The configuration to start with, if entries up to `applied` beyond the installed snapshot are already in the state
   * machine and will not be applied again.
   */
  setConfState(confState: ConfState): void {
    this.#confState = confState;
  }
}
