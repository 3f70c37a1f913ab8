/**
 * Proves that a timeline can be restored. It loads every base snapshot, replays the log up to the next one, and
 * compares the states with the hashes that the cluster recorded.
 */
import { type Archive, orCold, unlessDamaged } from '../archive.ts';
import { ArchiveDamageError, ColdObjectError } from '../errors.ts';
import {
  type BaseName,
  type Gap,
  headName,
  type Point,
  parseHash,
  type SegmentName,
  TIMELINES,
} from '../format/names.ts';
import type { RecordedHash } from '../format/records.ts';
import type { Block } from '../format/segment.ts';
import { HASHES_PER_BASE, MERGE_LEVELS } from '../limits.ts';
import { type Chain, readChain } from './chain.ts';
import { prefetched } from './prefetch.ts';
import type { ReplayParts } from './replay.ts';
import { Replica, type ShelvedReplica } from './replica.ts';
import { pointText, runsOf, type Span, type Summary } from './summary.ts';

/** A listing is checked in batches of this many objects. */
const BATCH_OBJECTS = 1000;

export interface Verified {
  readonly timeline: string;
  /** What can be restored. */
  readonly spans: readonly Span[];
  /** One sentence for each damaged or missing object. */
  readonly damage: readonly string[];
  /** The gaps that the uploader recorded. They are not damage. */
  readonly gaps: number;
  readonly bases: number;
  readonly entries: number;
  readonly hashes: number;
  /** Set if objects in cold storage were left out. They are not damage. `needed` names one that the latest state needs. */
  readonly cold?: { readonly needed?: string | undefined } | undefined;
}

/** Reports the timelines that have lost all of their base snapshots. A head is written only after the first one. */
export async function lostTimelines(archive: Archive, summaries: readonly Summary[]): Promise<Verified[]> {
  const lost: Verified[] = [];
  for (const timeline of await archive.timelineIds()) {
    if (summaries.some((each) => each.timeline.id === timeline)) continue;
    if (!(await archive.has(headName(timeline))) || (await archive.bases(timeline)).length > 0) continue;
    const damage = [`${timeline}/bases/ is missing its base snapshots`];
    lost.push({ timeline, spans: [], damage, gaps: 0, bases: 0, entries: 0, hashes: 0 });
  }
  return lost;
}

export function verifyTimeline(parts: Omit<ReplayParts, 'warn'>, summary: Summary): Promise<Verified> {
  return new Verifier(parts, summary).run();
}

class Verifier {
  readonly #parts: Omit<ReplayParts, 'warn'>;
  readonly #archive: Archive;
  readonly #summary: Summary;
  readonly #spans: Span[] = [];
  /** The key of a hole is the index before it, because the listing and the replay may find different ends. */
  readonly #damage = new Map<string | number, string>();
  readonly #counts = { gaps: 0, bases: 0, entries: 0, hashes: 0 };
  #replica: Replica | undefined;
  #hasCold = false;
  /** The first cold object of the current base snapshot and its log. */
  #cold: ColdObjectError | undefined;
  /** The last state of the current replica that is known to be right. */
  #proven: Point | undefined;
  /** The hashes that remain to be compared before the next base snapshot. */
  #hashes: { readonly name: string; readonly index: number }[] = [];

  constructor(parts: Omit<ReplayParts, 'warn'>, summary: Summary) {
    this.#parts = parts;
    this.#archive = parts.archive;
    this.#summary = summary;
  }

