/**
 * Salvages the `key` table. Its records never change, and the manifest's tally says whether all were found. A record that is
 * missing may have changed or deleted any older key, unless we can tell which key it belonged to.
 */

import { ByteWriter, compareBytes } from '../../../base/stdx/index.ts';
import type { Tally } from '../../../store/mvcc/index.ts';
import { TRAILER_BYTES } from '../../../store/storage/backend/integrity/record-checksums.ts';
import { checkedRecord, intactRecord } from './checksums.ts';
import { type DamagedFile, HOLE, type PageRecord, type Roots } from './pages.ts';
import { comparePlaces, END, type Place, type Revision, revisionsIn, tallyOf } from './revisions.ts';
import { isSameTally } from './small-tables.ts';

export interface KeyTableFacts {
  /** Undefined if the manifest is lost. */
  readonly expected: Tally | undefined;
  /** The revision up to which records may have been compacted. */
  readonly compacted: number;
  readonly unfinishedFrom: Uint8Array | undefined;
}

export interface SalvagedKeys {
  /** In order. A tombstone stands in for each record that is lost and whose key is known. */
  readonly revisions: readonly Revision[];
  /** The last record of each key. */
  readonly newest: ReadonlyMap<string, Revision>;
  readonly isExact: boolean;
  /** How many records are lost, if that is known. */
  readonly lostCount: number | undefined;
  /** The keys whose last record is lost. */
  readonly lost: readonly string[];
  /** The keys that a lost record may have changed. */
  readonly uncertain: readonly string[];
  /** True if some lost records belong to keys that we cannot name. */
  readonly hasUnnamedLoss: boolean;
}

interface Walk {
  readonly intact: Revision[];
  /** What can be read in damaged records. */
  readonly damaged: Revision[];
  /** The intact records on both sides of each damaged place. */
  readonly holes: { readonly after: Place; before: Place }[];
}

const START: Place = { main: 0, sub: 0 };
const KEY_FIELD_TAG = 0x0a;

export function salvageKeys(file: DamagedFile, roots: Roots, facts: KeyTableFacts): SalvagedKeys {
  const { expected, compacted } = facts;
  const walk = walkKeys(file, roots, facts);
  const isWhole = (...lists: Revision[][]): boolean => isSameTally(tallyOf(...lists), expected);
  if (isWhole(walk.intact) || (expected === undefined && walk.holes.length === 0)) return exact(walk.intact);
  const strays = strayRecords(file, walk.intact, facts);
  const all = ordered(strays.flat());
  const inHoles = all.filter((each) => isInHole(each, walk));
  // Free pages may still have records that a compaction has removed. Newer ones are never removed.
  const uncompacted = inHoles.filter(({ main }) => main > compacted);
  const missingCount = (expected?.count ?? 0) - walk.intact.length;
  const rest = [uncompacted, inHoles, all, ...strays].find(
    (each) => each.length === missingCount && isWhole(walk.intact, each),
  );
  if (rest !== undefined) return exact(ordered(walk.intact, rest));
  const intact = ordered(walk.intact, uncompacted);
  const puts = walk.damaged.filter((each) => !each.isDelete && each.name !== '' && isInHole(each, walk));
  const known = ordered(intact, puts);
  const lostCount = expected && Math.max(expected.count - intact.length, 0);
  const overwritten = overwrittenCount(known, compacted);
  const isExplained = isWhole(known) || (overwritten > 0 && known.length + overwritten === expected?.count);
  if (isExplained) return withLosses(known, new Set(puts), START, lostCount);
  return withLosses(ordered(intact, inHoles, puts), new Set(puts), lastLoss(walk, compacted), lostCount);
}

function walkKeys(file: DamagedFile, roots: Roots, { unfinishedFrom }: KeyTableFacts): Walk {
  const { intact, damaged, holes }: Walk = { intact: [], damaged: [], holes: [] };
  let last = START;
  const addHole = (): void => {
    if (holes.at(-1)?.before !== END) holes.push({ after: last, before: END });
  };
  for (const found of file.walk(roots.get('key'))) {
    const record = found === HOLE ? undefined : checkedRecord('key', found);
    if (record === undefined) {
      addHole();
      if (found !== HOLE) damaged.push(...revisionsIn(unverified(found)));
    } else if (isFinished(record, unfinishedFrom)) {
      for (const revision of revisionsIn(record)) {
        // A page of an earlier commit has taken another's place, and we cannot tell which.
        if (comparePlaces(revision, last) <= 0) holes.push({ after: START, before: { ...END } });
        if (holes.at(-1)?.before === END) holes.at(-1)!.before = revision;
        intact.push(revision);
        last = revision;
      }
    }
  }
  return { intact: ordered(intact), damaged, holes };
}

function unverified(record: PageRecord) {
  return { ...record, value: record.value.subarray(0, -TRAILER_BYTES), isCorrected: false };
}

