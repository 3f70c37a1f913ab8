/** The repairs and the maintenance that members have carried out by themselves. */
import { type Facts, type MemberFacts, nameOf } from './facts.ts';

const RECENT_MS = 86_400_000;
const SHOWN_MAX = 10;

export interface RecentAction {
  readonly member: string;
  readonly action: string;
  readonly atMs: number;
  /** Empty if only the member's metrics are known. */
  readonly message: string;
}

/** The actions of the last day, newest first. */
export function recentActions({ members, nowMs }: Facts): RecentAction[] {
  return members
    .flatMap((member) => actionsOf(member).map((action) => ({ member: nameOf(member), ...action })))
    .filter(({ atMs }) => nowMs - atMs < RECENT_MS)
    .sort((a, b) => b.atMs - a.atMs)
    .slice(0, SHOWN_MAX);
}

/** The metrics have only the last action of each kind. */
function actionsOf({ actions, metrics }: MemberFacts): readonly Omit<RecentAction, 'member'>[] {
  if (actions !== undefined) return actions;
  const samples = metrics?.samples('quoin_automatic_action_last_timestamp_seconds') ?? [];
  return samples.map(({ labels, value }) => ({
    action: labels['action'] ?? '',
    atMs: value * 1000,
    message: '',
  }));
}
