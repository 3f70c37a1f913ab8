/**
 * Decides how much of the log is kept: in memory what followers may still need, and on disk what a restart replays.
 * Entries are released once their effects are durable in the backend.
 */

import { type MemoryPlan, UNLIMITED_PLAN } from '../../../base/memory/index.js';
import { assert } from '../../../base/stdx/index.js';
import type { Entry, MemoryStorage } from '../../../raft/index.js';
import type { SnapshotMarker, Wal } from '../../../store/storage/index.js';
import {
  FOLLOWER_LOG_BYTES_MAX,
  FOLLOWER_LOG_SHARE_MAX,
  LOG_BYTES_MAX,
  SOLE_LOG_BYTES_MAX,
} from '../limits.js';

/** The bytes between two milestones, which is the precision of the memory accounting. */
const MILE_BYTES = 64 * 1024;

export interface RetentionOptions {
  readonly snapshotCount: number;
  readonly snapshotCatchupEntries: number;
}

export class LogRetention {
  readonly #log: MemoryStorage;
  readonly #wal: Pick<Wal, 'saveSnapshotMarker' | 'releaseTo'>;
  readonly #options: RetentionOptions;
  readonly #followersHave: (withAbsent: boolean) => number;
  readonly #plan: () => Pick<MemoryPlan, 'logBytes' | 'followerLogBytes'>;
  readonly #stateBytes: () => number;
  readonly #onCut: (index: number, compactIndex: number) => void;
  /** The bytes of entries applied since the last marker. */
  #bytes = 0;
  #markedIndex: number;
  #isMarkerLost = false;
  /**
   * The total bytes of applied entries. Milestones record that total at some indexes, the first at or below the log's
   * head.
   */
  #totalBytes = 0;
  #milestones: { readonly index: number; readonly totalBytes: number }[];
  /** The total when the latest milestone was created. That milestone keeps advancing until the next one is due. */
  #lastMileBytes = 0;

  /**
   * `followersHave` returns the index up to which every reachable follower has the log, or Infinity without followers.
   * With `withAbsent` the unreachable ones count too.
   * `onCut` reports that a restart needs no entry up to `index` and that memory holds none up to `compactIndex`.
   * `stateBytes` returns the size of a snapshot. `plan` lowers the limits if memory is short.
   */
  constructor(
    log: MemoryStorage,
    wal: Pick<Wal, 'saveSnapshotMarker' | 'releaseTo'>,
    options: RetentionOptions,
    followersHave: (withAbsent: boolean) => number,
    onCut: (index: number, compactIndex: number) => void = () => {},
    stateBytes: () => number = () => 0,
    plan: () => Pick<MemoryPlan, 'logBytes' | 'followerLogBytes'> = () => UNLIMITED_PLAN,
  ) {
    this.#plan = plan;
    this.#stateBytes = stateBytes;
    this.#onCut = onCut;
    this.#log = log;
    this.#wal = wal;
    this.#options = options;
    this.#followersHave = followersHave;
    this.#markedIndex = log.firstIndex() - 1;
    this.#milestones = [{ index: this.#markedIndex, totalBytes: 0 }];
  }

  get #bytesMax(): number {
    return Math.min(LOG_BYTES_MAX, this.#plan().logBytes);
  }

  /** Bytes of applied entries that are kept in memory, to the nearest milestone. */
  get keptBytes(): number {
    return this.#totalBytes - this.#milestones[0]!.totalBytes;
  }

