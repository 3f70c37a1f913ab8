/** Options of operations on keys, in addition to those of every request, and the rules that check them. */
import type { Compare } from '../../../rpc/wire/index.ts';
import { EXPIRES, GUARDS, NARROWS, OptionRules, SELECTS_KEYS, SELECTS_REVISION } from '../checks/options.ts';
import {
  BOOLEAN,
  COUNT,
  checkValue,
  isObject,
  KEY,
  LEASE,
  LIMIT,
  oneOf,
  rule,
  SECONDS,
  SIGNAL,
} from '../checks/values.ts';
import { CALL_RULES, type CallOptions } from '../engine/call-options.ts';
import type { Draft } from '../rpc/draft.ts';
import type { Key } from './key.ts';

export interface GetOptions extends CallOptions {
  /** Reads the state at this revision. Default: the current one. */
  readonly revision?: number | undefined;
  /** Lets the member answer from its own state. That is faster and works without a leader, but the result may be stale. */
  readonly serializable?: boolean | undefined;
}

/** A lease, or its id. */
export type LeaseLike = bigint | { readonly id: bigint };

/** A lock, a leadership or a permit that guards a write. */
export interface Fence {
  readonly key: string;
  readonly isHeld: boolean;
  readonly lease: { readonly id: bigint };
  readonly condition: Draft<Compare>;
}

export interface FencedOptions extends CallOptions {
  /**
   * Writes only while this lock or leadership is held. Otherwise the call rejects with a `LeaseLostError`.
   * `undefined` is refused, because that is what `tryLock` gives for a lock that another client holds.
   */
  readonly fence?: Fence;
}

export interface UpdateOptions extends FencedOptions {
  /** Attaches the key to this lease. The key is deleted when the lease ends. */
  readonly lease?: LeaseLike | undefined;
  /** Deletes the key after this many seconds. The client grants a lease for it and does not renew it. */
  readonly ttl?: number | undefined;
}

export interface PutOptions extends UpdateOptions {
  /** Keeps the key's current lease; the key must exist. By default a put detaches the key from its lease. */
  readonly keepLease?: boolean | undefined;
  /** Also returns the entry that was overwritten. */
  readonly previous?: boolean | undefined;
  /**
   * Writes only if this is the key's `modRevision`; 0 means that the key must not exist. Otherwise: `ConflictError`.
   * `undefined` is refused.
   */
  readonly ifRevision?: number;
}

export interface DeleteOptions extends FencedOptions {
  /** Also returns the entry that was deleted. */
  readonly previous?: boolean | undefined;
  /** Deletes only if this is the key's `modRevision`. Otherwise: `ConflictError`. `undefined` is refused. */
  readonly ifRevision?: number;
}

/** Selects some keys of a keyspace. A key must satisfy all options that are given. */
export interface RangeOptions {
  /** Only keys that start with this. */
  readonly startsWith?: Key | undefined;
  /** Only this key and those after it. */
  readonly from?: Key | undefined;
  /** Only keys before this one. */
  readonly to?: Key | undefined;
}

export interface DeleteAllOptions extends FencedOptions, RangeOptions {}

export interface ListOptions extends GetOptions, RangeOptions {
  /** The maximum number of entries. As in etcd, 0 means no limit. */
  readonly limit?: number | undefined;
  /** Default: `key`. Any other order is fetched in a single response. */
  readonly sortBy?: 'key' | 'version' | 'createRevision' | 'modRevision' | 'value' | undefined;
  readonly order?: 'ascending' | 'descending' | undefined;
  /** Only keys whose last put was at this revision or later. */
  readonly minModRevision?: number | undefined;
  /** Only keys whose last put was at this revision or earlier. */
  readonly maxModRevision?: number | undefined;
}

