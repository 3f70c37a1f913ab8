/** Finds the segments that continue a position, and reads them. Merged segments are preferred. */
import type { Archive } from '../archive.ts';
import { ArchiveDamageError, ColdObjectError } from '../errors.ts';
import { contradicts, linkAt } from '../format/link.ts';
import type { Position, SegmentName } from '../format/names.ts';
import type { Block } from '../format/segment.ts';
import { MERGE_LEVELS } from '../limits.ts';
import { prefetched } from './prefetch.ts';

/** Segments of which each continues the one before. They may overlap. */
export type Chain = readonly SegmentName[];

/** A segment and its content, or why it has none. */
export type ReadSegment =
  | { readonly segment: SegmentName; readonly blocks: Block[]; readonly damage?: undefined }
  | { readonly segment: SegmentName; readonly blocks?: undefined; readonly damage: ArchiveDamageError };

interface Node extends Position {
  readonly segment: SegmentName | undefined;
  readonly previous: Node | undefined;
  isContinued: boolean;
}

/** Lists segments for the entries after `afterIndex` up to `index`. A level is listed only where the one above has none. */
export async function listLog(
  archive: Archive,
  timeline: string,
  afterIndex: number,
  index = Number.POSITIVE_INFINITY,
  level = MERGE_LEVELS,
): Promise<SegmentName[]> {
  const runs: SegmentName[][] = [[]];
  let covered = afterIndex;
  const fillUpTo = async (end: number): Promise<void> => {
    if (level > 0 && covered < end) runs.push(await listLog(archive, timeline, covered, end, level - 1), []);
  };
  for await (const segment of archive.segments(timeline, afterIndex + 1, level)) {
    if (segment.firstIndex > index) break;
    await fillUpTo(segment.firstIndex - 1);
    runs.at(-1)!.push(segment);
    covered = segment.index;
  }
  await fillUpTo(index);
  return runs.flat().sort((a, b) => a.index - b.index);
}

/** Returns the chains from `from` that nothing continues, the longest first. `segments` are sorted by their last entries. */
export function chainsFrom(from: Position, segments: readonly SegmentName[]): Chain[] {
  const { index, link } = from;
  const nodes: Node[] = [{ index, link, segment: undefined, previous: undefined, isContinued: false }];
  for (const segment of segments) {
    const previous = segment.index > index ? nodeBefore(nodes, segment) : undefined;
    if (previous === undefined) continue;
    previous.isContinued = true;
    nodes.push({ index: segment.index, link: segment.link, segment, previous, isContinued: false });
  }
  return nodes
    .filter(({ isContinued }) => !isContinued)
    .reverse()
    .map((end) => {
      const chain: SegmentName[] = [];
      for (let node = end; node.previous !== undefined; node = node.previous) chain.push(node.segment!);
      return chain.reverse();
    });
}

/** Names cannot show that an overlap agrees. The replay compares it. */
function nodeBefore(nodes: readonly Node[], segment: SegmentName): Node | undefined {
  let overlapped: Node | undefined;
  for (let i = nodes.length - 1; i >= 0 && nodes[i]!.index >= segment.firstIndex - 1; i--) {
    const node = nodes[i]!;
    if (node.index === segment.index) {
      if (!contradicts(node.link, segment.link)) return undefined;
    } else if (node.index >= segment.firstIndex) overlapped ??= node;
    else if (node.link !== '' && node.link === segment.linkBefore) return node;
    else if (!contradicts(node.link, segment.linkBefore)) overlapped ??= node;
  }
  return overlapped;
}

/**
 * Like {@link chainsFrom}, but with one chain for each cluster incarnation. Two members of one cluster can leave two
 * chains that agree. More than one result means that two clusters have written to the timeline.
 */
export async function branchesFrom(
  archive: Archive,
  from: Position,
  segments: readonly SegmentName[],
): Promise<Chain[]> {
  const branches: Chain[] = [];
  for (const chain of chainsFrom(from, segments)) {
    let isKnown = false;
    for (const branch of branches) isKnown ||= await passes(archive, branch, chain.at(-1)!);
    if (!isKnown) branches.push(chain);
  }
  return branches;
}

/** Resolves with false if the chain ends before the position, or has a different log there. */
export async function passes(archive: Archive, chain: Chain, { index, link }: Position): Promise<boolean> {
  const covering = chain.find((each) => each.index >= index);
  if (covering === undefined) return false;
  if (covering.index === index) return !contradicts(covering.link, link);
  if (link === '' || covering.link === '') return true;
  let isCold = false;
  for await (const { segment, blocks, damage } of readChain(archive, [covering])) {
    isCold ||= damage instanceof ColdObjectError;
    if (blocks !== undefined && segment.index >= index) {
      return !contradicts(linkAt(blocks, index, segment.linkBefore), link);
    }
  }
  // Cold storage is no sign of a second cluster incarnation. A replay that needs the segment fails on it.
  return isCold || covering.link === link;
}

/** Yields the content of a chain. In the place of a hollow, damaged or cold segment it reads others with the same entries. */
export async function* readChain(
  archive: Archive,
  chain: Chain,
  damaged = new Set<string>(),
): AsyncGenerator<ReadSegment> {
  const read = async (segment: SegmentName): Promise<Block[] | undefined> =>
    segment.isHollow ? undefined : archive.readSegment(segment);
  for (const [segment, reading] of prefetched(chain, read)) {
    const content = await reading.catch((error: unknown) =>
      error instanceof ArchiveDamageError ? error : Promise.reject(error),
    );
    if (Array.isArray(content)) {
      yield { segment, blocks: content };
      continue;
    }
    if (content !== undefined) yield { segment, damage: content };
    damaged.add(segment.name);
    const substitutes = await substitutesOf(archive, segment, damaged);
    yield* readChain(archive, substitutes, damaged);
    const index = substitutes.at(-1)?.index ?? segment.firstIndex - 1;
    if (content !== undefined || index >= segment.index) continue;
    const folder = `${segment.name.split('/')[0]}/log/`;
    yield { segment, damage: new ArchiveDamageError(folder, `is missing the entry ${index + 1}`) };
  }
}

async function substitutesOf(
  archive: Archive,
  segment: SegmentName,
  damaged: ReadonlySet<string>,
): Promise<Chain> {
  const { name, firstIndex, index, linkBefore, level } = segment;
  const listed = await listLog(archive, name.split('/')[0]!, firstIndex - 1, index, Math.max(level - 1, 0));
  const usable = listed.filter((each) => !damaged.has(each.name));
  const chains = chainsFrom({ index: firstIndex - 1, link: linkBefore }, usable);
  for (const chain of chains) if (await passes(archive, chain, segment)) return chain;
  // The start of a merged segment is still of use. After retention, it is the end.
  if (level === 0) return [];
  const rest = usable[0] && chainsFrom({ index: usable[0].firstIndex - 1, link: '' }, usable);
  return rest?.length === 1 ? rest[0]! : [];
}