  noteApplied(entries: readonly Entry[]): void {
    let bytes = 0;
    for (const entry of entries) bytes += entry.data.length;
    this.#bytes += bytes;
    this.#totalBytes += bytes;
    const milestone = { index: entries[entries.length - 1]!.index, totalBytes: this.#totalBytes };
    assert(milestone.index > this.#milestones.at(-1)!.index, 'the applied index rises');
    this.#log.settle(milestone.index);
    if (this.#milestones.length > 1 && this.#totalBytes - this.#lastMileBytes < MILE_BYTES) {
      this.#milestones[this.#milestones.length - 1] = milestone;
    } else {
      this.#milestones.push(milestone);
      this.#lastMileBytes = this.#totalBytes;
    }
  }

  /** The backend is durable up to this index. */
  noteDurable(marker: SnapshotMarker): void {
    const { index, confState } = marker;
    const large = this.#bytes > this.#bytesMax;
    if (index <= this.#markedIndex) return;
    const isDue = index - this.#markedIndex >= this.#options.snapshotCount || large || this.#isMarkerLost;
    if (isDue) this.#mark(marker);
    // A sole member has no followers to catch up.
    const alone = confState.voters.length + confState.learners.length <= 1;
    if (!isDue && this.keptBytes <= (alone ? SOLE_LOG_BYTES_MAX : this.#bytesMax)) return;
    // A follower that is away has until the next marker to return.
    const cut = Math.min(alone ? index : this.#cutFor(index, !isDue), this.#log.lastIndex());
    assert(cut <= index, 'the log keeps every entry that the backend lacks');
    this.#cut(cut);
  }

  #mark(marker: SnapshotMarker): void {
    const { index } = marker;
    this.#markedIndex = index;
    this.#isMarkerLost = false;
    this.#bytes = 0;
    this.#wal.saveSnapshotMarker(marker, (error) => {
      if (error === undefined) {
        this.#wal.releaseTo(index);
        this.#onCut(index, this.#log.firstIndex() - 1);
        return;
      }
      // On a full disk only the marker can release segments, so it is retried with the next backend commit.
      this.#isMarkerLost = true;
    });
  }

  #cut(cut: number): void {
    if (cut >= this.#log.firstIndex()) this.#log.compact(cut);
    const above = this.#milestones.findIndex((milestone) => milestone.index > cut);
    const begin = (above < 0 ? this.#milestones.length : above) - 1;
    if (begin > 0) this.#milestones.splice(0, begin);
  }

  /** Like {@link noteDurable}, but releases the log however short it is. */
  releaseNow(marker: SnapshotMarker): void {
    if (marker.index <= this.#markedIndex) return this.#wal.releaseTo(this.#markedIndex);
    this.#isMarkerLost = true;
    this.noteDurable(marker);
  }

  /** A snapshot is about to replace the log, which makes older markers obsolete. */
  noteReplacing(index: number): void {
    assert(index >= this.#markedIndex, 'snapshot markers never move back');
    this.#markedIndex = index;
    this.#isMarkerLost = false;
  }

  /** The log was replaced by a snapshot, durably. */
  noteReplaced(index: number): void {
    this.#bytes = 0;
    this.#milestones = [{ index, totalBytes: this.#totalBytes }];
    this.#wal.releaseTo(index);
  }

  /**
   * Returns the last index that may be dropped from memory. The `snapshot-catchup-entries` are kept unless they are too
   * large, and entries that a reachable follower lacks are kept up to a higher limit.
   */
  #cutFor(index: number, withAbsent: boolean): number {
    const wanted = index - this.#options.snapshotCatchupEntries;
    const cut = Math.min(index, Math.max(wanted, this.#firstCutWithin(this.#bytesMax)));
    const lacking = this.#followersHave(withAbsent);
    const wantedBytes = Math.max(FOLLOWER_LOG_BYTES_MAX, this.#stateBytes() * FOLLOWER_LOG_SHARE_MAX);
    const followerBytes = Math.min(wantedBytes, this.#plan().followerLogBytes);
    return lacking < cut ? Math.min(cut, Math.max(lacking, this.#firstCutWithin(followerBytes))) : cut;
  }

  /** Returns the lowest known index that is followed by at most `bytesMax` bytes. */
  #firstCutWithin(bytesMax: number): number {
    const totalMin = this.#totalBytes - bytesMax;
    if (totalMin <= 0) return 0;
    return this.#milestones.find(({ totalBytes }) => totalBytes >= totalMin)?.index ?? 0;
  }
}
