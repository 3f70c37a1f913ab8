/**
 * Decides how much of the log is kept: in memory what followers may still need, and on disk what a restart replays.
 * Entries are released once their effects are durable in the backend.
 */

import type { MemoryPlan } from '../../../base/memory/index.ts';
import type { Clock, Timer } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { Entry, MemoryStorage } from '../../../raft/index.ts';
import type { SnapshotMarker, Wal } from '../../../store/storage/index.ts';
import {
  CATCHUP_ENTRIES_DEFAULT,
  FOLLOWER_LOG_BYTES_MAX,
  FOLLOWER_LOG_CHECK_MS,
  FOLLOWER_LOG_SHARE_MAX,
  LOG_BYTES_MAX,
  REPLICATED_LOG_SHARE,
  SOLE_LOG_BYTES_MAX,
} from '../limits.ts';
import { Absences, type FollowerPosition } from './absences.ts';

/** The bytes between two milestones, which is the precision of the memory accounting. */
const MILE_BYTES = 64 * 1024;

export interface RetentionOptions {
  readonly snapshotCount: number;
  readonly snapshotCatchupEntries: number;
}

export interface RetentionParts {
  readonly log: MemoryStorage;
  readonly wal: Pick<Wal, 'saveSnapshotMarker' | 'releaseTo'>;
  readonly clock: Clock;
  /** Returns none unless this member leads. */
  followers(): readonly FollowerPosition[];
  /** Tells a follower that every member has the log up to this index. */
  announceReplicated(to: bigint, index: number): void;
  /** Reports that a restart needs no entry up to `index` and that memory holds none up to `compactIndex`. */
  onCut(index: number, compactIndex: number): void;
  /** Returns the size of a snapshot. */
  stateBytes(): number;
  plan(): Pick<MemoryPlan, 'logBytes' | 'followerLogBytes'>;
}

/** A sole member has no followers to catch up. */
const isAlone = ({ confState }: SnapshotMarker): boolean =>
  confState.voters.length + confState.learners.length <= 1;

export class LogRetention {
  readonly #options: RetentionOptions;
  readonly #parts: RetentionParts;
  readonly #log: MemoryStorage;
  readonly #absences = new Absences();
  /** The latest commit of the backend. */
  #durable: SnapshotMarker | undefined;
  #timer: Timer | undefined;
  #isStopped = false;
  /** False if the entries are about to be dropped, or to be read for a follower that is far behind. */
  #isCopying = false;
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
  /** Every member has the log up to this index, as far as the leader has said. */
  #replicatedIndex = 0;
  /** The total when this member last looked whether it can release replicated entries. */
  #releasedAtBytes = 0;

  constructor(options: RetentionOptions, parts: RetentionParts) {
    const { log } = parts;
    this.#options = options;
    this.#parts = parts;
    this.#log = log;
    this.#markedIndex = log.firstIndex() - 1;
    this.#milestones = [{ index: this.#markedIndex, totalBytes: 0 }];
  }

  get #bytesMax(): number {
    return Math.min(LOG_BYTES_MAX, this.#parts.plan().logBytes);
  }

  /** Bytes of applied entries that are kept in memory, to the nearest milestone. */
  get keptBytes(): number {
    return this.#totalBytes - this.#milestones[0]!.totalBytes;
  }

