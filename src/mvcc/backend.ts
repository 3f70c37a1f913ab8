/**
 * The store's durable home: a few ordered tables of byte strings. The port is owned here, its implementations are
 * `storage/backend/memory-backend.ts` (simulator, browser) and `node/lmdb/backend.ts`; one conformance suite holds both.
 *
 * Reads see committed transactions only: writers keep an overlay of what is not committed yet.
 */
export const TABLES = ['key', 'meta', 'lease', 'auth', 'members', 'alarm'] as const;
export type Table = (typeof TABLES)[number];

export interface BackendReader {
  /** The value, as a view that is valid until the next call on this backend; undefined if absent. */
  get(table: Table, key: Uint8Array): Uint8Array | undefined;
  /**
   * Visits records with `from <= key < to` (no upper bound if undefined) in key order until `visit` returns false.
   * Views are valid only during the visit.
   */
  scan(
    table: Table,
    from: Uint8Array,
    to: Uint8Array | undefined,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
  ): void;
}

export interface BackendTransaction {
  /** `key` and `value` must stay unchanged until the transaction has committed. */
  put(table: Table, key: Uint8Array, value: Uint8Array): void;
  /** {@link put} of the record `buf[start, end)` of the table `key`, without a view for each, where that is worthwhile. */
  putRevision?(
    main: number,
    sub: number,
    isDelete: boolean,
    buf: Uint8Array,
    start: number,
    end: number,
  ): void;
  /** The value has at least `valueBytesMin` bytes, which may spare the backend a search. */
  delete(table: Table, key: Uint8Array, valueBytesMin?: number): void;
}

export interface Backend extends BackendReader {
  /**
   * Runs `fill` at once and commits all it wrote as one atomic, durable transaction. Resolves when it is on disk.
   * Transactions commit in call order; several may be outstanding. A rejection is fatal to the member.
   */
  commit(fill: (tx: BackendTransaction) => void): Promise<void>;
  /**
   * {@link commit} of more than should be written in one turn: `fill` is called in turns of its own until it returns false, and all
   * of it is one atomic transaction all the same. But for the last time it only puts records of the table `key`, behind all that are
   * there. Nothing else may be committed meanwhile. An implementation without it takes everything at once.
   */
  readonly commitInParts?: ((fill: (tx: BackendTransaction) => boolean) => Promise<void>) | undefined;
  /** A consistent view of what is committed now. Hold it for seconds at the most: it keeps old pages alive. */
  snapshot(): BackendSnapshot;
  /** Bytes of the file, and those of them that hold live data. */
  size(): { readonly allocatedBytes: number; readonly inUseBytes: number };
  close(): Promise<void>;
}

/** The first records of the table `key`, as far as their lengths are known without reading them. */
export interface KnownRecords {
  /** Shows the next ones and returns the key of the last, valid until the next call. Undefined once no more are known. */
  showMore(visit: (key: Uint8Array, valueBytes: number) => void): Uint8Array | undefined;
}

/** Values up to this length are whole in an outline, too. */
export const OUTLINED_BYTES_MAX = 2048;

export interface BackendSnapshot extends BackendReader {
  /** The same records for callers that need only their lengths: its scans do not read long values, which have any content. */
  readonly outline?: BackendReader | undefined;
  /** Of a view that the store has made. For one pass. */
  readonly known?: KnownRecords | undefined;
  close(): void;
}

/**
 * Another state that is gathered beside a backend's own, to take its place as a whole. What is read from it is what was
 * committed to it.
 */
export interface StagedBackend extends BackendReader {
  /** As {@link Backend.commit}. Its transactions are as durable as the backend's own. */
  commit(fill: (tx: BackendTransaction) => void): Promise<void>;
  /**
   * Makes this the backend's content, at once and for good: a crash in the next moment finds it done. Nothing may be
   * outstanding here. What is outstanding at the backend itself is lost with its content, though its promises are
   * settled as if it were not; snapshots of the old content stay readable until they are closed.
   * @throws DiskError with the old content in place.
   */
  promote(): void;
  /** Removes it, if it was not promoted. */
  discard(): Promise<void>;
}

/** A backend whose content can be replaced in one step, as a snapshot from the leader demands. */
export interface ReplaceableBackend extends Backend {
  /** Begins to stage a state; one at a time, and one that a crash left behind is dropped. */
  stage(): Promise<StagedBackend>;
  /** The state that an earlier run has staged and not promoted, complete or not, if any. Once, at start. */
  leftover(): Promise<StagedBackend | undefined>;
}
