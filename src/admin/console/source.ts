/** Where the console gets its facts: from the member that serves it, or from the client of `quoinctl console`. */
import type { CallOptions, Rpcs } from '../../clients/client/index.ts';
import type { Facts, MemberFacts, Rejection } from '../doctor/index.ts';
import type { InspectedRpcs } from '../inspect/index.ts';

export type ConsoleRpcs = InspectedRpcs & Pick<Rpcs, 'cluster' | 'maintenance'>;

export interface Observation {
  readonly facts: Facts;
  readonly electionMs: number;
  /** The member that serves the console, if one does. */
  readonly self?: bigint;
  /** True if the source's own user is known to lack the root role. */
  readonly lacksRoot?: boolean | undefined;
  /** Set if the source's own authentication fails, although the members report their status. */
  readonly rejection?: Rejection | undefined;
}

export interface Source {
  /** Resolves within about a second, whatever the state of the cluster. */
  observe(): Promise<Observation>;
  /** Returns a text that changes with the leader, the members, their connections and the alarms. It costs almost nothing. */
  readonly fingerprint?: () => string;
  /** The calls of a user, who was last seen at that address. The cluster checks the permissions. */
  rpcsOf(user: string | undefined, addressOf: () => string): ConsoleRpcs;
  noteLogin?(user: string | undefined, address: string, isAdmitted: boolean): void;
  /** Returns the options that send a request to this member, or undefined if that is not possible. */
  optionsFor(member: MemberFacts): CallOptions | undefined;
  /** Returns a command of `quoinctl` for this cluster, as it is to be typed. */
  lineOf(command: string, user: string | undefined): string;
  /** The user whose credentials the source itself has. */
  readonly user?: string | undefined;
  /** The user that the source's client certificate names. */
  readonly certificateUser?: string | undefined;
  /** Present if visitors log in as the cluster's users. */
  readonly users?: Users;
}

/** The users as one member has stored them locally. They can be read without a majority. */
export interface Users {
  readonly isEnabled: boolean;
  /** Resolves to true once the local data is known to be current, or to false if no majority confirms that in time. */
  catchUp(): Promise<boolean>;
  hasPassword(name: string, password: string): Promise<boolean>;
  /** Returns a text that changes with the user's password, or undefined if there is no such user. */
  stampOf(name: string): string | undefined;
  isRoot(name: string): boolean;
}