  /** The log in memory has only the entries up to `stableIndex`. Returns the bytes of the entries. */
  noteApplied(entries: readonly Entry[], stableIndex = Number.POSITIVE_INFINITY): number {
    let bytes = 0;
    for (const entry of entries) bytes += entry.data.length;
    this.#bytes += bytes;
    this.#totalBytes += bytes;
    const milestone = { index: entries[entries.length - 1]!.index, totalBytes: this.#totalBytes };
    assert(milestone.index > this.#milestones.at(-1)!.index, 'the applied index rises');
    this.#log.settle(Math.min(milestone.index, stableIndex));
    if (this.#isCopying) this.#log.copySettled();
    if (this.#milestones.length > 1 && this.#totalBytes - this.#lastMileBytes < MILE_BYTES) {
      this.#milestones[this.#milestones.length - 1] = milestone;
    } else {
      this.#milestones.push(milestone);
      this.#lastMileBytes = this.#totalBytes;
    }
    return bytes;
  }

  /** The backend is durable up to this index. */
  noteDurable(marker: SnapshotMarker): void {
    const { index } = marker;
    const large = this.#bytes > this.#bytesMax;
    if (index <= this.#markedIndex) return;
    const isDue = index - this.#markedIndex >= this.#options.snapshotCount || large || this.#isMarkerLost;
    if (isDue) this.#mark(marker);
    this.#durable = marker;
    this.#releaseReplicated(index);
    const isForFollowers = this.#trim(marker, isDue);
    this.#isCopying = !isAlone(marker) && !isForFollowers;
  }

  /** The leader has said that every member has the log up to this index. */
  noteReplicated(index: number): void {
    this.#replicatedIndex = index;
  }

  /** Releases most of the entries that no member lacks. An absent or slow member holds that index back, on all members. */
  #releaseReplicated(durableIndex: number): void {
    const bytesMax = this.#bytesMax * REPLICATED_LOG_SHARE;
    if (this.#totalBytes - this.#releasedAtBytes < bytesMax / 4) return;
    this.#releasedAtBytes = this.#totalBytes;
    const followers = this.#parts.followers();
    // A leader's own disk may be the one that lags.
    const stableIndex = this.#log.lastIndex();
    if (followers.length > 0)
      this.#replicatedIndex = Math.min(stableIndex, ...followers.map(({ match }) => match));
    for (const { id } of followers) this.#parts.announceReplicated(id, this.#replicatedIndex);
    this.#cut(Math.min(durableIndex, stableIndex, this.#replicatedIndex, this.#firstCutWithin(bytesMax)));
  }

  /** Returns true if more than the usual is kept for a follower. */
  #trim(marker: SnapshotMarker, isAtMarker: boolean): boolean {
    const { index } = marker;
    const alone = isAlone(marker);
    if (!isAtMarker && this.keptBytes <= (alone ? SOLE_LOG_BYTES_MAX : this.#bytesMax)) return false;
    const wanted = index - this.#options.snapshotCatchupEntries;
    const usual = alone ? index : Math.min(index, Math.max(wanted, this.#firstCutWithin(this.#bytesMax)));
    const isShort = isAtMarker && this.#options.snapshotCatchupEntries < CATCHUP_ENTRIES_DEFAULT;
    const cut = alone ? usual : this.#cutForFollowers(usual, isShort ? wanted : 0);
    assert(cut <= index, 'the log keeps every entry that the backend lacks');
    this.#cut(Math.min(cut, this.#log.lastIndex()));
    if (cut === usual || this.keptBytes <= this.#bytesMax) return false;
    if (!this.#isStopped) this.#checkLater();
    return true;
  }

  #checkLater(): void {
    this.#timer ??= this.#parts.clock.setTimer(FOLLOWER_LOG_CHECK_MS, () => {
      this.#timer = undefined;
      this.#trim(this.#durable!, false);
    });
  }

  /** The last commits may still be reported afterwards. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelCheck();
  }

  #cancelCheck(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #mark(marker: SnapshotMarker): void {
    const { index } = marker;
    this.#markedIndex = index;
    this.#isMarkerLost = false;
    this.#bytes = 0;
    this.#parts.wal.saveSnapshotMarker(marker, (error) => {
      if (error === undefined) {
        this.#parts.wal.releaseTo(index);
        this.#parts.onCut(index, this.#log.firstIndex() - 1);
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
    if (marker.index <= this.#markedIndex) return this.#parts.wal.releaseTo(this.#markedIndex);
    this.#isMarkerLost = true;
    this.noteDurable(marker);
  }

  /** The log's disk is full, and the backend may commit nothing more until the log has room. */
  releaseCommitted(): void {
    if (this.#durable !== undefined) this.releaseNow(this.#durable);
  }

  /** A snapshot is about to replace the log, which makes older markers obsolete. */
  noteReplacing(index: number): void {
    assert(index >= this.#markedIndex, 'snapshot markers never move back');
    this.#cancelCheck();
    this.#markedIndex = index;
    this.#isMarkerLost = false;
  }

  /** The log was replaced by a snapshot, durably. */
  noteReplaced(index: number): void {
    this.#bytes = 0;
    this.#milestones = [{ index, totalBytes: this.#totalBytes }];
    this.#parts.wal.releaseTo(index);
  }

  /**
   * Lowers the usual cut to what followers lack. One that is or was away is served entirely or not at all, and only if it has
   * `awayIndexMin`.
   */
  #cutForFollowers(usual: number, awayIndexMin: number): number {
    const { followers, clock, plan, stateBytes } = this.#parts;
    const lagging = followers().filter(({ has }) => has < usual);
    const planned = plan().followerLogBytes;
    const wantedBytes = Math.max(FOLLOWER_LOG_BYTES_MAX, stateBytes() * FOLLOWER_LOG_SHARE_MAX);
    const reachableCut = this.#firstCutWithin(Math.min(wantedBytes, planned));
    const awayCut = this.#firstCutWithin(Number.isFinite(planned) ? planned : wantedBytes);
    const servedMin = Math.max(awayCut, awayIndexMin, this.#log.firstIndex() - 1);
    return Math.min(
      usual,
      ...lagging.filter(({ isReachable }) => isReachable).map(({ has }) => Math.max(has, reachableCut)),
      ...this.#absences.update(lagging, clock.now()).filter((has) => has >= servedMin),
    );
  }

  /** Returns the lowest known index that is followed by at most `bytesMax` bytes. */
  #firstCutWithin(bytesMax: number): number {
    const totalMin = this.#totalBytes - bytesMax;
    if (totalMin <= 0) return 0;
    return this.#milestones.find(({ totalBytes }) => totalBytes >= totalMin)?.index ?? 0;
  }
}
