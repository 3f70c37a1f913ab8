/**
 * Finds a member's timeline in the archive. The cluster ID is not enough: a cluster that is created again with the same
 * flags has the same ID. A member therefore continues a timeline only if it has applied the timeline's last request
 * itself, or has done so in an earlier run.
 */
import { type Random, timeText } from '../../platform/index.js';
import { toHex } from '../../stdx/index.js';
import { type Archive, unlessDamaged } from '../archive.js';
import { BackupError } from '../errors.js';
import { fingerprintAt, lastFingerprint } from '../format/fingerprint.js';
import { TIMELINES } from '../format/names.js';
import { FORMAT_VERSION, type Parent, type Timeline } from '../format/records.js';
import { CANDIDATE_TIMELINES_MAX, REVISION_STEP } from '../limits.js';
import { restoredRevision, summarize } from '../read/timelines.js';
import type { LocalState } from './local-state.js';
import type { Source } from './source.js';
import { Tail } from './tail.js';

export interface AttachParts {
  readonly archive: Archive;
  readonly source: Source;
  readonly local: LocalState;
  readonly random: Random;
}

export type Attachment =
  | { readonly kind: 'found'; readonly tail: Tail }
  /** A timeline must be created. With `isUncertain`, another member may still recognize an existing one. */
  | { readonly kind: 'new'; readonly parent: Parent | undefined; readonly isUncertain: boolean };

type Verdict = 'same' | 'different' | 'unknown';

/** Rejects with a BackupError if the archive is another cluster's. */
export async function attach(parts: AttachParts): Promise<Attachment> {
  const { archive, source, local } = parts;
  const timelines = await archive.timelines();
  const clusterId = source.member.options.clusterId.toString(16);
  const candidates = timelines.filter((each) => each.clusterId === clusterId).slice(-CANDIDATE_TIMELINES_MAX);
  const own = timelines.find(({ id }) => id === local.lineage.timeline);
  if (own !== undefined && !candidates.includes(own)) candidates.unshift(own);
  const judged: Record<Verdict, Tail[]> = { same: [], different: [], unknown: [] };
  for (const timeline of candidates) {
    const tail = await Tail.read(archive, timeline);
    judged[await judge(parts, tail)].push(tail);
  }
  // Two members can create a timeline at the same moment. Both then choose the one that is further, or older.
  const found =
    judged.same.toSorted((a, b) => b.index - a.index)[0] ??
    judged.unknown.find((tail) => tail.timeline === own);
  if (found !== undefined) {
    if (found.timeline !== own) await local.saveLineage({ ...local.lineage, timeline: found.timeline.id });
    return { kind: 'found', tail: found };
  }
  const foreign = local.lineage.foreign ?? [];
  const uncertain = judged.unknown.findLast(({ timeline }) => !foreign.includes(timeline.id))?.timeline;
  const earlier = uncertain ?? own;
  const parent = earlier === undefined ? await restoredFrom(parts, timelines) : { timeline: earlier.id };
  const summaries = parent === undefined ? await summarize(archive, timelines) : [];
  if (summaries.length === 0) return { kind: 'new', parent, isUncertain: uncertain !== undefined };
  const ids = [...judged.different, ...judged.unknown].map(({ timeline }) => timeline.id);
  if (ids.some((id) => !foreign.includes(id))) await local.saveLineage({ ...local.lineage, foreign: ids });
  const owner = summaries.at(-1)!.timeline.clusterId;
  const which = owner === clusterId ? 'another cluster with the same ID' : 'another cluster';
  throw new BackupError(
    `${archive.store.url} is the archive of ${which} (${owner}), so nothing is written to it: ` +
      'set --backup-url to an empty folder or prefix',
  );
}

async function judge({ archive, source }: AttachParts, tail: Tail): Promise<Verdict> {
  let theirs = tail.timeline.anchor;
  for (const segment of tail.recent.toReversed()) {
    const last = lastFingerprint((await unlessDamaged(archive.readSegment(segment))) ?? []);
    if (last === undefined) continue;
    theirs = last;
    break;
  }
  // If the timeline is this cluster's, the member has all of its entries once it has caught up.
  const lastIndex = Math.max(tail.index, theirs?.index ?? 0);
  if (source.member.machine.appliedIndex < lastIndex && !(await source.confirm())) {
    throw new BackupError('the member cannot compare its log with the archive while it has no leader');
  }
  source.collect();
  if (source.recorder.index < lastIndex) return 'different';
  const ours = theirs && fingerprintAt(source.recorder.blocks, theirs.index);
  if (ours === undefined) return 'unknown';
  return ours.term === theirs!.term && ours.crc === theirs!.crc ? 'same' : 'different';
}

/** A restore into a snapshot file leaves no note in the data directory, so its revision is the only evidence. */
async function restoredFrom(
  { archive, source, local }: AttachParts,
  timelines: readonly Timeline[],
): Promise<Parent | undefined> {
  const { parent, timeline } = local.lineage;
  if (parent !== undefined && timelines.some(({ id }) => id === parent.timeline)) return parent;
  const { revision, compactedRevision } = source.member.machine.store;
  if (parent !== undefined || timeline !== undefined || compactedRevision < REVISION_STEP) return undefined;
  const summaries = await summarize(archive, timelines);
  const start = restoredRevision(summaries);
  const isRestored = summaries.length > 0 && compactedRevision >= start && revision < start + REVISION_STEP;
  return isRestored ? { timeline: summaries.at(-1)!.timeline.id } : undefined;
}

export async function createTimeline(parts: AttachParts, parent: Parent | undefined): Promise<void> {
  const { archive, source, local, random } = parts;
  const createdAt = Math.floor(source.clock.wallTime());
  const id = `${timeText(createdAt).replace(/[-:]|\.\d+/g, '')}-${toHex(random.bytes(4))}`;
  source.collect();
  const timeline: Timeline = {
    format: FORMAT_VERSION,
    id,
    clusterId: source.member.options.clusterId.toString(16),
    createdAt,
    parent,
    anchor: lastFingerprint(source.recorder.blocks),
  };
  await archive.writeRecord(TIMELINES + id, timeline);
  await local.saveLineage({ ...local.lineage, timeline: id });
}
