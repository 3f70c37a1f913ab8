/** `backup prune`: deletes whole timelines. Members never do that, because they cannot tell whether one is still needed. */

import { bytesText, timeText } from '../../../base/platform/index.ts';
import {
  type Archive,
  ColdObjectError,
  comesAfter,
  currentOf,
  endTimeline,
  hasHadTime,
  isRecent,
  named,
  orCold,
  originText,
  pruneTimeline,
  replaces,
  type Summary,
  sizeOf,
  spanText,
  summarizeAll,
} from '../../../member/backup/index.ts';
import { ARCHIVE_FLAGS, timeOf, withArchive } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, flag } from '../command.ts';
import { canAsk, isConfirmed } from '../confirm.ts';

export const backupPrune: Command = {
  operands: '--from {archive} [--timeline {timeline} | --ended-before {time}]',
  example: 'backup prune --from s3://backups/prod --dry-run',
  flags: [
    ...ARCHIVE_FLAGS,
    flag(
      'ended-before',
      'string',
      '168h ago',
      'Without --timeline, delete the timelines that ended before this time',
    ),
    flag(
      'end-only',
      'bool',
      false,
      'Delete nothing, but mark --timeline as ended, so that its successor replaces it again',
    ),
    flag('dry-run', 'bool', false, 'Only show what would be deleted'),
    flag('yes', 'bool', false, 'Delete without asking for confirmation'),
  ],
  async run(call) {
    if (call.args.length > 0)
      throw badArguments('backup prune takes no arguments: name a timeline with --timeline');
    if (call.isGiven('timeline') && call.text('timeline') === '') throw badArguments('--timeline is empty');
    if (call.isGiven('timeline') && call.isGiven('ended-before')) {
      throw badArguments('--timeline and --ended-before cannot be set at the same time');
    }
    const endedBefore = timeOf(call, 'ended-before');
    if (call.is('end-only') && !call.isGiven('timeline')) throw badArguments('--end-only needs --timeline');
    await withArchive(call, process.env, (archive) =>
      call.is('end-only') ? end(call, archive) : prune(call, archive, endedBefore),
    );
  },
};

/** The bucket's clock is more likely to be right than this host's. */
const nowAt = ({ store }: Archive): number => Date.now() - (store.clockOffsetMs ?? 0);

async function end(call: Call, archive: Archive): Promise<void> {
  const all = await summarizeAll(archive);
  const summary = named(all, call.text('timeline'));
  if (isRecent(summary, nowAt(archive)) && !call.is('yes')) {
    throw new CommandError(
      `timeline ${summary.id} was written at ${timeText(summary.last.time)}, so its cluster may be running. If it is the right one, stop that cluster and try again in a few minutes, or add --yes`,
    );
  }
  if (call.is('dry-run')) return console.log(`Timeline ${summary.id} would end: ${spanText(summary)}`);
  await endTimeline(archive, all, summary);
  console.log(`Timeline ${summary.id} has ended, unless its cluster writes again: ${spanText(summary)}`);
}

async function prune(call: Call, archive: Archive, endedBefore: number): Promise<void> {
  let all = await summarizeAll(archive);
  const ids = await chosenIds(archive, all, call.text('timeline'), endedBefore);
  if (ids.length === 0) return console.log(nothingText(all, endedBefore));
  const stateOf = (id: string): string =>
    currentOf(all).some(({ timeline }) => timeline.id === id) ? 'current' : 'ended';
  const shown = ids.map(stateOf).join();
  console.log(`These timelines ${call.is('dry-run') ? 'would' : 'will'} be deleted:`);
  for (const id of ids) console.log(lineOf(all, id, await sizeOf(archive, id)));
  const kept = all.filter(({ timeline }) => !ids.includes(timeline.id));
  for (const summary of currentOf(kept)) console.log(`Timeline ${summary.id} stays: ${spanText(summary)}`);
  if (call.is('dry-run')) return;
  if (!call.is('yes')) {
    if (!canAsk() || !(await isConfirmed('Delete them permanently?'))) {
      throw new CommandError('nothing was deleted: answer y on a terminal, or use --yes');
    }
    all = await summarizeAll(archive);
    if (ids.map(stateOf).join() !== shown)
      throw new CommandError('nothing was deleted, because the archive has changed: run the command again');
  }
  for (const id of ids) {
    await pruneTimeline(archive, all, id);
    console.log(`Deleted timeline ${id}.`);
    all = await summarizeAll(archive);
  }
}

