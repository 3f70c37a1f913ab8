/**
 * The recipe behind locks, elections and semaphores. It is the one that etcd's Go client and its lock service use, so they all
 * exclude one another: each candidate creates a key with its lease, and the oldest keys go first.
 */
import { concatBytes, decodeUtf8, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { type KeyValue, SortOrder, SortTarget } from '../../../rpc/wire/index.ts';
import type { Deadline } from '../engine/deadline.ts';
import { ConflictError, LeaseLostError } from '../errors.ts';
import type { ClientContext } from '../keys/context.ts';
import { encodeKey, type KeyRange, quoted, rangeOfKey, rangeOfPrefix } from '../keys/key.ts';
import type { Claim } from './claim.ts';
import { nextEvent } from './key-events.ts';
import type { Tenure } from './tenure.ts';

export interface Line {
  /** The key of the new candidate. */
  readonly key: Uint8Array;
  /** True if the key ends in a {@link uniqueName}. */
  readonly isUnique?: boolean;
  readonly value?: Uint8Array;
  /** Older keys with this prefix are ahead of the candidate. */
  readonly rivals: Uint8Array;
  /** The number of holders at a time, which is stored as the value. Default: 1. */
  readonly limit?: number;
}

export function below(name: Uint8Array, rest: string): Uint8Array {
  return concatBytes([name, encodeKey(`/${rest}`)]);
}

/** Digits that start with the time, like the nanoseconds that Go's recipes use, and that no other client will choose. */
export function uniqueName({ engine }: ClientContext): string {
  const { clock, random } = engine.ports;
  return [
    Math.floor(clock.wallTime()),
    ...[...random.bytes(8)].map((byte) => String(byte).padStart(3, '0')),
  ].join('');
}

/** The line of a lock or an election. */
export function lineOf(name: Uint8Array, { lease }: Tenure): Line {
  return { key: below(name, lease.id.toString(16)), rivals: below(name, '') };
}

/** Joins the line. Resolves with true when it is the candidate's turn; with false if it is not and `isPatient` is false. */
export async function standInLine(
  tenure: Tenure,
  line: Line,
  deadline: Deadline,
  isPatient: boolean,
): Promise<boolean> {
  const { limit } = line;
  const claim = tenure.claim(line.key);
  const value = limit === undefined ? (line.value ?? EMPTY_BYTES) : encodeKey(String(limit));
  if ((await claim.take(value, deadline, line.isUnique)) !== undefined) {
    throw new ConflictError(`the key ${quoted(line.key)} already exists and is not attached to this lease`);
  }
  const rivals = rangeOfPrefix(line.rivals);
  for (;;) {
    const ahead = await look(tenure, claim, rivals, limit ?? 1, deadline);
    if (limit !== undefined) checkLimit(ahead, limit);
    if (ahead.length < (limit ?? 1)) return true;
    if (!isPatient) return false;
    tenure.lease.isWorthRenewing = async (rpc) =>
      (await rpc.kv.range(aheadOf(claim, rivals, limit ?? 1))).kvs.length >= (limit ?? 1);
    // Watching only the predecessor wakes one candidate for each release.
    const watched = ahead.length === 1 ? rangeOfKey(ahead[0]!.key) : rivals;
    await nextEvent(tenure.context, 'delete', watched, tenure.revision + 1, deadline.signal);
  }
}

function aheadOf(claim: Claim, rivals: KeyRange, limit: number) {
  return {
    ...rivals,
    maxCreateRevision: claim.createRevision - 1,
    sortTarget: SortTarget.CREATE,
    sortOrder: SortOrder.DESCEND,
    limit,
  };
}

/** The nearest keys ahead of the claim, read together with the claim itself. */
async function look(
  tenure: Tenure,
  claim: Claim,
  rivals: KeyRange,
  limit: number,
  deadline: Deadline,
): Promise<readonly KeyValue[]> {
  const success = [{ requestRange: { key: claim.key } }, { requestRange: aheadOf(claim, rivals, limit) }];
  const { header, responses } = await deadline.retry((options) =>
    tenure.context.rpc.kv.txn({ success }, options),
  );
  if (!claim.isIntact(responses[0]?.responseRange?.kvs[0])) throw deleted(tenure, claim);
  tenure.revision = header?.revision ?? 0;
  return responses[1]?.responseRange?.kvs ?? [];
}

function deleted({ lease }: Tenure, { key }: Claim): Error {
  return new LeaseLostError(lease.id, `the key ${quoted(key)} was deleted before it was acquired`);
}

function checkLimit(ahead: readonly KeyValue[], limit: number): void {
  for (const { key, value } of ahead) {
    const theirs = decodeUtf8(value) || '1';
    if (theirs === String(limit)) continue;
    throw new ConflictError(
      `the semaphore's limit is ${limit} in this call, but ${theirs} for ${quoted(key)}: all its users must pass the same limit`,
    );
  }
}

/** Creates a key that only one client can have. Resolves like {@link standInLine}. */
export async function takeKey(
  tenure: Tenure,
  key: Uint8Array,
  deadline: Deadline,
  isPatient: boolean,
): Promise<boolean> {
  const claim = tenure.claim(key);
  for (;;) {
    const takenAt = await claim.take(EMPTY_BYTES, deadline);
    if (takenAt === undefined) break;
    if (!isPatient) return false;
    await nextEvent(tenure.context, 'delete', rangeOfKey(key), takenAt + 1, deadline.signal);
  }
  // Earlier claims may have been deleted during the wait.
  const success = tenure.claims.map((each) => ({ requestRange: { key: each.key } }));
  const { header, responses } = await deadline.retry((options) =>
    tenure.context.rpc.kv.txn({ success }, options),
  );
  const lost = tenure.claims.find((each, i) => !each.isIntact(responses[i]?.responseRange?.kvs[0]));
  if (lost !== undefined) throw deleted(tenure, lost);
  tenure.revision = header?.revision ?? 0;
  return true;
}
