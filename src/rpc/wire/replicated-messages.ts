/** Messages that members replicate among themselves and that no client sends. The field numbers are fixed forever. */
import { bool, type EnumType, enumeration, int64, repeated, string, uint64Id } from './field.ts';
import { MessageType } from './message.ts';

/** A member's announcement of itself once it has started. */
export interface MemberAttributes {
  readonly memberId: bigint;
  readonly name: string;
  readonly clientUrls: readonly string[];
}
export const MemberAttributes: MessageType<MemberAttributes> = new MessageType('quoin.MemberAttributes', {
  memberId: uint64Id(1, 'member_id'),
  name: string(2),
  clientUrls: repeated(string(3, 'client_urls')),
});

/**
 * The context of a conf change, which is opaque to raft. The first five fields match etcdserverpb.Member,
 * which was once the context of a cluster's first conf changes.
 */
export interface MemberChange {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
  /** As in a replicated request; 0 if no caller waits. */
  readonly requestId: number;
  /** Set if adding a voter is meant to promote a learner. */
  readonly isPromotion: boolean;
  /** The number of learners allowed after a learner is added. */
  readonly learnersMax: number;
  /**
   * A {@link MemberChangeVerdict}. Only the leader can make this decision, so it is replicated with the
   * change.
   */
  readonly verdict: number;
}
export const MemberChangeVerdict = { NONE: 0, LEARNER_NOT_READY: 1, NOT_ENOUGH_STARTED: 2 } as const;
export type MemberChangeVerdict = (typeof MemberChangeVerdict)[keyof typeof MemberChangeVerdict];
const MEMBER_CHANGE_VERDICT: EnumType = {
  protoName: 'quoin.MemberChange.Verdict',
  values: MemberChangeVerdict,
};
export const MemberChange: MessageType<MemberChange> = new MessageType('quoin.MemberChange', {
  id: uint64Id(1, 'ID'),
  name: string(2),
  peerUrls: repeated(string(3, 'peerURLs')),
  clientUrls: repeated(string(4, 'clientURLs')),
  isLearner: bool(5),
  requestId: int64(16, 'request_id'),
  isPromotion: bool(17, 'is_promotion'),
  learnersMax: int64(18, 'learners_max'),
  verdict: enumeration(19, MEMBER_CHANGE_VERDICT),
});

/** The version all members can speak. */
export interface ClusterVersion {
  /** `major.minor.patch`. */
  readonly version: string;
}
export const ClusterVersion: MessageType<ClusterVersion> = new MessageType('quoin.ClusterVersion', {
  version: string(1),
});

/** True while a downgrade of the cluster is in progress. */
export interface DowngradeTarget {
  readonly enabled: boolean;
  readonly version: string;
}
export const DowngradeTarget: MessageType<DowngradeTarget> = new MessageType('quoin.DowngradeTarget', {
  enabled: bool(1),
  version: string(2),
});

/** The protocol of all later entries. It is one that Quoin members support besides their own. */
export interface ProtocolChange {
  readonly protocol: string;
}
export const ProtocolChange: MessageType<ProtocolChange> = new MessageType('quoin.ProtocolChange', {
  protocol: string(1),
});

/** The leader's checksum of its keys (HashKV), which the other members compare with their own. */
export interface StateHash {
  readonly revision: number;
  /** The compaction it takes into account; −1: none. */
  readonly compactRevision: number;
  readonly hash: number;
}
export const StateHash: MessageType<StateHash> = new MessageType('quoin.StateHash', {
  revision: int64(1),
  compactRevision: int64(2, 'compact_revision'),
  hash: int64(3),
});

/** A successful authentication. The proposing member has checked the password, and every member learns the token. */
export interface TokenIssue {
  readonly name: string;
  readonly token: string;
  /** Revision of the auth store at which the password was checked, or {@link AS_OF_ENTRY}. */
  readonly authRevision: number;
}
/** The proposer itself checks whether anything has changed since it verified the password. */
export const AS_OF_ENTRY = -1;
export const TokenIssue: MessageType<TokenIssue> = new MessageType('quoin.TokenIssue', {
  name: string(1),
  token: string(2),
  authRevision: int64(3, 'auth_revision'),
});
