/** What a member knows about the end of its timeline. The monitor enters what it reads, and the writers what they write. */
import { type Archive, unlessDamaged } from '../archive.ts';
import type { BaseName, Point, Position, SegmentName } from '../format/names.ts';
import type { End, Head, Timeline } from '../format/records.ts';
import { branchesFrom, type Chain, chainsFrom, listLog } from '../read/chain.ts';

/** A segment of release 0.3 that has only no-ops identifies no cluster incarnation, so a few are kept. */
export const RECENT_SEGMENTS = 4;

/** What the leader tells the other members about its uploads, which spares them the listings. */
export interface UploadReport {
  readonly timeline: string;
  /** It can be restored. */
  readonly last: Point & Position;
  readonly listedIndex: number;
  readonly base: BaseName;
  readonly isForked: boolean;
}

export class Tail {
  readonly timeline: Timeline;
  readonly #archive: Archive;
  /** The newest base snapshot. */
  base: BaseName | undefined;
  head: Head | undefined;
  /** The last state in the archive. */
  last: (Point & Position) | undefined;
  /** The index of {@link last}, or the entry after which the upload begins. 0 in a new timeline. */
  index = 0;
  /** The segments have every entry after this one, up to {@link index}. */
  #runStart = 0;
  /** The segments that end here or earlier have been listed, and belong to this member's log. */
  listedIndex = 0;
  listedSegments = 0;
  /** The last segment in a listing. */
  lastListed: SegmentName | undefined;
  /** The uploader counts it up. See {@link Head.ageMs}. */
  ageMs = 0;
  /** The newest segments, oldest first. */
  readonly recent: SegmentName[] = [];
  /** The branches of the log after the newest base snapshot, as they were when the tail was read. */
  branches: readonly Chain[] = [];

  private constructor(archive: Archive, timeline: Timeline) {
    this.#archive = archive;
    this.timeline = timeline;
  }

  static async read(archive: Archive, timeline: Timeline): Promise<Tail> {
    const tail = new Tail(archive, timeline);
    await tail.readBases();
    await tail.readHead();
    tail.resetAge();
    const { base } = tail;
    tail.last = base;
    tail.skipTo(base?.index ?? 0);
    // The segment that ends at the base snapshot is listed too, because it identifies the cluster incarnation.
    const segments = await listLog(archive, timeline.id, Math.max(tail.index - 1, 0));
    tail.addListed(segments);
    const start = base ?? { index: (segments[0]?.firstIndex ?? 1) - 1, link: '' };
    tail.branches = await branchesFrom(archive, start, segments);
    return tail;
  }

  /** True if the state at {@link index} can be restored. */
  get isRestorable(): boolean {
    return this.base !== undefined && this.base.index >= this.#runStart;
  }

  get runStart(): number {
    return this.#runStart;
  }

  get end(): End {
    return { index: Math.max(this.last?.index ?? 0, this.head?.index ?? 0), time: this.head?.time ?? 0 };
  }

  async readBases(): Promise<void> {
    this.base = (await this.#archive.bases(this.timeline.id)).at(-1);
  }

  async readHead(mayBeWriteOnce = true): Promise<void> {
    this.head = await unlessDamaged(this.#archive.readHead(this.timeline.id, mayBeWriteOnce));
  }

  /** Continues from the age that the archive has. */
  resetAge(): void {
    this.ageMs = Math.max(this.head?.ageMs ?? 0, this.base?.ageMs ?? 0);
  }

  addListed(segments: readonly SegmentName[]): void {
    for (const segment of segments) this.add(segment);
    this.listedIndex = Math.max(this.listedIndex, segments.at(-1)?.index ?? 0);
    this.listedSegments += segments.length;
    this.lastListed = segments.findLast(({ level }) => level === 0) ?? this.lastListed;
  }

  /**
   * `segments` are all that the archive lists after {@link listedIndex}. If they do not lead to the end that the member
   * knows, it goes back to where they stop, and returns true.
   */
  rewindToListed(segments: readonly SegmentName[]): boolean {
    const start = { index: Math.max(this.listedIndex, this.#runStart), link: '' };
    const end = chainsFrom(start, segments)[0]!.at(-1);
    const index = (end ?? start).index;
    if (index >= this.index) return false;
    this.index = index;
    this.last = end ?? (this.lastListed?.index === index ? this.lastListed : undefined);
    return true;
  }

  add(segment: SegmentName): void {
    if (segment.firstIndex > this.index + 1) this.#runStart = segment.firstIndex - 1;
    if (segment.index > (this.last?.index ?? 0)) this.last = segment;
    this.index = Math.max(this.index, segment.index);
    if (segment.index <= (this.recent.at(-1)?.index ?? 0)) return;
    if (this.recent.push(segment) > RECENT_SEGMENTS) this.recent.shift();
  }

  adopt({ last, listedIndex, base }: UploadReport): void {
    if (last.index < this.index) return;
    this.last = last;
    this.index = last.index;
    this.listedIndex = Math.max(this.listedIndex, listedIndex);
    this.base = base;
    this.#runStart = base.index;
  }

  /** The upload continues after `index`, without the entries up to it. */
  skipTo(index: number): void {
    this.index = index;
    this.#runStart = index;
  }
}