export interface WatchOptions {
  /** Ends the watch with a `CancelledError`. */
  readonly signal?: AbortSignal | undefined;
  /** The first revision to report. Default: the one after the watch has started. */
  readonly from?: number | undefined;
  /** Also reports the entry before each change. */
  readonly previous?: boolean | undefined;
  /** Reports only this type of change. */
  readonly only?: 'put' | 'delete' | undefined;
  /** Watches only keys that start with this. */
  readonly startsWith?: Key | undefined;
  /** Watches only this key. */
  readonly key?: Key | undefined;
}

export interface FollowOptions {
  /** Ends the map. */
  readonly signal?: AbortSignal | undefined;
  /** Follows only keys that start with this. */
  readonly startsWith?: Key | undefined;
}

export function leaseId(lease: LeaseLike | undefined): bigint {
  if (lease === undefined) return 0n;
  checkValue('the lease', lease, LEASE);
  return typeof lease === 'bigint' ? lease : lease.id;
}

export const FENCE = rule(
  'a lock or a leadership itself',
  (value) => isObject(value) && isObject(value['condition']) && 'isHeld' in value,
);

export const RANGE_RULES = { startsWith: KEY, from: KEY, to: KEY };
const GET_RULES = { ...CALL_RULES, revision: COUNT, serializable: BOOLEAN };
const FENCED_RULES = { ...CALL_RULES, fence: FENCE };
const UPDATE_RULES = { ...FENCED_RULES, lease: LEASE, ttl: SECONDS };
const ORDER_RULES = {
  sortBy: oneOf('key', 'version', 'createRevision', 'modRevision', 'value'),
  order: oneOf('ascending', 'descending'),
};
const ORDERS = ['sort', 'sortOrder', 'sortTarget', 'reverse', 'desc', 'descending'];

export const GET_OPTIONS = new OptionRules(GET_RULES, SELECTS_KEYS, SELECTS_REVISION);
export const UPDATE_OPTIONS = new OptionRules(UPDATE_RULES, GUARDS, EXPIRES, SELECTS_REVISION);
export const TRANSACTION_OPTIONS = new OptionRules(FENCED_RULES, GUARDS, EXPIRES, SELECTS_REVISION);
export const TXN_OPTIONS = new OptionRules(CALL_RULES, GUARDS, EXPIRES, SELECTS_REVISION);
export const PUT_OPTIONS = new OptionRules(
  { ...UPDATE_RULES, keepLease: BOOLEAN, previous: BOOLEAN, ifRevision: COUNT },
  GUARDS,
  EXPIRES,
  SELECTS_REVISION,
);
export const DELETE_OPTIONS = new OptionRules(
  { ...FENCED_RULES, previous: BOOLEAN, ifRevision: COUNT },
  SELECTS_KEYS,
  SELECTS_REVISION,
  GUARDS,
  EXPIRES,
);
export const DELETE_ALL_OPTIONS = new OptionRules(
  { ...FENCED_RULES, ...RANGE_RULES },
  NARROWS,
  SELECTS_KEYS,
  SELECTS_REVISION,
  GUARDS,
  EXPIRES,
);
export const LIST_OPTIONS = new OptionRules(
  {
    ...GET_RULES,
    ...RANGE_RULES,
    ...ORDER_RULES,
    limit: LIMIT,
    minModRevision: COUNT,
    maxModRevision: COUNT,
  },
  SELECTS_KEYS,
  SELECTS_REVISION,
  ORDERS,
);
export const WATCH_OPTIONS = new OptionRules(
  { signal: SIGNAL, from: COUNT, previous: BOOLEAN, only: oneOf('put', 'delete'), startsWith: KEY, key: KEY },
  SELECTS_KEYS,
  SELECTS_REVISION,
  ['noPut', 'noDelete', 'type'],
);
export const FOLLOW_OPTIONS = new OptionRules(
  { signal: SIGNAL, startsWith: KEY },
  SELECTS_KEYS,
  SELECTS_REVISION,
);

/** For the parts of a transaction, which support few options. */
export function partOptions(rules: ConstructorParameters<typeof OptionRules>[0]): OptionRules {
  return new OptionRules(rules, NARROWS, SELECTS_KEYS, SELECTS_REVISION, GUARDS, EXPIRES, ORDERS);
}
