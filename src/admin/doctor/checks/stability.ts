/** Leaders that change often, and members that come and go. */
import { type Facts, nameOf, uptimeOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { keepsRecovering } from './recoveries.ts';

const HOUR_SECONDS = 3600;
/** A start, an upgrade and one incident are not a pattern. */
const CHANGES_MIN = 5;
const CHANGES_PER_HOUR_MAX = 1;

export function checkStability(facts: Facts): Finding[] {
  return [...leaderChanges(facts), ...flapping(facts)];
}

function isOften(changes: number, uptimeSeconds: number): boolean {
  return changes >= CHANGES_MIN && changes / Math.max(1, uptimeSeconds / HOUR_SECONDS) > CHANGES_PER_HOUR_MAX;
}

/** Uses the count of the member that has seen the most changes. */
function leaderChanges(facts: Facts): Finding[] {
  const seen = facts.members.flatMap((member) => {
    const changes = member.metrics?.sum('etcd_server_leader_changes_seen_total') ?? 0;
    const uptime = uptimeOf(facts, member);
    return uptime !== undefined && isOften(changes, uptime) ? [{ changes, uptime }] : [];
  });
  const most = seen.sort((a, b) => b.changes - a.changes)[0];
  if (most === undefined) return [];
  return [
    {
      severity: 'warning',
      code: 'leader-changes',
      subjects: [],
      problem: `the leader has changed ${most.changes} times in ${spanText(most.uptime)}`,
      reason: 'Each change stalls writes for about one election timeout.',
      remedy:
        'Check for slow disks, busy CPUs and network problems. If the members are far apart, raise --heartbeat-interval and --election-timeout on all of them.',
      commands: [],
    },
  ];
}

function flapping(facts: Facts): Finding[] {
  return facts.members.flatMap((member) => {
    if (keepsRecovering(member)) return [];
    const remote = { Remote: member.id.toString(16) };
    const losses = facts.members.flatMap((other) => {
      const lost = other.metrics?.sum('etcd_network_disconnected_peers_total', remote) ?? 0;
      const uptime = uptimeOf(facts, other);
      return uptime !== undefined && isOften(lost, uptime) ? [{ lost, uptime, from: nameOf(other) }] : [];
    });
    // A member that has lost all its peers is itself the one that is flapping.
    const witnesses = facts.members.filter((other) => other !== member && other.metrics !== undefined);
    if (losses.length === 0 || losses.length * 2 < witnesses.length) return [];
    const { lost, uptime, from } = losses[0]!;
    return [
      {
        severity: 'warning',
        code: 'member-flaps',
        subjects: [nameOf(member)],
        problem: `${from} has lost its connection to it ${lost} times in ${spanText(uptime)}`,
        reason:
          'While it is disconnected the cluster tolerates fewer failures, and afterwards it must catch up.',
        remedy: "Check the member's log for restarts, and check its network.",
        commands: [],
      },
    ];
  });
}

function spanText(seconds: number): string {
  const hours = seconds / HOUR_SECONDS;
  if (hours >= 48) return `${Math.round(hours / 24)} days`;
  return hours >= 2 ? `${Math.round(hours)} hours` : `${Math.max(1, Math.round(seconds / 60))} minutes`;
}
