/** Copies runs of small segments into larger ones, so that a restore needs few requests. It deletes nothing. */
import { type Archive, unlessDamaged } from '../archive.ts';
import { contradicts, linkAt } from '../format/link.ts';
import {
  parseSegment,
  type SegmentName,
  segmentFolder,
  segmentName,
  segmentPrefix,
} from '../format/names.ts';
import type { ClockJump } from '../format/notes.ts';
import { type Block, encodeSegment, entriesAfter } from '../format/segment.ts';
import {
  MERGE_LEVELS,
  MERGED_SEGMENTS,
  MERGED_STORED_BYTES_MAX,
  SEGMENT_BYTES,
  TIME_PRECISION_MS,
  UNNOTED_PAUSE_MS_MIN,
} from '../limits.ts';
import { branchesFrom, type Chain } from '../read/chain.ts';
import type { Tail } from './tail.ts';

/** Segments of two members can overlap, so a run may need more than {@link MERGED_SEGMENTS} names. */
const LISTED_SEGMENTS = 2 * MERGED_SEGMENTS;

interface Level {
  /** The entries up to this one are merged at this level, or are left as they are. */
  index: number;
  /** How many more segments the level below needs before another listing is worthwhile. */
  missing: number;
}

type Listed = Pick<Tail, 'timeline' | 'listedIndex' | 'listedSegments'>;

export class Merger {
  readonly #archive: Archive;
  readonly #tail: Listed;
  /** Level 1 comes first. It is empty until the archive has been read. */
  #levels: Level[] = [];
  #countedSegments: number;

  constructor(archive: Archive, tail: Listed) {
    this.#archive = archive;
    this.#tail = tail;
    this.#countedSegments = tail.listedSegments;
  }

  get isDue(): boolean {
    const [first] = this.#levels;
    const added = this.#tail.listedSegments - this.#countedSegments;
    return first === undefined || first.missing <= added || this.#levels.some(({ missing }) => missing <= 0);
  }

  /** Writes at most one segment at each level. */
  async merge(): Promise<void> {
    if (this.#levels.length === 0) this.#levels = await this.#readLevels();
    this.#levels[0]!.missing -= this.#tail.listedSegments - this.#countedSegments;
    this.#countedSegments = this.#tail.listedSegments;
    for (const [i, level] of this.#levels.entries()) {
      const above = this.#levels[i + 1];
      if (level.missing <= 0 && (await this.#mergeInto(level, i + 1)) && above !== undefined) above.missing--;
    }
  }

  async #readLevels(): Promise<Level[]> {
    const { id } = this.#tail.timeline;
    const levels: Level[] = [];
    let index = (await this.#archive.bases(id))[0]?.index ?? 0;
    for (let level = MERGE_LEVELS; level > 0; level--) {
      for await (const segment of this.#archive.segments(id, index + 1, level)) index = segment.index;
      levels.unshift({ index, missing: 0 });
    }
    return levels;
  }

  async #mergeInto(state: Level, level: number): Promise<boolean> {
    const archive = this.#archive;
    const { id } = this.#tail.timeline;
    const sizes = await this.#list(level - 1, state.index);
    const listed = [...sizes.keys()];
    state.missing = MERGED_SEGMENTS - listed.length;
    if (state.missing > 0) return false;
    const start = { index: Math.max(state.index, listed[0]!.firstIndex - 1), link: '' };
    const branches = await branchesFrom(archive, start, listed);
    // Readers must see both branches, so this part stays as it is.
    if (branches.length > 1) {
      state.index = listed.at(-1)!.index;
      return false;
    }
    const run = steadyRun(branches[0]!, await archive.jumps(id, start.index));
    const storedBytes = run.reduce((sum, segment) => sum + sizes.get(segment)!, 0);
    const blocks = storedBytes <= MERGED_STORED_BYTES_MAX ? await joined(archive, run) : undefined;
    const { firstIndex, linkBefore, firstTime } = run[0]!;
    const coveredBytes = run.reduce((sum, segment) => sum + segment.coveredBytes, storedBytes);
    const merged = {
      ...run.at(-1)!,
      firstIndex,
      linkBefore,
      firstTime,
      level,
      coveredBytes,
      isHollow: blocks === undefined,
    };
    await archive.write(segmentName(id, merged, archive.linkCipher), encodeSegment(blocks ?? []));
    state.index = merged.index;
    state.missing = MERGED_SEGMENTS - listed.filter(({ index }) => index > merged.index).length;
    return true;
  }

  /** Resolves with the first segments after an entry that are known to be this cluster's, and their stored sizes. */
  async #list(level: number, afterIndex: number): Promise<Map<SegmentName, number>> {
    const { timeline, listedIndex } = this.#tail;
    const after = segmentPrefix(timeline.id, level, afterIndex + 1);
    const sizes = new Map<SegmentName, number>();
    for await (const { name, bytes } of this.#archive.store.sizes(segmentFolder(timeline.id, level), after)) {
      const segment = parseSegment(name, this.#archive.linkCipher);
      if (segment === undefined) continue;
      if (segment.index > listedIndex || sizes.size === LISTED_SEGMENTS) break;
      sizes.set(segment, bytes);
    }
    return sizes;
  }
}

/** Readers find jumps of the clock between names, so a merged segment must not contain one. */
function steadyRun(chain: Chain, jumps: readonly ClockJump[]): Chain {
  const end = chain.findIndex((segment, i) => {
    const before = chain[i - 1];
    if (before === undefined) return false;
    const pauseMs = segment.firstTime - before.time;
    const isInferred =
      pauseMs < -TIME_PRECISION_MS || (segment.link === '' && pauseMs > UNNOTED_PAUSE_MS_MIN);
    const isNoted = jumps.some(({ index }) => index === before.index);
    return isInferred || isNoted || segment.writer !== before.writer || i === MERGED_SEGMENTS;
  });
  return end < 0 ? chain : chain.slice(0, end);
}

/** Resolves with undefined if readers are better served by the segments themselves. */
async function joined(archive: Archive, run: Chain): Promise<Block[] | undefined> {
  const all: Block[] = [];
  let link = '';
  let bytes = 0;
  for (const segment of run) {
    const blocks = segment.isHollow ? undefined : await unlessDamaged(archive.readSegment(segment));
    if (blocks === undefined) return undefined;
    const last = all.at(-1);
    bytes += blocks.reduce((sum, { body }) => sum + body.length, 0);
    if (bytes > SEGMENT_BYTES || contradicts(link, linkAt(blocks, last?.index ?? 0, segment.linkBefore)))
      return undefined;
    for (const block of last === undefined ? blocks : entriesAfter(blocks, last.index, last.revision))
      all.push(block);
    link = segment.link || linkAt(blocks, segment.index, link);
  }
  return all;
}