function isFinished({ key }: PageRecord, unfinishedFrom: Uint8Array | undefined): boolean {
  return unfinishedFrom === undefined || compareBytes(key, unfinishedFrom) < 0;
}

function isInHole(place: Place, { holes }: Walk): boolean {
  return holes.some(
    ({ after, before }) => comparePlaces(after, place) < 0 && comparePlaces(place, before) < 0,
  );
}

/** The intact records that the tree does not lead to, page by page. */
function strayRecords(file: DamagedFile, known: readonly Revision[], facts: KeyTableFacts): Revision[][] {
  const pages: Revision[][] = [];
  for (const leaf of file.leaves()) {
    const strays = leaf
      .filter((record) => isFinished(record, facts.unfinishedFrom))
      .flatMap((record) => intactRecord('key', record) ?? [])
      .flatMap(revisionsIn)
      .filter((each) => comparePlaces(known[firstFrom(known, each)] ?? END, each) !== 0);
    if (strays.length > 0) pages.push(strays);
  }
  return pages;
}

/** The index of the first record at or after `place`. */
function firstFrom(revisions: readonly Revision[], place: Place): number {
  let [low, high] = [0, revisions.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (comparePlaces(revisions[middle]!, place) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Of two records with the same revision, the one in the earlier list is taken. */
function ordered(...lists: Revision[][]): Revision[] {
  const all = lists.flat().sort(comparePlaces);
  return all.filter((each, at) => at === 0 || comparePlaces(all[at - 1]!, each) !== 0);
}

/** The number of missing puts that show as gaps in the versions of a key. A later put has overwritten each. */
function overwrittenCount(revisions: readonly Revision[], compacted: number): number {
  const newest = new Map<string, Revision>();
  let count = 0;
  for (const revision of revisions) {
    const { name, isDelete, createRevision, version } = revision;
    const previous = newest.get(name);
    newest.set(name, revision);
    if (isDelete || name === '') continue;
    if (previous?.createRevision === createRevision) count += version - previous.version - 1;
    else if (createRevision > compacted) count += version - 1;
  }
  return count;
}

/** No record is missing after the place that is returned. */
function lastLoss({ intact, holes }: Walk, compacted: number): Place {
  // Revisions that are not compacted are consecutive.
  const afterGap = intact.findLast(({ main, sub }, at) => {
    const previous = intact[at - 1] ?? { main: 1, sub: 0 };
    const isNext =
      main === previous.main
        ? sub === previous.sub + 1
        : sub === 0 && main - 1 <= Math.max(previous.main, compacted);
    return main > compacted && !isNext;
  });
  const places = [...holes.map(({ before }) => before), afterGap ?? START];
  return holes.length === 0 ? END : places.reduce((a, b) => (comparePlaces(a, b) > 0 ? a : b));
}

function exact(revisions: readonly Revision[]): SalvagedKeys {
  return { ...withLosses(revisions, new Set(), START, 0), isExact: true };
}

/**
 * `damaged` are the puts among `known` whose values are lost. Keys that last changed before `lastUnnamed` may be out of
 * date.
 */
function withLosses(
  known: readonly Revision[],
  damaged: ReadonlySet<Revision>,
  lastUnnamed: Place,
  lostCount: number | undefined,
): SalvagedKeys {
  const newest = new Map<string, Revision>();
  const tombstones = new Set<Revision>();
  // The name in a damaged record may be wrong, so it may belong to another key that was created in the same revision.
  const doubted = new Map<number, Place>();
  const revisions = known.map((revision) => {
    const isDamaged = damaged.has(revision);
    if (isDamaged && revision.version > 1) doubted.set(revision.createRevision, revision);
    const kept = isDamaged ? tombstoneFor(revision) : revision;
    if (isDamaged) tombstones.add(kept);
    if (kept.name !== '') newest.set(kept.name, kept);
    return kept;
  });
  const isInDoubt = (last: Revision): boolean =>
    comparePlaces(last, lastUnnamed) < 0 ||
    comparePlaces(last, doubted.get(last.createRevision) ?? START) < 0;
  const namesOf = (test: (last: Revision) => boolean): string[] =>
    [...newest.values()].filter(test).map(({ name }) => name);
  return {
    revisions,
    newest,
    isExact: false,
    lostCount,
    lost: namesOf((last) => tombstones.has(last)),
    uncertain: namesOf((last) => !last.isDelete && isInDoubt(last)),
    hasUnnamedLoss: lastUnnamed !== START,
  };
}

function tombstoneFor(revision: Revision): Revision {
  const out = new ByteWriter(revision.name.length + 8);
  out.byte(KEY_FIELD_TAG);
  out.varint(revision.name.length);
  out.raw(Buffer.from(revision.name, 'latin1'));
  const source = out.finish();
  return { ...revision, isDelete: true, lease: 0n, source, length: source.length };
}