  async run(): Promise<Verified> {
    const archive = this.#archive;
    const { id, timeline, bases, last, split } = this.#summary;
    await this.#checked(archive.readRecord(TIMELINES + timeline.id));
    await this.#checked(archive.readHead(timeline.id));
    const allHashes = await archive.listed(`${timeline.id}/hashes/`, parseHash);
    // A hash does not say which branch it is for.
    const hashes = allHashes.filter(({ index }) => index <= (split?.base.index ?? index));
    const segments = (await runsOf(archive, this.#summary, bases[0]!)).flatMap(({ chain }) => chain);
    const gaps = await archive.gaps(timeline.id);
    const lastIndex = split === undefined ? this.#summary.end.index : last.index;
    await this.#checkChecksums([...allHashes, ...gaps]);
    await this.#checkLog(new Set(segments.map(({ name }) => name)), gaps);
    try {
      for (const [i, base] of bases.entries()) {
        const end = bases[i + 1]?.index ?? lastIndex;
        const known = new Set(this.#damage.keys());
        this.#hashes = spread(hashes.filter(({ index }) => index >= base.index && index <= end));
        const own = segments.filter(({ index, firstIndex }) => index > base.index && firstIndex <= end);
        await this.#checkSpan(base, own, end, gaps);
        // Retention may have deleted this stretch in the meantime.
        if (this.#damage.size === known.size || (await archive.has(base.name))) continue;
        for (const key of this.#damage.keys()) if (!known.has(key)) this.#damage.delete(key);
      }
    } finally {
      await this.#replica?.remove();
    }
    const spans = this.#spans.map((span) => (span.last.index === last.index ? { ...span, last } : span));
    const needed = (spans.at(-1)?.last.index ?? 0) < last.index ? this.#cold?.message : undefined;
    const cold = this.#hasCold ? { cold: { needed } } : {};
    return { timeline: id, spans, damage: [...this.#damage.values()], ...this.#counts, ...cold };
  }

  /** Checks the segments that the replay does not read. Merged ones depend on them in case of damage. */
  async #checkLog(replayed: ReadonlySet<string>, gaps: readonly Gap[]): Promise<void> {
    const archive = this.#archive;
    const { timeline, bases } = this.#summary;
    const holes: Hole[] = [];
    for (let level = 0; level <= MERGE_LEVELS; level++) {
      let batch: SegmentName[] = [];
      let listedIndex = bases[0]!.index;
      for await (const segment of archive.segments(timeline.id, 0, level)) {
        if (level === 0) noteListed(holes, listedIndex, segment);
        listedIndex = Math.max(listedIndex, segment.index);
        if (!replayed.has(segment.name) || segment.isHollow) batch.push(segment);
        if (batch.length < BATCH_OBJECTS) continue;
        await this.#checkChecksums(batch);
        batch = [];
      }
      await this.#checkChecksums(batch);
    }
    const keptIndex = (await archive.bases(timeline.id))[0]?.index ?? 0;
    for (const [afterIndex, index] of holes) {
      if (afterIndex >= keptIndex && !isInGap(afterIndex, gaps)) this.#noteHole(afterIndex, index, gaps);
    }
  }

  /** Resolves with undefined if `work` finds damage, which is noted. */
  async #checked<T>(work: Promise<T>): Promise<T | undefined> {
    try {
      return await work;
    } catch (error) {
      if (!(error instanceof ArchiveDamageError)) throw error;
      this.#note(error);
      return undefined;
    }
  }

  #note(error: ArchiveDamageError): void {
    if (!(error instanceof ColdObjectError)) return void this.#noteDamage(error.message);
    this.#hasCold = true;
    this.#cold ??= error;
  }

  /** For the objects that the replay may not read. Retention can delete them at any moment. */
  async #checkChecksums(objects: readonly { readonly name: string }[]): Promise<void> {
    const archive = this.#archive;
    for (const [{ name }, read] of prefetched(objects, (each) => archive.read(each.name))) {
      const content = await unlessDamaged(orCold(read));
      if (content instanceof ColdObjectError) this.#note(content);
      else if (content === undefined && (await archive.has(name))) await this.#checked(read);
    }
  }

  /** Checks a base snapshot and the log after it, up to the entry `end`. */
  async #checkSpan(base: BaseName, segments: Chain, end: number, gaps: readonly Gap[]): Promise<void> {
    const { archive, onProgress } = this.#parts;
    const { timeline, first, last } = this.#summary;
    this.#cold = undefined;
    await this.#load(base);
    await this.#advance(undefined, [], end);
    const listedIndex = segments.at(-1)?.index ?? base.index;
    for await (const { segment, blocks, damage } of readChain(archive, segments)) {
      if (damage !== undefined) this.#note(damage);
      const replica = this.#replica;
      if (blocks !== undefined && replica !== undefined && segment.firstIndex <= replica.point.index + 1) {
        const conflict =
          segment.index > replica.point.index ? replica.conflictWith(segment, blocks) : undefined;
        if (conflict === undefined) await this.#advance(segment, blocks, end);
        else this.#noteDamage(conflict.message);
      }
      onProgress?.(
        `verifying timeline ${timeline.id}`,
        (segment.index - first.index) / (last.index - first.index),
      );
    }
    if (listedIndex < end) this.#noteHole(listedIndex, end, gaps);
    if (this.#replica !== undefined && this.#replica.point.index < end) await this.#endSpan();
  }

  /**
   * Without this base snapshot, a restore replays from the one before. That state waits on the disk, so only one is in
   * memory.
   */
  async #load(base: BaseName): Promise<void> {
    const { archive, workspace } = this.#parts;
    const { timeline } = this.#summary;
    let previous = await this.#shelve();
    try {
      workspace.collectGarbage?.();
      this.#replica = await this.#checked(Replica.load(archive, workspace, timeline, base, { partsMax: 1 }));
      if (this.#replica === undefined) {
        this.#replica = previous?.open();
        previous = undefined;
        return;
      }
      if (previous === undefined) this.#spans.push({ first: base, last: base });
      this.#proven = base;
      this.#counts.bases++;
    } finally {
      await previous?.remove();
    }
  }

  async #shelve(): Promise<ShelvedReplica | undefined> {
    const shelved = await this.#replica?.shelve(this.#summary.timeline);
    this.#replica = undefined;
    return shelved;
  }

  #noteDamage(message: string): void {
    this.#damage.set(message, message);
  }

