/**
 * One change in the history: a put with its whole KeyValue, or a delete whose KeyValue has only key and mod_revision.
 * The object is reused, so it and its bytes are valid only during the call that passes it.
 */
export interface RevisionRecord {
  /** The revision the change belongs to, and its place among the changes of that revision. */
  readonly main: number;
  readonly sub: number;
  readonly isDelete: boolean;
  /** The encoded `mvccpb.KeyValue` is `buf[start, end)`, its key `buf[keyStart, keyEnd)`. */
  readonly buf: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly keyStart: number;
  readonly keyEnd: number;
  /** True for a put that created its key, so that create_revision equals mod_revision. */
  readonly isCreate: boolean;
}

/** The changes of one revision in execution order. */
export interface CommittedRevision {
  readonly revision: number;
  readonly count: number;
  /** The change with sub revision `index`; the record is reused by the next call. */
  at(index: number): RevisionRecord;
}

/** Is notified of every revision once, in order, at the end of its transaction. */
export interface CommitListener {
  /** Called synchronously, also during log replay at startup. It may read the store but must not write to it. */
  onCommit(committed: CommittedRevision): void;
  /** The store's content was replaced by a later state. The revisions in between were not reported. */
  onReplaced?(): void;
}
