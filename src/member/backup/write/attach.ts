/**
 * Finds a member's timeline in the archive. The cluster ID is not enough: a cluster that is created again with the same
 * flags, or from a copy of a member's disk, has the same ID. A member therefore continues a timeline only if it has
 * applied the timeline's last request itself.
 */
import { BackupError, ColdObjectError } from '../errors.ts';
import { TIMELINES } from '../format/names.ts';
import { successionName } from '../format/notes.ts';
import type { Parent, Timeline } from '../format/records.ts';
import { CANDIDATE_TIMELINES_MAX, REVISION_STEP } from '../limits.ts';
import { currentOf } from '../read/forks.ts';
import { restoredRevision, summarize } from '../read/summary.ts';
import { judge, rivalIn, type Verdict } from './judge.ts';
import type { Pin } from './local-state.ts';
import type { Beginning, TimelineParts } from './new-timeline.ts';
import { Tail } from './tail.ts';

/** What the process has learned before. */
export interface Clues {
  /** The last timeline that it has found to be its own, if the entries of its own start have reached that. */
  readonly previous: string | undefined;
  /** The timeline to which the leader uploads. */
  readonly leaders: string | undefined;
  readonly pins: readonly Pin[];
  /** Resolves with the timelines that the other members have found to be their own. */
  readonly askPeers: () => Promise<readonly string[]>;
}

export type Attachment =
  /** With `hasUnproven`, another timeline may still turn out to be this cluster's. */
  | {
      readonly kind: 'found';
      readonly tail: Tail;
      readonly ids: readonly string[];
      readonly hasUnproven: boolean;
    }
  /** A timeline must be created. With `isUncertain`, another member may still recognize an existing one. */
  | { readonly kind: 'new'; readonly beginning: Beginning; readonly isUncertain: boolean }
  /** A timeline has as many entries as the member, so only the next request can tell whose it is. */
  | { readonly kind: 'undecided' };

type Judged = Record<Verdict, Tail[]>;

const precedes = ({ id }: Timeline, { parent, follows = {} }: Timeline): boolean =>
  parent?.timeline === id || id in follows;

/** Neither cluster returns to a timeline from which one has displaced the other. */
const isClosed = ({ id }: Timeline, all: readonly Timeline[]): boolean =>
  all.some(({ parent, isDisplaced }) => isDisplaced === true && parent?.timeline === id);

/** Rejects with a BackupError if the archive is another cluster's. */
export async function attach(parts: TimelineParts, clues: Clues): Promise<Attachment> {
  const { archive, local } = parts;
  const timelines = await archive.timelines();
  const own = timelines.find(({ id }) => id === local.lineage.timeline);
  const judged: Judged = { same: [], different: [], unknown: [] };
  for (const timeline of candidatesOf(parts, timelines, own, clues)) {
    const tail = await Tail.read(archive, timeline);
    const verdict = await judge(parts, tail, timeline === own ? clues.pins : []);
    judged[isClosed(timeline, timelines) ? 'different' : verdict].push(tail);
  }
  // A member that has caught up by a snapshot has no proof of its own, but its peers belong to the same cluster incarnation.
  const vouched = judged.unknown.length === 0 ? [] : await clues.askPeers();
  const ours = [...judged.same, ...judged.unknown.filter(({ timeline }) => vouched.includes(timeline.id))];
  // Two members can create a timeline at the same moment. Both then choose the one that is further, or older.
  const latest = ours.filter(({ timeline }) => !ours.some((other) => precedes(timeline, other.timeline)));
  // Release 0.3 keeps no proof.
  const isTrusted = ({ timeline, last }: Tail): boolean =>
    timeline === own && (!last?.link || local.lineage.url === undefined);
  const found = latest.toSorted((a, b) => b.index - a.index)[0] ?? judged.unknown.find(isTrusted);
  const isLevel = ({ index }: Tail): boolean => index === parts.source.recorder.index;
  if (found === undefined && judged.unknown.some(isLevel)) return { kind: 'undecided' };
  if (found === undefined) return planTimeline(parts, timelines, judged, clues);
  for (const other of judged.same) if (other !== found) await noteSuccession(parts, found.timeline, other);
  const { url } = archive.store;
  const { id: timeline, lost } = found.timeline;
  if (found.timeline !== own || local.lineage.url !== url || local.lineage.lost !== lost) {
    await local.saveLineage({ ...local.lineage, timeline, url, lost });
  }
  const hasUnproven = judged.unknown.some((each) => each !== found);
  return { kind: 'found', tail: found, ids: timelines.map(({ id }) => id), hasUnproven };
}

function candidatesOf(
  { source }: TimelineParts,
  all: readonly Timeline[],
  own: Timeline | undefined,
  clues: Clues,
): Timeline[] {
  const clusterId = source.member.options.clusterId.toString(16);
  const kin = all.filter(
    (each) => each.clusterId === clusterId && (own === undefined || !precedes(each, own)),
  );
  const newest = kin.slice(-CANDIDATE_TIMELINES_MAX);
  // The order of IDs is that of a clock, which may have been wrong.
  const isLikely = (each: Timeline): boolean =>
    each.id === clues.leaders || (own !== undefined && precedes(own, each));
  return all.filter(
    (each) => each === own || newest.includes(each) || (kin.includes(each) && isLikely(each)),
  );
}

