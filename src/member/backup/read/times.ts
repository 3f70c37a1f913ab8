/** Turns a time into a log index. */
import { durationText, timeText } from '../../../base/platform/index.ts';
import type { Archive } from '../archive.ts';
import { BackupError } from '../errors.ts';
import { BlockCursor } from '../format/segment.ts';
import { END_TOLERANCE_MS, TIME_PRECISION_MS } from '../limits.ts';
import { readChain } from './chain.ts';
import { endOf, type Run, runsOf, type Summary } from './summary.ts';
import {
  openJumps,
  type Period,
  periodsOf,
  placeOf,
  type Stamped,
  setBackMs,
  type TimePlace,
} from './time-map.ts';

export interface Located {
  readonly time: number;
  readonly runs: readonly Run[];
  readonly periods: readonly Period[];
  readonly place: TimePlace;
}

/** A warning names at most this many jumps of the clock. */
const NAMED_JUMPS_MAX = 4;

/** The choice of a timeline and the replay ask the same, and the listings can be long. */
const lastLocated = new WeakMap<Summary, Located>();

export async function locateTime(archive: Archive, summary: Summary, time: number): Promise<Located> {
  const known = lastLocated.get(summary);
  if (known?.time === time) return known;
  const { bases, jumps, last, head } = summary;
  // The log of release 0.3 is not merged. If nothing hints at a step, only the part around the time is listed.
  const isInOrder = jumps.length === 0 && bases.every((base, i) => base.time <= (bases[i + 1] ?? last).time);
  const at = bases.findLastIndex((base) => base.time <= time);
  const from = bases[isInOrder ? Math.max(at - 1, 0) : 0]!;
  const runs = await runsOf(archive, summary, from, isInOrder ? bases[at + 2]?.index : undefined);
  const log = runs.flatMap(({ base, chain }): Stamped[] => [
    { ...base, firstIndex: base.index, firstTime: base.time },
    // The first segment can begin before the base snapshot.
    ...chain.map((each, i) =>
      i === 0 && each.firstIndex <= base.index
        ? { ...each, firstTime: Math.max(base.time, each.firstTime) }
        : each,
    ),
  ]);
  const end = log.at(-1)!;
  const isExtended = end.index === last.index && last.time !== end.time;
  const periods = periodsOf(
    log,
    jumps,
    isExtended ? { time: last.time, writer: head?.writer ?? end.writer } : end,
  );
  const located = { time, runs, periods, place: placeOf(periods, time) };
  lastLocated.set(summary, located);
  return located;
}

/** An idle cluster confirms its archive only once a minute, so a time shortly after the end stands for the end. */
export function isJustAfter({ last }: Summary, { time, periods }: Located): boolean {
  return time >= last.time + setBackMs(periods) && time <= last.time + END_TOLERANCE_MS;
}

interface EntryAtTime {
  readonly index: number;
  /** True if a hole in the log follows it. */
  readonly isAtRunEnd: boolean;
}

/** Resolves with the last entry that was applied at the time. */
export async function entryAtTime(
  archive: Archive,
  summary: Summary,
  time: number,
  warn: (message: string) => void,
): Promise<EntryAtTime> {
  const located = await locateTime(archive, summary, time);
  const { periods, place } = located;
  if (place.kind !== 'found' && (place.kind === 'repeated' || !isJustAfter(summary, located)))
    throw refusalOf(located);
  const period = place.kind === 'found' ? place.period : periods.at(-1)!;
  const entry = await entryIn(archive, located, period, warn);
  const jumps = openJumps(periods, summary.jumps, entry.index)
    .slice(0, NAMED_JUMPS_MAX)
    .map(
      ({ index, from, to }) =>
        `by ${durationText(Math.round(Math.abs(to - from)))} at ${timeText(to)} (after revision ${revisionAt(located, index)})`,
    );
  if (period.clock !== 'right') {
    warn(
      `the clock of the uploading member was stepped, and may have been wrong when it showed ${timeText(time)}, ${revisionsText(located, period)}`,
    );
  } else if (jumps.length > 0) {
    warn(
      `the clock was stepped ${jumps.join(' and ')}. The archive does not show when the clock was correct, so the time of this state may be wrong by the same amount`,
    );
  }
  return entry;
}

async function entryIn(
  archive: Archive,
  { time, runs }: Located,
  period: Period,
  warn: (message: string) => void,
): Promise<EntryAtTime> {
  const isBefore = (point: { index: number; time: number }): boolean =>
    point.index <= period.afterIndex || (point.index <= period.index && point.time <= time);
  const run = runs.findLast(({ base }) => isBefore(base)) ?? runs[0]!;
  const crossing = run.chain.find((segment) => !isBefore(segment));
  if (crossing === undefined) return { index: endOf(run).index, isAtRunEnd: true };
  const passed = (run.chain[run.chain.indexOf(crossing) - 1] ?? run.base).index;
  let damage: Error | undefined;
  let index = passed;
  for await (const read of readChain(archive, [crossing])) {
    damage ??= read.damage;
    if (read.segment.firstIndex > index + 1) break;
    for (const block of read.blocks ?? []) {
      for (const entry = new BlockCursor(block); entry.next();) {
        if (entry.index <= index) continue;
        if (isBefore(entry)) {
          index = entry.index;
          continue;
        }
        if (block.since < time - TIME_PRECISION_MS && !(entry.index > period.index && period.endsWithStep)) {
          warn(
            `the uploading member was out of touch with its cluster until ${timeText(entry.time)}, ` +
              'so the times of the changes before that are not exact, and some may be left out',
          );
        }
        return { index, isAtRunEnd: false };
      }
    }
  }
  throw new BackupError(
    `the time ${timeText(time)} cannot be restored: ${damage?.message ?? `entry ${index + 1} is missing`}`,
  );
}

function revisionAt({ runs }: Located, index: number): number {
  const points = runs.flatMap(({ base, chain }) => [base, ...chain]);
  return (points.findLast((point) => point.index <= index) ?? points[0]!).revision;
}

const revisionsText = (located: Located, { afterIndex, index }: Period): string =>
  `from revision ${revisionAt(located, afterIndex)} to ${revisionAt(located, index)}`;

export function refusalOf(located: Located): BackupError {
  const { time, place } = located;
  const wanted = `the time ${timeText(time)}`;
  if (place.kind === 'found' || place.kind === 'outside')
    return new BackupError(`${wanted} is outside the archive`);
  const lines = place.periods.map(
    (period) =>
      `\n  it showed ${timeText(period.from)} to ${timeText(period.to)} ${revisionsText(located, period)}`,
  );
  const problem = place.kind === 'repeated' ? 'showed it more than once' : 'was wrong at that time';
  return new BackupError(
    `${wanted} cannot be restored, because the clock of the uploading member ${problem}. Use --to-revision, which \`quoinctl history\` helps to find:${lines.join('')}`,
  );
}
