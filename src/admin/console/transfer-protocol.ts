/** The calls that write keys, and those that prepare a write or an export. The page makes one call for each transaction. */
import type { FileEntry } from '../key-file/index.ts';

/** The items of one call. etcd allows 128 operations in a transaction by default, and a rename takes two for each key. */
export const BATCH_KEYS_MAX = 100;
export const MOVE_KEYS_MAX = 64;

/** One key, or all keys with a prefix. */
export interface Scope {
  readonly key: string;
  readonly isPrefix: boolean;
}

interface CurrentValue {
  /** Absent if it is masked. */
  readonly text?: string | undefined;
  readonly size: number;
  readonly isCut: boolean;
  readonly revision: number;
}

/** Where a scan goes on. The first page has an empty `start` and revision 0, and the last one returns an empty `next`. */
export interface ScanPlace {
  readonly start: string;
  readonly revision: number;
  readonly limit: number;
}

export interface Scanned {
  readonly next: string;
  readonly revision: number;
  readonly limit: number;
  readonly remaining: number;
}

export interface TransferCalls {
  export: [ScanPlace & { prefix: string; reveal: boolean }, ExportPage];
  /** The first `shown` keys that differ come with their current value, and the others with its size. */
  compare: [{ entries: readonly FileEntry[]; shown: number }, { comparisons: Comparison[] }];
  planMove: [ScanPlace & Scope & { to: string }, Scanned & { moves: MoveRow[] }];
  rights: [Record<string, never>, Rights];
  /** Whether Changes could restore the prefix after its deletion. */
  undoable: [{ prefix: string }, { fits: boolean }];

  /**
   * Each key is written only if it still has that `modRevision`, where 0 means that it does not exist. An entry without
   * a lease keeps the key's own. If an entry's lease has ended, nothing is written unless `detach` is set. `ttl` gives
   * all entries a new lease of that many seconds.
   */
  put: [
    { entries: (FileEntry & { modRevision: number })[]; detach?: boolean; ttl?: number },
    { succeeded: boolean; isLeaseGone: boolean },
  ];
  /** Nothing is deleted if a key in the scope was written after `revision`, unless `force` is set. */
  delete: [
    Scope & { revision: number; force?: boolean },
    { succeeded: boolean; revision: number; deleted: number },
  ];
  move: [
    { entries: { key: string; modRevision: number; to: string; toModRevision: number }[]; isCopy: boolean },
    { succeeded: boolean },
  ];
}

/** An absent `end` is no end. */
type Span = { readonly start: string; readonly end?: string | undefined };

/** What the user's roles allow. Both lists are absent if the cluster cannot tell. */
export interface Rights {
  readonly readable?: readonly Span[];
  /** The keys that the user may read and write. The console needs both, because it guards each write. */
  readonly changeable?: readonly Span[];
}

export interface ExportPage extends Scanned {
  readonly entries: readonly FileEntry[];
  /** The number of masked keys that were left out. */
  readonly withheld: number;
  readonly restricted: boolean;
}

export interface Comparison {
  readonly kind: 'create' | 'change' | 'equal';
  readonly modRevision: number;
  readonly isLeaseGone: boolean;
  readonly before?: CurrentValue | undefined;
}

export interface MoveRow {
  readonly key: string;
  readonly to: string;
  /** See `PlannedMove`. */
  readonly overlap?: 'arrived' | 'chained' | undefined;
  readonly modRevision: number;
  /** The bytes of its value and of both names. */
  readonly bytes: number;
  readonly hasLease: boolean;
  /** True if the value is masked now, and would not be under its new name. */
  readonly losesMask: boolean;
  /** The key that has the new name already. */
  readonly occupant?: { readonly modRevision: number; readonly hasLease: boolean } | undefined;
  readonly isEqual: boolean;
}