/** Without the note, two timelines of one cluster incarnation would look like a fork. */
async function noteSuccession(
  { archive }: TimelineParts,
  own: Timeline,
  { timeline, end }: Tail,
): Promise<void> {
  const known = own.follows?.[timeline.id];
  if (known?.index === end.index && known.time === end.time) return;
  await archive.writeRecord(successionName(own.id, { timeline: timeline.id, end }), {});
}

async function planTimeline(
  parts: TimelineParts,
  timelines: readonly Timeline[],
  judged: Judged,
  clues: Clues,
): Promise<Attachment> {
  const { archive, source, local } = parts;
  const { timeline: ownId, url = archive.store.url, foreign = [] } = local.lineage;
  const uncertain = judged.unknown.findLast(({ timeline }) => !foreign.includes(timeline.id))?.timeline;
  const isUncertain = uncertain !== undefined;
  const [pin] = clues.pins;
  const shared = pin?.revision === undefined ? undefined : { index: pin.index, revision: pin.revision };
  const left = judged.different.find(({ timeline }) => timeline.id === ownId);
  if (left !== undefined) {
    const parent = { timeline: left.timeline.id };
    const rival = clues.previous === ownId ? await rivalIn(parts, left, clues.pins) : undefined;
    const isContested = clues.previous === ownId || isClosed(left.timeline, timelines);
    const isDisplaced =
      rival !== undefined &&
      rival.term > source.member.machine.appliedTerm &&
      !isClosed(left.timeline, timelines);
    const cause = isDisplaced ? 'displaced' : isContested ? 'contested' : 'diverged';
    return {
      kind: 'new',
      beginning: {
        cause,
        parent,
        rival,
        shared: isDisplaced ? (shared ?? { index: 0, revision: 0 }) : undefined,
      },
      isUncertain,
    };
  }
  const isThere = timelines.some(({ id }) => id === ownId);
  // A timeline in an empty mount point is hidden when the volume is back.
  const isBack = timelines.some(({ id }) => id === local.lineage.lost);
  const lost = isThere || isBack || url !== archive.store.url ? undefined : ownId;
  const earlier = uncertain?.id ?? (isThere ? ownId : isBack ? local.lineage.lost : undefined);
  if (earlier !== undefined) {
    return {
      kind: 'new',
      beginning: {
        cause: 'unproven',
        parent: { timeline: earlier },
        lost,
        shared: earlier === ownId ? shared : undefined,
      },
      isUncertain,
    };
  }
  const restored = await restoredFrom(parts, timelines);
  const hasOffspring = timelines.some(
    ({ parent, follows = {} }) => lost !== undefined && (parent?.timeline === lost || lost in follows),
  );
  const summaries = restored === undefined && !hasOffspring ? await summarize(archive, timelines) : [];
  if (summaries.length === 0) {
    const cause = restored !== undefined && lost === undefined ? 'restored' : 'first';
    return {
      kind: 'new',
      beginning: { cause, parent: lost === undefined ? restored : { timeline: lost }, lost },
      isUncertain,
    };
  }
  const ids = [...judged.different, ...judged.unknown].map(({ timeline }) => timeline.id);
  if (ids.some((id) => !foreign.includes(id))) await local.saveLineage({ ...local.lineage, foreign: ids });
  const { id, clusterId, isCold } = currentOf(summaries)[0]!.timeline;
  if (isCold === true)
    throw new BackupError(new ColdObjectError(TIMELINES + id).message, { cause: 'cold', detail: '' });
  throw foreignArchive(parts, clusterId);
}

function foreignArchive({ archive, source }: TimelineParts, owner: string): BackupError {
  const isNamesake = owner === source.member.options.clusterId.toString(16);
  return new BackupError(
    `${archive.store.url} is the archive of ${isNamesake ? 'another cluster with the same ID' : 'another cluster'} (${owner}), so nothing is written to it: ` +
      'set --backup-url to an empty directory or prefix. If this cluster was restored from a snapshot of that one, you can instead restore it with the number from "quoinutl backup bump", and give --backup-url to a member that has restored the file itself',
    { cause: 'foreign', detail: '' },
  );
}

/**
 * A snapshot file does not name its timeline, so the only evidence is a revision that was chosen for this archive. The
 * data cannot show that, because the default bump raises any file. So only a member that has restored the file itself
 * begins the timeline, and the others then recognize it.
 */
async function restoredFrom(
  { archive, source, local }: TimelineParts,
  timelines: readonly Timeline[],
): Promise<Parent | undefined> {
  const { parent, timeline, chosenRevision: chosen } = local.lineage;
  const { revision, compactedRevision } = source.member.machine.store;
  // The notes outlive data that is set aside, and an empty cluster can have the same ID. So they must fit the data in use.
  if (parent !== undefined) {
    const isKnown = timelines.some(({ id }) => id === parent.timeline);
    return isKnown && revision >= (parent.revision ?? 0) ? parent : undefined;
  }
  if (timeline !== undefined || chosen === undefined || compactedRevision < chosen) return undefined;
  const summaries = await summarize(archive, timelines);
  const start = restoredRevision(summaries);
  if (summaries.length === 0 || chosen < start || chosen >= start + REVISION_STEP) return undefined;
  return { timeline: currentOf(summaries)[0]!.timeline.id };
}
