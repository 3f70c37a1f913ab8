/** A network that is cut into groups, where members hear only those of their own. */
import type { CutView, MemberView } from '../../../src/simulation/lab/index.ts';
import { stateOf } from './member-look.ts';

export interface Group {
  readonly members: readonly number[];
  /** Voters of the group that run, all voters of the cluster, and how many decide. */
  readonly running: number;
  readonly voters: number;
  readonly canCommit: boolean;
}

/** More than that are no halves any more, but single members. */
const GROUPS_MAX = 3;

/** The groups of a clean partition, in order of their first members; one group: there is none. */
export function groupsOf(cuts: readonly CutView[], ids: readonly number[]): readonly (readonly number[])[] {
  if (cuts.length === 0) return [ids];
  const isCut = new Set(cuts.map(({ from, to }) => `${from} ${to}`));
  const hears = (a: number, b: number): boolean => !isCut.has(`${a} ${b}`) || !isCut.has(`${b} ${a}`);
  const groups: number[][] = [];
  for (const id of ids) {
    const touched = groups.filter((group) => group.some((other) => hears(id, other)));
    const joined = [...touched.flat(), id].sort((a, b) => a - b);
    for (const group of touched) groups.splice(groups.indexOf(group), 1);
    groups.push(joined);
  }
  const isClean = groups.every((group) =>
    group.every((a) => group.every((b) => a === b || !(isCut.has(`${a} ${b}`) || isCut.has(`${b} ${a}`)))),
  );
  if (!isClean || groups.length > GROUPS_MAX) return [ids];
  return groups.sort((a, b) => a[0]! - b[0]!);
}

/** True if a group could commit: a majority of the voters runs in it, of both configurations while there are two. */
export function describeGroup(ids: readonly number[], members: readonly MemberView[]): Group {
  const newest = members.reduce((a, b) => (b.configuration.voters.length > 0 && b.commit > a.commit ? b : a));
  const { voters, votersOutgoing } = newest.configuration;
  const runs = (id: number): boolean => ids.includes(id) && stateOf(members[id - 1]!) === 'up';
  const hasMajority = (of: readonly number[]): boolean => of.filter(runs).length > of.length / 2;
  return {
    members: ids,
    running: voters.filter(runs).length,
    voters: voters.length,
    canCommit: hasMajority(voters) && (votersOutgoing.length === 0 || hasMajority(votersOutgoing)),
  };
}
