/** The messages of quoinpb.Inspection that describe a member's state and its membership of a cluster. */
import { bool, int64, message, repeated, string } from './field.ts';
import { MessageType } from './message.ts';

/**
 * The path at which a member's client port serves its condition as JSON. It needs no credentials, and responds even
 * while the member does not serve requests.
 */
export const CONDITION_PATH = '/quoin/condition';

/** What a process knows about its own state and membership. IDs are in hexadecimal, and empty if it has none. */
export interface MemberCondition {
  readonly name: string;
  /** `starting`, `waiting`, `repairing` or `serving`. */
  readonly phase: string;
  /** Why the member is waiting or repairing, or what its autopilot cannot do, and what the operator can do about it. */
  readonly reason: string;
  readonly clusterId: string;
  readonly memberId: string;
  /** The ID of the cluster incarnation, which tells apart separate clusters that have the same cluster ID. */
  readonly history: string;
  /** The number of desired members. 0 without the autopilot. */
  readonly wantedCount: number;
  /** A digest of the list of desired members. Equal lists have equal digests. */
  readonly wantedDigest: string;
  /** The desired members as `NAME=URL`. Empty unless the caller has the root role. */
  readonly wanted: readonly string[];
  /** True if it was started with `--force-new-cluster`. */
  readonly forced: boolean;
  /** Those of the last minute. */
  readonly conflicts: readonly MemberConflict[];
  /** The number of preserved data directories in its `copies/` directory. */
  readonly copies: number;
  readonly copyBytes: number;
  /** How many repairs and new IDs it has needed in short succession. */
  readonly recoveries: number;
  /** The memory that the member needs to serve again. 0 unless it has stopped serving for lack of memory. */
  readonly memoryNeededBytes: number;
  /** The step of an unfinished rotation of the secret that it has taken: `trust`, `present` or `drop`. It is `contradicted` if its cluster file has other secrets, and otherwise empty. */
  readonly rotation: string;
}
export const MemberCondition: MessageType<MemberCondition> = new MessageType('quoinpb.MemberCondition', {
  name: string(1),
  phase: string(2),
  reason: string(3),
  clusterId: string(4, 'cluster_id'),
  memberId: string(5, 'member_id'),
  history: string(6),
  wantedCount: int64(7, 'wanted_count'),
  wantedDigest: string(8, 'wanted_digest'),
  wanted: repeated(string(9)),
  forced: bool(10),
  conflicts: repeated(message(11, () => MemberConflict)),
  copies: int64(12),
  copyBytes: int64(13, 'copy_bytes'),
  recoveries: int64(14),
  memoryNeededBytes: int64(15, 'memory_needed_bytes'),
  rotation: string(16),
});

/** Another process with which a member must not work. */
export interface MemberConflict {
  /** `history`, `cluster`, `twin` or `replaced`. */
  readonly kind: string;
  /** Empty unless the caller has the root role. */
  readonly text: string;
}
export const MemberConflict: MessageType<MemberConflict> = new MessageType('quoinpb.MemberConflict', {
  kind: string(1),
  text: string(2),
});

/** Checks a value that came as JSON from another process. Returns undefined if it is no condition. */
export function asCondition(value: unknown): MemberCondition | undefined {
  const isLike = (model: object, given: unknown): boolean =>
    Object.entries(model).every(([key, zero]) => {
      const field = (given as Record<string, unknown> | null | undefined)?.[key];
      if (typeof zero === 'number') return Number.isSafeInteger(field);
      return Array.isArray(zero) ? Array.isArray(field) : typeof field === typeof zero;
    });
  // Release 0.10 reports no rotation.
  const condition = { rotation: '', ...(value as object) } as MemberCondition;
  if (!isLike(MemberCondition.create({}), condition)) return undefined;
  const isValid =
    condition.wanted.every((each) => typeof each === 'string') &&
    condition.conflicts.every((each) => isLike(MemberConflict.create({}), each));
  return isValid ? condition : undefined;
}
