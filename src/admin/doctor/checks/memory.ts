/** Members whose data is about to outgrow their memory, or has, and those whose process stays near its limit. */
import { compaction } from '../commands.ts';
import { type Facts, type MemberFacts, nameOf, responding } from '../facts.ts';
import type { Finding } from '../finding.ts';

const MIB = 2 ** 20;
/** Members log a warning from the same share on. */
const MEMORY_PART_MAX = 0.75;
/** The kernel and the program's own pages need much of the rest. deploy/monitoring/rules.yaml has the same limit. */
const ANONYMOUS_PART_MAX = 0.85;

const DATA = ['quoin_data_memory_bytes'];
const ALL = [...DATA, 'quoin_watcher_memory_bytes', 'quoin_connection_memory_bytes'];

/** The share of the member's limit that these metrics take together, or 0 if it does not say. */
function partOf({ metrics }: MemberFacts, names: readonly string[]): number {
  const limit = metrics?.sum('quoin_data_memory_limit_bytes') ?? 0;
  return limit > 0 ? names.reduce((sum, name) => sum + (metrics?.sum(name) ?? 0), 0) / limit : 0;
}

/** True if the member has enough memory, but could not give itself the heap that goes with it. */
function lacksHeap({ metrics }: MemberFacts): boolean {
  const bytes = (name: string): number => metrics?.sum(`quoin_${name}_bytes`) ?? 0;
  return bytes('heap_needed') > bytes('heap_limit') && bytes('memory_needed') <= bytes('memory');
}

/** The voters that would raise NOSPACE again after a few writes, unless they can release keys that were deleted. */
export function shortOfMemory(facts: Facts): MemberFacts[] {
  return fullestFirst(facts, DATA, 0.97).filter(({ isLearner }) => !isLearner);
}

function fullestFirst(facts: Facts, names: readonly string[], partMin: number): MemberFacts[] {
  return responding(facts)
    .filter((member) => partOf(member, names) >= partMin)
    .sort((a, b) => partOf(b, names) - partOf(a, names));
}

/** Says what the fullest of `members` uses and needs. With a compaction to advise, the remedy ends with a colon. */
export function memoryAdvice(
  facts: Facts,
  members: readonly MemberFacts[],
): Pick<Finding, 'subjects' | 'problem' | 'remedy' | 'commands'> {
  const [fullest] = members as [MemberFacts];
  const mebibytes = (name: string): string => `${Math.round((fullest.metrics?.sum(name) ?? 0) / MIB)} MiB`;
  const data = Math.round(100 * partOf(fullest, DATA));
  const watchers = Math.round(100 * partOf(fullest, ALL)) - data;
  const subjects = members.map(nameOf);
  if (lacksHeap(fullest)) {
    const needed = Math.ceil(fullest.metrics!.sum('quoin_heap_needed_bytes')! / MIB);
    return {
      subjects,
      problem: `leases, watchers and connections are filling the JavaScript heap of ${mebibytes('quoin_heap_limit_bytes')}`,
      remedy: `Restart the members with NODE_OPTIONS=--max-old-space-size=${needed} or more, or remove the leases and watchers that you do not need.`,
      commands: [],
    };
  }
  const problem = `keys, revisions and leases take ${data}% of what fits in ${mebibytes('quoin_memory_bytes')} of memory${watchers > 1 ? `, and watchers and connections ${watchers}%` : ''}`;
  const enlarge = `Give each member at least ${mebibytes('quoin_memory_needed_bytes')}`;
  // A compaction would discard the history and free little.
  if (watchers > data)
    return {
      subjects,
      problem,
      remedy: `${enlarge}, or spread the watchers over more members.`,
      commands: [],
    };
  const commands = compaction(facts, { isSlow: true });
  const cleanUp =
    commands.length > 0
      ? 'A compaction discards all old revisions, and frees the memory of the keys that were deleted before the last write:'
      : 'The history is already compacted. The memory of keys that the last write deleted is freed by the next compaction.';
  const remedy = `${enlarge}, or delete what you do not need and run doctor again. ${cleanUp}`;
  return { subjects, problem, remedy, commands };
}

/** Leaves out the members in `reported`. */
export function nearMemoryLimit(facts: Facts, reported: readonly string[]): Finding[] {
  const isShort = (member: MemberFacts): boolean =>
    partOf(member, ALL) >= MEMORY_PART_MAX || lacksHeap(member);
  const members = fullestFirst(facts, ALL, 0).filter(
    (member) => isShort(member) && !reported.includes(nameOf(member)),
  );
  if (members.length === 0) return [];
  const reason = members.every(({ isLearner }) => isLearner)
    ? 'A learner raises no alarm when it runs out of memory. It stops serving, or may be killed. Do not promote it until it has enough memory.'
    : 'When the data reaches 100%, a voter raises NOSPACE and the cluster refuses writes. If a majority of the voters has much more memory, that voter stops serving instead. Watchers that do not fit in memory are cancelled.';
  return [{ severity: 'warning', code: 'memory-nearly-used', reason, ...memoryAdvice(facts, members) }];
}

/** A member without these metrics is not judged: its resident size includes cached pages of the database. */
export function checkAnonymousMemory(facts: Facts): Finding[] {
  return responding(facts).flatMap((member): Finding[] => {
    const mebibytes = (name: string): number => (member.metrics?.sum(name) ?? 0) / MIB;
    const used = mebibytes('quoin_anonymous_memory_sustained_bytes');
    const limit = mebibytes('quoin_memory_bytes');
    if (limit === 0 || used <= limit * ANONYMOUS_PART_MAX) return [];
    const counted = ALL.reduce((sum, name) => sum + mebibytes(name), 0);
    return [
      {
        severity: 'warning',
        code: 'memory-stays-high',
        subjects: [nameOf(member)],
        problem: `the process has held at least ${Math.round(used)} of its ${Math.round(limit)} MiB of memory for five minutes; data, watchers and connections account for ${Math.round(counted)} MiB`,
        reason: 'The kernel cannot reclaim this memory, and may kill the member when it reaches its limit.',
        remedy:
          partOf(member, ALL) >= MEMORY_PART_MAX
            ? 'Give the member more memory, or reduce its data, watchers and connections.'
            : 'Give the member more memory, or restart it while the others are healthy. If quoin_anonymous_memory_bytes keeps rising while the data and the load do not, report it as a leak.',
        commands: [],
      },
    ];
  });
}
