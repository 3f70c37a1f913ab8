/** A standby's replica of the cluster's data. It follows the archive across gaps, and onto the timeline of a restore. */
import type { Clock, LogSink } from '../../../base/platform/index.ts';
import { type Archive, unlessDamaged } from '../archive.ts';
import { ArchiveDamageError, BackupError } from '../errors.ts';
import type { Head, Timeline } from '../format/records.ts';
import { MERGE_LEVELS, TIME_PRECISION_MS } from '../limits.ts';
import type { Workspace } from '../ports.ts';
import { branchesFrom, listLog, passes } from './chain.ts';
import { forkText, hasHadTime, named } from './choice.ts';
import { comesAfter, currentOf, isForked, replaces, seniorOf } from './forks.ts';
import { applyChain, replayTo } from './replay.ts';
import type { Replica } from './replica.ts';
import { extended, pointText, type Summary, summarizeAll } from './summary.ts';

/** After this many polls without new entries, a poll reads the head, in which the uploader announces the next segment. */
const QUIET_POLLS = 10;

/** Without such a head, only some of the polls list the log. */
const QUIET_POLLS_PER_LISTING = 3;

/** Every so many polls also read the heads and look for a new timeline. New entries show that the cluster is running. */
const QUIET_POLLS_PER_CHECK = 12;
const POLLS_PER_CHECK = 30;

export interface Followed {
  readonly timeline: Timeline;
  readonly replica: Replica;
}

export interface FollowerParts {
  readonly archive: Archive;
  readonly workspace: Workspace;
  readonly clock: Pick<Clock, 'now' | 'wallTime'>;
  readonly log: LogSink;
  /** The timeline to stay on, or empty. */
  readonly timelineId: string;
  /** Called when the replica has been rebuilt. The callee removes the previous one. */
  readonly onReplaced: (next: Followed, previous: Followed | undefined) => Promise<void>;
}

export class Follower {
  readonly #parts: FollowerParts;
  /** When each timeline was first seen, on the monotonic clock. */
  readonly #seenAt = new Map<string, number>();
  #quietPolls = 0;
  #pollsSinceCheck = 0;
  #isBroken = false;
  #hasFailed = false;
  /** True while the replica may be far behind, so that merged segments are worth a listing. */
  #isBehind = true;
  /** The timelines and the other heads when the choice was last made. Empty if it must be made again. */
  #chosenFor = '';
  #advancedAt: number;
  #grownAt: number | undefined;
  current: Followed | undefined;
  /** The replica has everything that the cluster committed before this time, by the clock of the uploading member. */
  completeUntil = 0;
  isForked = false;
  /** The newest head at the last check. */
  head: Head | undefined;

  /** `resumed` is the replica of an earlier run. */
  constructor(parts: FollowerParts, resumed: Followed | undefined) {
    this.#parts = parts;
    this.#advancedAt = parts.clock.now();
    this.current = resumed;
    this.completeUntil = resumed?.replica.time ?? 0;
  }

  /** True if the replica has applied entries that did not fit, so that it must not be used. */
  get isBroken(): boolean {
    return this.#isBroken;
  }

  /** It is at least the time since the replica last advanced, whatever the clocks say. */
  get lagMs(): number {
    const { clock } = this.#parts;
    return Math.max(clock.wallTime() - this.completeUntil, clock.now() - this.#advancedAt);
  }

  /** The time since the standby last saw the timeline grow, if it has seen that. */
  get quietMs(): number | undefined {
    return this.#grownAt === undefined ? undefined : this.#parts.clock.now() - this.#grownAt;
  }

  /** Applies what is new in the archive. With `isThorough` it looks everywhere at once. Rejects with a BackupError. */
  async poll(isThorough = false): Promise<void> {
    // A quiet poll makes few requests, so it would hide a failure that lasts.
    const hasFailed = this.#hasFailed;
    this.#hasFailed = true;
    await this.#poll(isThorough || hasFailed);
    this.#hasFailed = false;
  }

  async #poll(isThorough: boolean): Promise<void> {
    const { current } = this;
    if (current === undefined || this.#isBroken) return this.#rebuild(await this.#choose());
    const period = this.#quietPolls > 0 ? QUIET_POLLS_PER_CHECK : POLLS_PER_CHECK;
    const isCheck = isThorough || this.#isBehind || ++this.#pollsSinceCheck >= period;
    if (isCheck) {
      const chosen = await this.#chooseAgain(current);
      this.#pollsSinceCheck = 0;
      if (chosen !== undefined) return this.#rebuild(chosen);
    } else if (this.#quietPolls > QUIET_POLLS && !(await this.#mayHaveNews(current))) {
      return;
    }
    const { archive } = this.#parts;
    const head = isCheck ? await unlessDamaged(archive.readHead(current.timeline.id)) : undefined;
    if (isCheck) this.head = head;
    const problem = await this.#advance(current, head);
    if (problem === undefined) return;
    const chosen = await this.#choose();
    const hasNewerBase = chosen.bases.at(-1)!.index > current.replica.point.index;
    if (chosen.timeline.id !== current.timeline.id || hasNewerBase) return this.#rebuild(chosen);
    throw problem;
  }

  async #mayHaveNews({ timeline, replica }: Followed): Promise<boolean> {
    const known = this.head?.ageMs;
    const head =
      known === undefined ? undefined : await unlessDamaged(this.#parts.archive.readHead(timeline.id, false));
    // Release 0.3 announces nothing, and a bucket that forbids overwriting keeps its first head.
    if (head?.ageMs === undefined || head.ageMs < known!)
      return this.#pollsSinceCheck % QUIET_POLLS_PER_LISTING === 0;
    return head.index > replica.point.index;
  }

  /** Resolves with the reason if the timeline has more than the replica can apply. */
  async #advance({ timeline, replica }: Followed, head: Head | undefined): Promise<BackupError | undefined> {
    const { archive, timelineId } = this.#parts;
    const before = { ...replica.point, link: replica.link };
    const level = this.#isBehind ? MERGE_LEVELS : 0;
    const wasFollowing = !this.#isBehind;
    this.#isBehind = true;
    const segments = await listLog(archive, timeline.id, before.index, undefined, level);
    const branches = await branchesFrom(archive, before, segments);
    const chain =
      branches.length === 1
        ? branches[0]!
        : (branches.find((each) => each.some(({ link }) => timelineId.endsWith(`+${link}`))) ?? []);
    const { damage } = await applyChain(archive, replica, chain, () => false).catch((error) => {
      this.#isBroken = error instanceof ArchiveDamageError || !(error instanceof BackupError);
      throw error;
    });
    this.#isBehind = false;
    const point = { ...replica.point, link: replica.link };
    const hasAdvanced = point.index > before.index;
    if (hasAdvanced) await replica.settle();
    this.#quietPolls = hasAdvanced ? 0 : this.#quietPolls + 1;
    const { completeUntil } = this;
    if (hasAdvanced || head?.index === point.index) this.#setCompleteUntil(extended(point, head).time);
    if (wasFollowing && this.completeUntil !== completeUntil) this.#grownAt = this.#parts.clock.now();
    if (Math.max(segments.at(-1)?.index ?? 0, head?.index ?? 0) <= point.index) return undefined;
    const isForeign =
      branches.length > 1 ||
      segments.some(({ index, firstIndex }) => index > point.index && firstIndex <= point.index + 1);
    const cause = isForeign ? 'two clusters have written to the timeline' : 'the archive has a gap';
    return (
      damage ??
      new BackupError(`${cause} after ${pointText(point)}; waiting for a new base snapshot or timeline`)
    );
  }

