/** What a member knows about the end of its timeline. */
import { type Archive, unlessDamaged } from '../archive.js';
import type { BaseName, SegmentName } from '../format/names.js';
import type { Head, Timeline } from '../format/records.js';

/** A segment that has only no-ops identifies no history, so a few are kept. */
const RECENT_SEGMENTS = 4;

export class Tail {
  readonly timeline: Timeline;
  readonly #archive: Archive;
  /** The newest base. */
  base: BaseName | undefined;
  head: Head | undefined;
  /** The last entry in the archive, or the one after which the upload begins. 0 in a new timeline. */
  index = 0;
  /** The segments have every entry after this one, up to {@link index}. */
  #runStart = 0;
  /** The listing is known up to the segments that end here. */
  #listedIndex = 0;
  /** The newest segments, oldest first. */
  readonly recent: SegmentName[] = [];

  private constructor(archive: Archive, timeline: Timeline) {
    this.#archive = archive;
    this.timeline = timeline;
  }

  static async read(archive: Archive, timeline: Timeline): Promise<Tail> {
    const tail = new Tail(archive, timeline);
    await tail.readBases();
    await tail.readHead();
    tail.skipTo(tail.base?.index ?? 0);
    // The segment that ends at the base is listed too, because it identifies the history.
    tail.#listedIndex = Math.max(tail.index - 1, 0);
    await tail.readSegments();
    return tail;
  }

  /** True if the state at {@link index} can be restored. */
  get isRestorable(): boolean {
    return this.base !== undefined && this.base.index >= this.#runStart;
  }

  async readBases(): Promise<void> {
    this.base = (await this.#archive.bases(this.timeline.id)).at(-1);
  }

  async readHead(): Promise<void> {
    this.head = await unlessDamaged(this.#archive.readHead(this.timeline.id));
  }

  /** Takes note of new segments, and resolves with the members that wrote them. */
  async readSegments(): Promise<Set<string>> {
    const writers = new Set<string>();
    for await (const segment of this.#archive.segments(this.timeline.id, this.#listedIndex + 1)) {
      this.add(segment);
      this.#listedIndex = segment.index;
      writers.add(segment.writer);
    }
    return writers;
  }

  add(segment: SegmentName): void {
    if (segment.firstIndex > this.index + 1) this.#runStart = segment.firstIndex - 1;
    this.index = Math.max(this.index, segment.index);
    if (segment.index <= (this.recent.at(-1)?.index ?? 0)) return;
    if (this.recent.push(segment) > RECENT_SEGMENTS) this.recent.shift();
  }

  /** The member that uploads alone need not list its own segments later. */
  noteListed(): void {
    this.#listedIndex = this.index;
  }

  /** The upload continues after `index`, without the entries up to it. */
  skipTo(index: number): void {
    this.index = index;
    this.#runStart = index;
  }
}
