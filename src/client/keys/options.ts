/** Options of operations on keys, beside those of every request. */
import type { CallOptions } from '../engine/call-options.js';
import type { Key } from './key.js';

export interface GetOptions extends CallOptions {
  /** As it was then. Default: the present revision. */
  readonly revision?: number | undefined;
  /** Whichever member is asked answers by itself: faster, and possibly old. */
  readonly serializable?: boolean | undefined;
}

/** A lease, or its id. */
export type LeaseLike = bigint | { readonly id: bigint };

export interface PutOptions extends CallOptions {
  /** The key ends with it. */
  readonly lease?: LeaseLike | undefined;
  /** Keep the lease that the key has; it must exist. */
  readonly keepLease?: boolean | undefined;
  /** Answer with the entry before this one. */
  readonly previous?: boolean | undefined;
  /** Write only if the key's `modRevision` is this one, 0 for a key that does not exist; else a `ConflictError`. */
  readonly ifRevision?: number | undefined;
}

export interface DeleteOptions extends CallOptions {
  readonly previous?: boolean | undefined;
  readonly ifRevision?: number | undefined;
}

export interface ListOptions extends GetOptions {
  /** At most so many. */
  readonly limit?: number | undefined;
  /** Default: by key. Anything else is sorted by the server in one piece. */
  readonly sortBy?: 'key' | 'version' | 'createRevision' | 'modRevision' | 'value' | undefined;
  readonly order?: 'ascending' | 'descending' | undefined;
  /** Only keys that begin so, below the prefix. */
  readonly startsWith?: Key | undefined;
  /** From this key on. */
  readonly from?: Key | undefined;
  /** Up to this key, without it. */
  readonly to?: Key | undefined;
  /** Only what was put at this revision or later. */
  readonly minModRevision?: number | undefined;
  readonly maxModRevision?: number | undefined;
}

export interface WatchOptions {
  readonly signal?: AbortSignal | undefined;
  /** The first revision whose changes are wanted. Default: what comes after the watch stands. */
  readonly from?: number | undefined;
  /** Tell what was there before each change. */
  readonly previous?: boolean | undefined;
  readonly only?: 'put' | 'delete' | undefined;
  readonly startsWith?: Key | undefined;
  /** This key alone. */
  readonly key?: Key | undefined;
}

export interface FollowOptions {
  /** Ends it. */
  readonly signal?: AbortSignal | undefined;
  readonly startsWith?: Key | undefined;
}

export function leaseId(lease: LeaseLike | undefined): bigint {
  if (lease === undefined) return 0n;
  return typeof lease === 'bigint' ? lease : lease.id;
}
