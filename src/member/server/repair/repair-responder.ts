/** What a member offers to a damaged peer. */
import type { LogOutline } from '../incarnation/log-outline.ts';

/** What a member that takes part in Raft says about itself and its cluster. */
export interface ServingStatus {
  readonly kind: 'serving';
  readonly id: bigint;
  readonly term: number;
  readonly leader: bigint;
  readonly voters: readonly bigint[];
  readonly members: readonly { readonly id: bigint; readonly peerUrls: readonly string[] }[];
  readonly removed: readonly bigint[];
  readonly history?: string | undefined;
  readonly outline?: LogOutline | undefined;
  readonly databaseBytes?: number | undefined;
}

export interface RepairRequest {
  readonly member: bigint;
  /** Identifies this repair, so that a snapshot that was meant for an earlier one is rejected. */
  readonly ticket: string;
  /** The lowest applied index that is of use. */
  readonly indexMin: number;
  /** Set if the member has lost its log. Only the leader of this term may then help. */
  readonly leaderTerm?: number | undefined;
}

export interface RepairResponder {
  status(): ServingStatus;
  /** Calls back with the reason why no snapshot will be sent, or with undefined. */
  help(request: RepairRequest, done: (refusal: string | undefined) => void): void;
}