  #setCompleteUntil(time: number): void {
    if (time <= this.completeUntil && time > this.completeUntil - TIME_PRECISION_MS) return;
    this.completeUntil = time;
    this.#advancedAt = this.#parts.clock.now();
  }

  /** Resolves with a summary if the replica must be rebuilt from it. An archive with one timeline costs one listing. */
  async #chooseAgain({ timeline, replica }: Followed): Promise<Summary | undefined> {
    const { archive } = this.#parts;
    const ids = await archive.timelineIds();
    const heads: unknown[] = [];
    for (const id of ids) heads.push(id === timeline.id || (await unlessDamaged(archive.readHead(id)))?.time);
    const state = JSON.stringify([ids, heads]);
    if (state === this.#chosenFor && !this.isForked) return undefined;
    this.#chosenFor = state;
    const chosen = await this.#choose().catch((error: unknown) => {
      this.#chosenFor = '';
      throw error;
    });
    if (chosen.timeline.id !== timeline.id) return chosen;
    if (chosen.split === undefined) return undefined;
    // After a crash the replica does not know which branch it is on.
    const position = { index: replica.point.index, link: replica.link };
    const isOnBranch =
      chosen.id === timeline.id ||
      position.index <= chosen.split.base.index ||
      (await passes(archive, chosen.split.chain, position));
    return isOnBranch && (replica.link !== '' || position.index <= chosen.split.base.index)
      ? undefined
      : chosen;
  }

  async #choose(): Promise<Summary> {
    const { archive, clock, log, timelineId } = this.#parts;
    const all = await summarizeAll(archive);
    for (const { id } of all) if (!this.#seenAt.has(id)) this.#seenAt.set(id, clock.now());
    const own = this.current?.timeline.id;
    const isFinal = (later: Summary, earlier: Summary): boolean => {
      // Only the step away from the standby's own replica is timed by its own clock. Earlier steps were taken long ago.
      const elapsedMs =
        earlier.id === own
          ? clock.now() - this.#seenAt.get(later.id)!
          : clock.wallTime() - later.timeline.createdAt;
      const isPassed = all.some(
        (each) => each.id === own && (each === later || comesAfter(each, later.id) || replaces(each, later)),
      );
      const isOver = isPassed || hasHadTime(later, earlier, elapsedMs);
      if (!isOver) this.#chosenFor = '';
      return isOver;
    };
    const chosen = timelineId === '' ? seniorOf(all, own, isFinal) : named(all, timelineId);
    if (isForked(all) && !this.isForked) {
      const timelines = currentOf(all).map(({ id }) => id);
      log.log('warn', 'the archive has a fork: two clusters have written to it', {
        timelines,
        following: chosen?.id,
      });
    }
    this.isForked = isForked(all);
    if (chosen !== undefined) return chosen;
    if (own === undefined || this.isForked) throw new BackupError(forkText(currentOf(all)));
    throw new BackupError(
      `timeline ${own} is gone from the archive, and no other continues it. The standby keeps its copy; --restore-timeline makes it load another`,
    );
  }

  async #rebuild(summary: Summary): Promise<void> {
    const { archive, workspace, log, onReplaced } = this.#parts;
    const warn = (message: string): void => log.log('warn', message);
    this.#chosenFor = '';
    const replica = await replayTo({ archive, workspace, warn }, summary, { kind: 'latest' });
    await replica.settle();
    const previous = this.current;
    this.current = { timeline: summary.timeline, replica };
    this.#isBroken = false;
    this.#quietPolls = 0;
    this.#setCompleteUntil(replica.point.index === summary.last.index ? summary.last.time : replica.time);
    await onReplaced(this.current, previous);
    log.log('info', 'loaded the backup', {
      timeline: summary.id,
      restored: pointText(replica.point),
      revision: replica.point.revision,
    });
  }
}
