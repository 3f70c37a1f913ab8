/**
 * The store's durable storage: a few ordered tables of byte strings. It is implemented by
 * `storage/backend/memory-backend.ts` (simulator, browser) and `node/lmdb/backend.ts`, which share one conformance
 * suite.
 *
 * Reads see only committed transactions. Writers keep their own overlay of uncommitted changes.
 */
import type { Tally } from './tally.ts';

export const TABLES = ['key', 'meta', 'lease', 'auth', 'members', 'alarm'] as const;
export type Table = (typeof TABLES)[number];

/** What a backend with checksums offers besides verifying each read. */
export interface BackendIntegrity {
  /** Reports damage that the caller has found, and returns the error to throw. */
  report(problem: string): Error;
  /** False if the `key` table should hold other records than those in `tally`. */
  hasRevisions(tally: Tally): boolean;
  /** The number of records in the `key` table, or fewer if not all are counted yet. */
  revisionCount(): number;
}

/** Any read may throw DamageError, and may interrupt an attempt (`base/stdx/attempt.ts`). */
export interface BackendReader {
  readonly integrity?: BackendIntegrity | undefined;
  /** Returns the value as a view that is valid until the next call on this backend, or undefined if it is absent. */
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

/** For a revision in the `key` table, a put must add a record that is not there, and a delete must remove one that is. */
export interface BackendTransaction {
  /** `key` and `value` must stay unchanged until the transaction has committed. */
  put(table: Table, key: Uint8Array, value: Uint8Array): void;
  /**
   * An optional faster {@link put} of `buf[start, end)` into the `key` table, which avoids creating a view per record.
   */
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

/** What a backend offers whose reads may have to wait for a disk. None of it changes what a read returns. */
export interface BackendDisk {
  /** The real time in milliseconds. */
  now(): number;
  /** Interrupts an attempt as a `get` would, at less cost. The value has at least `valueBytesMin` bytes. */
  touch(table: Table, key: Uint8Array, valueBytesMin: number): void;
  /** True if a commit can delete this record of the table `key` without reading anything. */
  deletesUnread?(key: Uint8Array): boolean;
  /** How long loads have been in progress without one ending, or 0 if there is none. */
  loadingMs(): number;
  /**
   * Locks a little more of the database in memory, and returns false if all of it is locked. It may be interrupted, and throws if
   * the system refuses.
   */
  lockMore?(): boolean;
  unlock?(): void;
}

export interface BackendSize {
  /** The size of the file, and of its pages that hold records. */
  readonly allocatedBytes: number;
  readonly inUseBytes: number;
  /** The pages in use that several records share. Deletions can leave them mostly empty. */
  readonly leafBytes?: number;
}

export interface Backend extends BackendReader {
  readonly disk?: BackendDisk | undefined;
  /** The number of open views of the current content. */
  readonly snapshotCount?: number;
  /**
   * Runs `fill` at once and commits all it wrote as one atomic, durable transaction. Resolves when it is on disk.
   * Transactions commit in call order; several may be outstanding. A rejection is fatal to the member.
   */
  commit(fill: (tx: BackendTransaction) => void): Promise<void>;
  /**
   * Like {@link commit}, for more data than should be written in one event-loop iteration. `fill` is called once per
   * iteration until it returns false, and the whole is still one atomic transaction. Every call but the last may only
   * append records to the `key` table. Nothing else may be committed in the meantime. Without this method everything is
   * written at once.
   */
  readonly commitInParts?: ((fill: (tx: BackendTransaction) => boolean) => Promise<void>) | undefined;
  /** Returns a consistent view of the committed data. Hold it for seconds at most, because it keeps old pages alive. */
  snapshot(): BackendSnapshot;
  /** This never waits for the disk. */
  size(): BackendSize;
  close(): Promise<void>;
}

/** The leading records of the `key` table whose lengths are known without reading them. */
export interface KnownRecords {
  /** Visits the next records, or returns false if no more are known. It may be interrupted. */
  showMore(visit: (key: Uint8Array, valueBytes: number) => void): boolean;
  /** A key after all records that were shown, and not after any other. */
  readonly rest: Uint8Array;
}

/** Values up to this length, as they are stored, have their real content in an outline. */
export const OUTLINED_BYTES_MAX = 2048;

export interface BackendSnapshot extends BackendReader {
  /**
   * The same records for callers that need only their lengths. Its scans skip long values, whose content is arbitrary.
   */
  readonly outline?: BackendReader | undefined;
  /** Set on views that the store creates. It can be traversed once. */
  readonly known?: KnownRecords | undefined;
  close(): void;
}

/** A second state that is built next to a backend's own and can replace it as a whole. Reads see its committed data. */
export interface StagedBackend extends BackendReader {
  /** As {@link Backend.commit}. Its transactions are as durable as the backend's own. */
  commit(fill: (tx: BackendTransaction) => void): Promise<void>;
  /**
   * Makes this the backend's content, atomically and durably. No commit may be outstanding here. Commits that are
   * outstanding on the backend itself are lost with its content, although their promises settle normally. Snapshots of
   * the old content stay readable until they are closed.
   *
   * @throws DiskError with the old content in place.
   */
  promote(): void;
  /** Removes the staged state, unless it was promoted. */
  discard(): Promise<void>;
}

/** A backend whose content can be replaced atomically, to install a snapshot from the leader. */
export interface ReplaceableBackend extends Backend {
  /** Starts staging a state. Only one can be staged at a time, and one left by a crash is dropped. */
  stage(): Promise<StagedBackend>;
  /**
   * Returns any state that an earlier run staged but did not promote, complete or not. It is called once, at startup.
   */
  leftover(): Promise<StagedBackend | undefined>;
  /** Returns free space to the system while the backend stays in use. Resolves with whether that was worthwhile. */
  defragment?(control?: DefragmentationControl): Promise<boolean>;
}

/** Limits and paces a defragmentation. */
export interface DefragmentationControl {
  readonly memoryBytes: number;
  /**
   * A defragmentation begins only if the disk has free space for this much data. It fails rather than leave less than
   * `spareBytes` free.
   */
  readonly roomBytes: number;
  readonly spareBytes: number;
  /**
   * If true, and a view keeps the old file open, there must also be free disk space to make up for that file's free
   * pages. They cannot be used again until the view is closed.
   */
  readonly keepsRoom?: boolean;
  onBegin(running: RunningDefragmentation): void;
  /** Is called after each slice of work, and resolves when the next may begin. */
  rest(workedMs: number): Promise<void>;
}

export interface RunningDefragmentation {
  /** True if it would never end, or would exceed its memory, if the changes went on at their rate. */
  readonly isOutpaced: boolean;
  /** True during its last step, for which commits wait. */
  readonly holdsCommits: boolean;
  /** Makes it fail soon, which changes nothing. Commits that were waiting go ahead at once. */
  abandon(reason: string): void;
}
