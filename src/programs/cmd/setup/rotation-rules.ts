/** When a host may take a step of a rotation. Members at neighbouring steps understand each other (decision 26). */
import type { HeldSecrets } from '../../../member/lifecycle/index.ts';

export const STEPS = ['trust', 'present', 'drop'] as const;
export type Step = (typeof STEPS)[number];

export interface MemberSecrets {
  /** Its name, or its ID if it has none. */
  readonly name: string;
  /** False if it is silent, or if another process has its address. */
  readonly responds: boolean;
  /** Undefined for a member of release 0.10, or without a cluster file. */
  readonly secrets: HeldSecrets | undefined;
}

/** Returns how many steps towards the secret with this ID have been taken. */
export function stepsTaken({ secret, nextSecret, formerSecret }: HeldSecrets, target: string): number {
  if (secret !== target) return nextSecret === target ? 1 : 0;
  if (nextSecret !== undefined) return 0;
  return formerSecret === undefined ? 3 : 2;
}

const namesOf = (members: readonly MemberSecrets[]): string => members.map(({ name }) => name).join(', ');

/** Returns why a step towards `target` must wait, or undefined if it may be taken. */
export function obstacleTo(
  step: Step,
  target: string,
  members: readonly MemberSecrets[],
): string | undefined {
  const silent = members.find(({ responds }) => !responds);
  if (silent !== undefined)
    return `the member ${silent.name} does not respond with a secret of this host. Start it. If it is dead or not yours, run "quoinctl member remove ${silent.name}"`;
  const old = members.find(({ secrets }) => secrets === undefined);
  if (old !== undefined)
    return `the member ${old.name} cannot replace its secret, because it runs release 0.10 or has no cluster file. Upgrade it. If it is not yours, run "quoinctl member remove ${old.name}"`;
  const at = STEPS.indexOf(step);
  const behind = members.filter(({ secrets }) => stepsTaken(secrets!, target) < at);
  if (behind.length > 0) {
    const first = STEPS[Math.min(...behind.map(({ secrets }) => stepsTaken(secrets!, target)))];
    return `every member must have taken the step before, with the same new secret. Run "quoin rotate ${first}" on ${namesOf(behind)}`;
  }
  // Hosts that have begun at the same time with two new secrets can settle on either.
  if (members.some(({ secrets }) => stepsTaken(secrets!, target) > 0)) return undefined;
  const busy = members.filter(
    ({ secrets }) => secrets!.nextSecret ?? secrets!.formerSecret ?? secrets!.rootPassword === 'former',
  );
  if (busy.length === 0) return undefined;
  return `a rotation to another secret is unfinished on ${namesOf(busy)}. Finish that one first. The cluster file of such a host has its secret`;
}
