/** Begins a timeline. Its record says whose place it takes, and how far those timelines had been written. */
import { type LogSink, type Random, timeText } from '../../../base/platform/index.ts';
import { lastFingerprint } from '../format/fingerprint.ts';
import { TIMELINES } from '../format/names.ts';
import { type End, FORMAT_VERSION, type Parent, type Timeline } from '../format/records.ts';
import { currentOf, replaces } from '../read/forks.ts';
import { summarize } from '../read/summary.ts';
import type { JudgeParts, Rival } from './judge.ts';
import type { LocalState } from './local-state.ts';

export interface TimelineParts extends JudgeParts {
  readonly local: LocalState;
  readonly random: Random;
  readonly log: LogSink;
}

export interface Beginning {
  readonly cause: keyof typeof WARNINGS | 'first' | 'restored';
  readonly parent: Parent | undefined;
  readonly rival?: Rival | undefined;
  readonly shared?: Timeline['shared'];
  /** The member's previous timeline, if that has vanished. */
  readonly lost?: string | undefined;
}

/** Logged with each warning, whose wording is fixed because operators' alerts may match it. */
const DETAILS = {
  displaced:
    "a server that was started from a clone of a member's data directory has uploaded to the same --backup-url; stop it, or give it another --backup-url",
  contested: 'two separate clusters use the same --backup-url; give each cluster its own',
  diverged:
    "the backup has log entries that this cluster lacks. This happens after --force-new-cluster, after a disk was rolled back, or when a clone of a member's data directory was started. The earlier timeline is not overwritten",
  unproven:
    'the member cannot verify that its own log continues the log in the backup. The earlier timeline is not overwritten',
};

const WARNINGS = {
  displaced:
    "a copy of a member has written to this cluster's timeline of the backup; starting a new timeline",
  contested: 'another cluster writes to the same timeline of the backup; starting a new timeline',
  diverged:
    "the backup has another history than this cluster, as after a forced start, a rollback of the disk, or the start of a member's copy; starting a new timeline",
  unproven: "the member cannot prove that the backup has this cluster's history; starting a new timeline",
};

export async function createTimeline(parts: TimelineParts, beginning: Beginning): Promise<void> {
  const { archive, source, local, random, log } = parts;
  const { cause, parent, rival, shared, lost } = beginning;
  const { url } = archive.store;
  const follows = await predecessorsOf(parts, beginning);
  source.collect();
  const createdAt = source.recorder.clockMonitor.read();
  const id = `${timeText(createdAt).replace(/[-:]|\.\d+/g, '')}-${random.bytes(4).toHex()}`;
  const timeline: Timeline = {
    format: FORMAT_VERSION,
    id,
    clusterId: source.member.options.clusterId.toString(16),
    createdAt,
    parent,
    anchor: lastFingerprint(source.recorder.blocks),
    history: parts.history?.(),
    follows,
    rival: rival && { index: rival.index, link: rival.link },
    isDisplaced: cause === 'displaced' || undefined,
    shared,
    lost,
  };
  await archive.writeRecord(TIMELINES + id, timeline);
  await local.saveLineage({ ...local.lineage, timeline: id, url });
  if (cause !== 'first' && cause !== 'restored')
    log.log('warn', WARNINGS[cause], { url, timeline: id, parent: parent?.timeline, detail: DETAILS[cause] });
}

/** The predecessors of each are included, so that they do not become current again when it is pruned. */
async function predecessorsOf(
  { archive, source, local }: TimelineParts,
  { cause, parent }: Beginning,
): Promise<Record<string, End>> {
  const follows: Record<string, End> = {};
  if (parent === undefined || cause === 'contested') return follows;
  const timelines = await archive.timelines(await archive.allTimelineIds());
  const all = await summarize(archive, timelines);
  const current = currentOf(all);
  // A second restore or rollback takes the place of the first. In a fork, a restore takes only that of its parent.
  const kin = current.filter(
    ({ timeline }) => timeline.clusterId === source.member.options.clusterId.toString(16),
  );
  const isSecond =
    cause === 'restored'
      ? current.length === 1
      : (cause === 'diverged' || cause === 'unproven') && kin.length === 1;
  // A restore into a snapshot file does not say which side of a fork it used.
  if (cause === 'restored' && !isSecond && parent.revision === undefined) return follows;
  // The parent of an unproven timeline is a guess, but the member has certainly left its own.
  const left = [parent.timeline, cause === 'unproven' ? local.lineage.timeline : undefined];
  // A timeline that ended before its first base snapshot has no summary, but has predecessors.
  for (const each of timelines.filter(({ id }) => left.includes(id) && !all.some((other) => other.id === id)))
    Object.assign(follows, each.follows);
  const second = !isSecond ? [] : cause === 'restored' ? current : kin;
  for (const followed of [...second, ...all.filter(({ timeline }) => left.includes(timeline.id))]) {
    for (const each of all)
      if (each === followed || replaces(followed, each)) follows[each.timeline.id] = each.end;
  }
  return follows;
}
