/** A standby's copy of the cluster. It follows the archive across gaps, and onto the timeline of a restore. */
import type { LogSink } from '../../platform/index.js';
import { type Archive, collect, unlessDamaged } from '../archive.js';
import { ArchiveDamageError, BackupError } from '../errors.js';
import type { Timeline } from '../format/records.js';
import type { Workspace } from '../ports.js';
import { applySegments, replayTo } from './replay.js';
import type { Replica } from './replica.js';
import { chooseTimeline, extended, pointText, summarizeAll } from './timelines.js';

/** While no entries arrive, every so many polls also look for a heartbeat, a new base and a new timeline. */
const POLLS_PER_SURVEY = 10;

const LATEST = { kind: 'latest' } as const;

export interface Followed {
  readonly timeline: Timeline;
  readonly replica: Replica;
}

export interface FollowerParts {
  readonly archive: Archive;
  readonly workspace: Workspace;
  readonly log: LogSink;
  /** The timeline to stay on, or empty. */
  readonly timelineId: string;
  /** Called when the copy has been rebuilt. The callee removes the previous one. */
  readonly onReplaced: (next: Followed, previous: Followed | undefined) => Promise<void>;
}

export class Follower {
  readonly #parts: FollowerParts;
  #idlePolls = 0;
  #isBroken = false;
  current: Followed | undefined;
  /** The copy has everything that the cluster committed before this time. */
  completeUntil = 0;

  /** `resumed` is the copy of an earlier run. */
  constructor(parts: FollowerParts, resumed: Followed | undefined) {
    this.#parts = parts;
    this.current = resumed;
    this.completeUntil = resumed?.replica.time ?? 0;
  }

  /** True if the copy has applied entries that did not fit, so that it must not be used. */
  get isBroken(): boolean {
    return this.#isBroken;
  }

  /** Applies what is new in the archive. With `isThorough` it looks everywhere at once. Rejects with a BackupError. */
  async poll(isThorough = false): Promise<void> {
    const { archive } = this.#parts;
    const { current } = this;
    if (current === undefined || this.#isBroken) return this.#rebuild();
    const { timeline, replica } = current;
    const isSurvey = isThorough || this.#idlePolls % POLLS_PER_SURVEY === 1;
    const head = isSurvey ? await unlessDamaged(archive.readHead(timeline.id)) : undefined;
    const before = replica.point.index;
    const segments = await collect(archive.segments(timeline.id, before + 1));
    const { damage } = await applySegments(archive, replica, segments, () => false).catch((error) => {
      this.#isBroken = error instanceof ArchiveDamageError || !(error instanceof BackupError);
      throw error;
    });
    const { point } = replica;
    if (point.index > before) await replica.settle();
    this.#idlePolls = point.index > before ? 0 : this.#idlePolls + 1;
    this.completeUntil = Math.max(this.completeUntil, extended(point, head).time);
    const isStuck = Math.max(segments.at(-1)?.index ?? 0, head?.index ?? 0) > point.index;
    if (!isStuck && !isSurvey) return;
    if (await this.#hasNewerState(current)) return this.#rebuild();
    if (!isStuck) return;
    throw (
      damage ??
      new BackupError(`the archive has a gap after ${pointText(point)}; waiting for a new base snapshot`)
    );
  }

  async #hasNewerState({ timeline, replica }: Followed): Promise<boolean> {
    const { archive, timelineId } = this.#parts;
    const ids = await archive.timelineIds();
    if (ids.at(-1) !== timeline.id) {
      const latest = chooseTimeline(await summarizeAll(archive), LATEST, timelineId, 0);
      if (latest.timeline.id !== timeline.id) return true;
    }
    const base = (await archive.bases(timeline.id)).at(-1);
    if (base === undefined || base.index <= replica.point.index) return false;
    // A base can arrive just before the segment that leads to it.
    const segments = await collect(archive.segments(timeline.id, replica.point.index + 1));
    const continues = segments.some(({ firstIndex }) => firstIndex <= replica.point.index + 1);
    return !continues || this.#idlePolls > POLLS_PER_SURVEY;
  }

  async #rebuild(): Promise<void> {
    const { archive, workspace, log, timelineId, onReplaced } = this.#parts;
    const summary = chooseTimeline(await summarizeAll(archive), LATEST, timelineId, 0);
    const warn = (message: string): void => log.log('warn', message);
    const replica = await replayTo({ archive, workspace, warn }, summary, LATEST);
    await replica.settle();
    const previous = this.current;
    this.current = { timeline: summary.timeline, replica };
    this.#isBroken = false;
    this.#idlePolls = 0;
    this.completeUntil = Math.max(replica.time, summary.last.time);
    await onReplaced(this.current, previous);
    log.log('info', 'loaded the backup', { timeline: summary.timeline.id, revision: replica.point.revision });
  }
}
