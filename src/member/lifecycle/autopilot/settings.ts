/** The members that the autopilot is told to have. */

import { includesUrl } from '../../../base/stdx/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';

/** Sorted peer URLs by member name. */
export type MemberList = ReadonlyMap<string, readonly string[]>;

export interface AutopilotSettings {
  readonly name: string;
  /** This member's own peer URLs, sorted. */
  readonly peerUrls: readonly string[];
  /** The possible members in order, at the start of the process. */
  readonly candidates: MemberList;
  /** Returns them as they are now, as the same object while they do not change, or undefined if their file is invalid. */
  readonly reload?: (() => MemberList | undefined) | undefined;
  /** Defined if the cluster has no list. The only candidate is then this member, and these peer URLs may lead to the others. */
  readonly knownUrls?: readonly string[] | undefined;
  /** How many of the candidates are desired members, which may change at any time. Without it, all of them are. */
  readonly size?: (() => number) | undefined;
  readonly token: string;
  /** False if the settings say that the cluster exists already. */
  readonly mayFound: boolean;
  readonly maxLearners: number;
  readonly electionMs: number;
}

export function urlsOf(list: MemberList): string[] {
  return [...list.values()].flat().sort();
}

export function hasUrlIn({ peerUrls }: ClusterMember, urls: readonly string[]): boolean {
  return peerUrls.some((url) => includesUrl(urls, url));
}

/** A member has no name until it has started, and it may have moved since. */
export function isWanted(wanted: MemberList, member: ClusterMember): boolean {
  return wanted.has(member.name) || hasUrlIn(member, urlsOf(wanted));
}

/** Names a member in the log. */
export function labelOf({ id, name, peerUrls }: ClusterMember): string {
  return `${name || peerUrls.join()} (${id.toString(16)})`;
}
