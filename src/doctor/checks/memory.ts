/** Members whose data is about to outgrow their memory, or has. */
import { compaction } from '../commands.js';
import { type Facts, type MemberFacts, nameOf, responding } from '../facts.js';
import type { Finding } from '../finding.js';

const MIB = 2 ** 20;
/** Members log a warning from the same share on. */
const MEMORY_PART_MAX = 0.75;

/** The share of its limit that the member's data takes, or 0 if it does not say. */
function memoryPart({ metrics }: MemberFacts): number {
  const limit = metrics?.sum('quoin_data_memory_limit_bytes') ?? 0;
  return limit > 0 ? (metrics?.sum('quoin_data_memory_bytes') ?? 0) / limit : 0;
}

/** The voters that would raise NOSPACE again after a few writes, unless they can release keys that were deleted. */
export function shortOfMemory(facts: Facts): MemberFacts[] {
  return fullestFirst(facts, 0.97).filter(({ isLearner }) => !isLearner);
}

function fullestFirst(facts: Facts, partMin: number): MemberFacts[] {
  return responding(facts)
    .filter((member) => memoryPart(member) >= partMin)
    .sort((a, b) => memoryPart(b) - memoryPart(a));
}

/** Says what the fullest of `members` uses and needs. With a compaction to advise, the remedy ends with a colon. */
export function memoryAdvice(
  facts: Facts,
  members: readonly MemberFacts[],
): Pick<Finding, 'subjects' | 'problem' | 'remedy' | 'commands'> {
  const [fullest] = members as [MemberFacts];
  const mebibytes = (name: string): string => `${Math.round((fullest.metrics?.sum(name) ?? 0) / MIB)} MiB`;
  const commands = compaction(facts);
  const cleanUp =
    commands.length > 0
      ? 'delete what you do not need and compact, which discards all old revisions:'
      : 'delete what you do not need and compact. Keys that were deleted at the compacted revision are released by the next compaction.';
  return {
    subjects: members.map(nameOf),
    problem: `keys, revisions, leases and watchers take ${Math.round(100 * memoryPart(fullest))}% of what fits in ${mebibytes('quoin_memory_bytes')} of memory`,
    remedy: `Give each member at least ${mebibytes('quoin_memory_needed_bytes')}, or ${cleanUp}`,
    commands,
  };
}

/** Leaves out the members in `reported`. */
export function nearMemoryLimit(facts: Facts, reported: readonly string[]): Finding[] {
  const members = fullestFirst(facts, MEMORY_PART_MAX).filter((member) => !reported.includes(nameOf(member)));
  if (members.length === 0) return [];
  const reason = members.every(({ isLearner }) => isLearner)
    ? 'A learner raises no alarm, and may be killed for lack of memory. Do not promote it as it is.'
    : 'At 100% a voter raises the alarm NOSPACE, and the cluster refuses writes.';
  return [{ severity: 'warning', code: 'memory-nearly-used', reason, ...memoryAdvice(facts, members) }];
}
