/** Scripted clusters whose members have leader priorities. */
import type { Machine, ScenarioCluster } from './cluster.ts';

/** Starts one machine for each priority. */
export async function launchWith<const P extends readonly number[]>(cluster: ScenarioCluster, priorities: P) {
  const machines = cluster.prepare(priorities.map((_, i) => `m${i + 1}`));
  for (const [i, machine] of machines.entries()) machine.overrides = { leaderPriority: priorities[i] };
  await cluster.start(...machines);
  return machines as { -readonly [K in keyof P]: Machine };
}

export const leads = ({ process }: Machine): boolean => process?.member.isLeader === true;

/** The times of the handovers for priority, to one running member or to any, whether they succeeded or not. */
export function priorityHandovers({ machines }: ScenarioCluster, to?: Machine): number[] {
  const wanted = `${to === undefined ? '' : to.process!.member.options.memberId} reason=priority`;
  const lines = machines.flatMap(({ output }) => output.split('\n'));
  return lines
    .filter((line) => line.includes(wanted))
    .map(Number.parseFloat)
    .sort((a, b) => a - b);
}
