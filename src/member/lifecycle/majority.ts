/** Decides whether the other voters can carry on without this member. A lack of memory and a lack of disk space both ask. */
import { quorumOf } from './start/never-ran.ts';

/** Another voter of this incarnation that serves, and has what this member lacks. */
export interface AbleVoter {
  readonly id: string;
  /** The members with which it is in touch. etcd does not say. */
  readonly hears?: readonly string[] | undefined;
}

/** They must be a majority of all voters, and one of them must reach enough others, because this member may be their only link. */
export function canDoWithoutMember(able: readonly AbleVoter[], voterCount: number): boolean {
  const couldLead = ({ id, hears }: AbleVoter): boolean =>
    able.filter((other) => other.id === id || (hears?.includes(other.id) ?? true)).length >=
    quorumOf(voterCount);
  return able.some(couldLead);
}