/** Without an ID, these are the timelines whose place another has taken. */
async function chosenIds(
  archive: Archive,
  all: readonly Summary[],
  id: string,
  endedBefore: number,
): Promise<string[]> {
  const current = currentOf(all);
  if (id === '') {
    // The states of a cluster that was off for long are still needed just after its restore.
    const isEnded = (each: Summary): boolean =>
      !current.includes(each) &&
      each.last.time < endedBefore &&
      successorsOf(all, each, nowAt(archive)).some(({ timeline }) => timeline.createdAt < endedBefore);
    const ids: string[] = [];
    for (const each of await archive.allTimelineIds()) {
      const parts = all.filter(({ timeline }) => timeline.id === each);
      if (parts.length > 0 && !parts.every(isEnded)) continue;
      const head = parts.length > 0 ? parts[0]!.head : await orCold(archive.readHead(each));
      if (head instanceof ColdObjectError || parts[0]?.coldHead !== undefined) warnOfColdHead(each);
      else if (parts.length > 0 || isLeftOver(all, each, head, endedBefore)) ids.push(each);
    }
    return ids;
  }
  // A timeline without a base snapshot is left over from an interrupted start or prune.
  if (!all.some((each) => each.id === id) && (await archive.allTimelineIds()).includes(id)) return [id];
  const { timeline } = named(all, id);
  if (timeline.id !== id)
    throw new CommandError(`${id} is a branch, and can only be deleted with timeline ${timeline.id}`);
  if (all.every((each) => each.timeline === timeline)) {
    throw new CommandError(`timeline ${id} is the only backup in the archive, so it is not deleted`);
  }
  const others = current.filter((each) => each.timeline !== timeline);
  const isOriginal = others.length === 0 || others.some((each) => comesAfter(each, id));
  if (isOriginal && current.some((each) => each.timeline === timeline && isRecent(each, nowAt(archive)))) {
    throw new CommandError(
      `timeline ${id} ${others.length === 0 ? 'has the latest state' : 'is the original side of the fork'}, and its cluster may be running. If it is the right one, stop that cluster and try again in a few minutes`,
    );
  }
  if (
    all.some(
      (each) =>
        each.timeline === timeline &&
        !current.includes(each) &&
        successorsOf(all, each, nowAt(archive)).length === 0,
    )
  ) {
    throw new CommandError(
      `another timeline has only just taken the place of ${id}, whose cluster may still be running: try again in a few minutes`,
    );
  }
  return [id];
}

function warnOfColdHead(id: string): void {
  console.error(
    `warning: timeline ${id} is kept: its head object is in cold storage, so the time of its last write is unknown. To delete it, name it with --timeline`,
  );
}

/**
 * An interrupted prune leaves a timeline without base snapshots. So can a lifecycle rule, even while the cluster is
 * still writing.
 */
function isLeftOver(
  all: readonly Summary[],
  id: string,
  head: Summary['head'],
  endedBefore: number,
): boolean {
  return all
    .flatMap(({ timeline, successions }) => (timeline.createdAt < endedBefore ? successions : []))
    .some(({ timeline, end }) => timeline === id && (head === undefined || head.time === end.time));
}

/** Leaves out those to which the cluster of `earlier` has had no time to respond. */
function successorsOf(all: readonly Summary[], earlier: Summary, now: number): Summary[] {
  const wasEndedJustNow = ({ timeline }: Summary): boolean =>
    isRecent(earlier, now) && earlier.last.time > timeline.createdAt;
  return all.filter(
    (later) =>
      replaces(later, earlier) &&
      hasHadTime(later, earlier, now - later.timeline.createdAt) &&
      !wasEndedJustNow(later),
  );
}

function lineOf(all: readonly Summary[], id: string, bytes: number): string {
  const summary = all.find((each) => each.id === id);
  if (summary === undefined) return `  ${id} (${bytesText(bytes)}): it has no base snapshot`;
  const isCurrent = currentOf(all).some(({ timeline }) => timeline.id === id);
  const warning = isCurrent
    ? '\n    No other timeline has taken its place. If its cluster is running, it starts a new one.'
    : '';
  return `  ${id} (${bytesText(bytes)}${originText(summary)}): ${spanText(summary)}${warning}`;
}

function nothingText(all: readonly Summary[], endedBefore: number): string {
  const others = all.length > 1 ? ' To delete another, or one side of a fork, name it with --timeline.' : '';
  return `No timeline ended before ${timeText(endedBefore)}.${others}`;
}
