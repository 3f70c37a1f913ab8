/** The record that all clients of a run share, and what they have seen so far. */
import type { LockGrant } from '../check/check-locks.ts';
import { comparable } from '../check/comparable-response.ts';
import type { KvRequest } from '../check/model.ts';
import type { HashSample, Operation, SnapshotSample, WatchRecord } from '../check/record.ts';
import { demand } from '../violation.ts';

export class Session {
  readonly operations: Operation[] = [];
  readonly watches: WatchRecord[] = [];
  readonly grants: LockGrant[] = [];
  readonly hashes: HashSample[] = [];
  readonly snapshots: SnapshotSample[] = [];
  /** Counts the watchers that members have refused or cancelled for lack of memory. Undefined if they have enough. */
  shortMemory: { watchersRefused: number } | undefined;
  /** The newest revision that any client has seen. */
  seenRevision = 1;
  compactedFloor = 0;
  compactedCeiling = 0;
  /** True if permissions change during the run, so that a request may be rejected for stale credentials. */
  rightsChange = false;

  begin(request: KvRequest): Operation {
    if (request.kind === 'compact') {
      this.compactedCeiling = Math.max(this.compactedCeiling, request.compaction.revision);
    }
    const operation: Operation = {
      id: this.operations.length,
      request,
      floor: this.seenRevision,
      compactedFloor: this.compactedFloor,
      outcome: undefined,
      ceiling: 0,
      compactedCeiling: 0,
      rightsChange: this.rightsChange,
    };
    this.operations.push(operation);
    return operation;
  }

  see(revision: number): void {
    demand(Number.isSafeInteger(revision), () => `an answer has revision ${revision}`);
    this.seenRevision = Math.max(this.seenRevision, revision);
  }

  /** Records a response that a client received. */
  answered(request: KvRequest, response: Uint8Array): void {
    this.see(comparable(request.kind, response).revision);
    if (request.kind === 'compact') {
      this.compactedFloor = Math.max(this.compactedFloor, request.compaction.revision);
    }
  }
}
