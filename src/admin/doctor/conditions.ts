/** What the processes say of their own condition. etcd says nothing, and causes no finding. */
import type { MemberCondition } from '../../rpc/wire/index.ts';
import { conditionOf, type Facts, type MemberFacts, nameOf } from './facts.ts';

/** One process, whether or not the cluster lists it. */
export interface Voice {
  /** Its name, or its endpoint if it has none or shares it. */
  readonly label: string;
  readonly condition: MemberCondition;
  /** Where it serves clients, if it does. */
  readonly endpoint: string | undefined;
  readonly member: MemberFacts | undefined;
}

/** A process may be reached at several addresses, and through its peers. */
function isSame(a: MemberCondition, b: MemberCondition): boolean {
  return (
    a.name === b.name && a.clusterId === b.clusterId && a.memberId === b.memberId && a.history === b.history
  );
}

export function voicesOf({ members, endpoints }: Facts): Voice[] {
  const direct = [...endpoints, ...members.flatMap((member) => member.endpoints)];
  const servingAt = (condition: MemberCondition): string | undefined =>
    direct.find((each) => each.status !== undefined && each.condition && isSame(each.condition, condition))
      ?.endpoint;
  const voices = members.flatMap((member): Voice[] => {
    const condition = conditionOf(member);
    return condition === undefined
      ? []
      : [{ label: nameOf(member), condition, endpoint: servingAt(condition), member }];
  });
  for (const { endpoint, condition } of direct) {
    if (condition === undefined || voices.some((voice) => isSame(voice.condition, condition))) continue;
    const isAmbiguous = condition.name === '' || voices.some(({ label }) => label === condition.name);
    const label = isAmbiguous ? endpoint : condition.name;
    voices.push({ label, condition, endpoint: servingAt(condition), member: undefined });
  }
  return voices;
}
