/** Requests and connections that members have refused for overload. */
import { REFUSAL_REASONS } from '../../../base/platform/index.ts';
import { type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

const WARNING_SECONDS = 5 * 60;
const NOTE_SECONDS = 24 * 3600;
/** These say nothing about the member's capacity, or have findings of their own while they last. */
const ONLY_NOTED = ['rate-limit', 'flood', 'no-leader', 'cut-off'];

export function checkRefusals(facts: Facts): Finding[] {
  return refusalsOf(facts).filter(({ severity }) => severity === 'warning');
}

export function noteRefusals(facts: Facts): Finding[] {
  return refusalsOf(facts).filter(({ severity }) => severity === 'note');
}

function refusalsOf(facts: Facts): Finding[] {
  return Object.entries(REFUSAL_REASONS).flatMap(([reason, { cause, remedy }]): Finding[] => {
    const members = facts.members.filter((member) => secondsSince(facts, member, reason) <= NOTE_SECONDS);
    if (members.length === 0) return [];
    const seconds = Math.min(...members.map((member) => secondsSince(facts, member, reason)));
    const count = members.reduce(
      (sum, { metrics }) => sum + metrics!.sum('quoin_refusals_total', { reason })!,
      0,
    );
    const ago = seconds < 120 ? `${Math.round(seconds)} s` : `${Math.round(seconds / 60)} minutes`;
    return [
      {
        severity: seconds > WARNING_SECONDS || ONLY_NOTED.includes(reason) ? 'note' : 'warning',
        code: 'requests-refused',
        variant: reason,
        subjects: members.map(nameOf),
        problem: `refused ${count === 1 ? 'a request or connection' : `${count} requests or connections`} since the member started (${reason}), most recently ${ago} ago`,
        reason: `${cause[0]!.toUpperCase()}${cause.slice(1)}.`,
        remedy,
        commands: [],
      },
    ];
  });
}

/** By the member's own clock. Infinite if it has refused nothing for this reason. */
function secondsSince({ nowMs }: Facts, { metrics, clockAheadMs }: MemberFacts, reason: string): number {
  const at = metrics?.sum('quoin_refusal_last_timestamp_seconds', { reason }) ?? 0;
  return at === 0 ? Number.POSITIVE_INFINITY : Math.max(0, (nowMs + (clockAheadMs ?? 0)) / 1000 - at);
}