  #noteHole(afterIndex: number, index: number, gaps: readonly Gap[]): void {
    if (isInGap(afterIndex, gaps)) this.#counts.gaps++;
    else if (!this.#damage.has(afterIndex)) {
      const { id } = this.#summary.timeline;
      this.#damage.set(afterIndex, `${id}/log/ is missing the entries ${afterIndex + 1} to ${index}`);
    }
  }

  /** Applies the blocks up to the entry `end`, and compares the hashes on the way. */
  async #advance(segment: SegmentName | undefined, blocks: readonly Block[], end: number): Promise<void> {
    for (let replica = this.#replica; replica !== undefined; replica = this.#replica) {
      const before = replica.point.index;
      const stopIndex = this.#hashes[0]?.index ?? end;
      const isBeyond = ({ index }: { index: number }): boolean => index > stopIndex;
      const isApplied =
        segment === undefined || (await this.#checked(replica.apply(segment, blocks, isBeyond)));
      if (isApplied === undefined) return this.#endSpan();
      this.#counts.entries += replica.point.index - before;
      this.#setSpanEnd(replica.point);
      if (replica.point.index !== this.#hashes[0]?.index) return;
      await this.#compare(replica, this.#hashes.shift()!.name);
    }
  }

  async #compare(replica: Replica, name: string): Promise<void> {
    const recorded = await this.#checked(this.#archive.readRecord<RecordedHash>(name));
    if (recorded === undefined) return;
    const difference = await replica.compare(recorded);
    if (difference === undefined) {
      this.#counts.hashes++;
      this.#proven = replica.point;
      return;
    }
    this.#noteDamage(`${name} does not match the state at ${pointText(replica.point)}: ${difference}`);
    this.#setSpanEnd(this.#proven!);
    await this.#endSpan();
  }

  #setSpanEnd(last: Point): void {
    this.#spans.push({ first: this.#spans.pop()!.first, last });
  }

  async #endSpan(): Promise<void> {
    await this.#replica?.remove();
    this.#replica = undefined;
  }
}

type Hole = readonly [afterIndex: number, index: number];

/** Segments are listed by their last entry, so one of another uploader can begin earlier and fill the holes so far. */
export function noteListed(holes: Hole[], listedIndex: number, { firstIndex }: SegmentName): void {
  let afterIndex = listedIndex;
  while (holes.length > 0 && holes.at(-1)![1] >= firstIndex) afterIndex = holes.pop()![0];
  if (firstIndex > afterIndex + 1) holes.push([afterIndex, firstIndex - 1]);
}

/** The uploader may have stopped between recording a gap and the segments that follow it. */
function isInGap(afterIndex: number, gaps: readonly Gap[]): boolean {
  return gaps.some((gap) => gap.afterIndex <= afterIndex && gap.index > afterIndex);
}

/** Picks evenly, including the first and the last. */
function spread<T>(items: readonly T[]): T[] {
  if (items.length <= HASHES_PER_BASE) return [...items];
  const step = (items.length - 1) / (HASHES_PER_BASE - 1);
  return Array.from({ length: HASHES_PER_BASE }, (_, i) => items[Math.round(i * step)]!);
}
