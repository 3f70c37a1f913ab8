/** Lists the changes of a range, newest first. One key is followed along its chain, and a range through the whole log. */

import { commonPrefix, compareSlices, copyOf, type KeySpan } from '../../../base/stdx/index.ts';
import type {
  HistoryRequest,
  HistoryResponse,
  KeyChange,
  KeyState,
  RevisionChanges,
} from '../../../rpc/wire/index.ts';
import type { IndexCursor } from '../../../store/mvcc/index.ts';
import { FETCH_BYTES, PAGE_BYTES_MAX } from './limits.ts';
import { type Page, pageLimit, type Scan, type Sliced } from './scan.ts';

export interface HistoryBounds {
  /** The oldest readable revision, or 0. */
  readonly compactRevision: number;
  readonly timesSinceMs: number;
  timeOf(revision: number): number;
  userOf(revision: number): string;
}

interface Growing extends RevisionChanges {
  puts: number;
  deletes: number;
  commonPrefix: Uint8Array;
  readonly changes: KeyChange[];
}

export function* readHistory(
  scan: Scan,
  request: HistoryRequest,
  { compactRevision, timesSinceMs, timeOf, userOf }: HistoryBounds,
): Sliced<Page<HistoryResponse>> {
  const { cursor, spans } = scan;
  const before = Math.min(request.before > 0 ? request.before : Number.POSITIVE_INFINITY, scan.revision + 1);
  const oldest = Math.max(request.after + 1, compactRevision);
  const isOneKey = request.rangeEnd.length === 0;
  const revisions: Growing[] = [];
  const reader = new ChangeReader(cursor, request.valueBytes, compactRevision);
  let seq = isOneKey ? cursor.newestSeq(request.key) : cursor.seqOfRevision(before) - 1;
  let next = 0;
  let isLate = false;
  for (let last = before; spans.length > 0;) {
    seq = isOneKey ? (cursor.seek(seq) ? seq : -1) : cursor.seekBack(seq);
    const { revision, previous } = cursor;
    if (seq < 0 || revision < oldest) break;
    // The empty record of a revision bump is not a change.
    const isWanted = revision < before && cursor.recordBytes > 0 && contains(spans, cursor);
    const isFull = revisions.length === pageLimit(request.limit) || reader.bytes >= PAGE_BYTES_MAX;
    const isNew = revision !== revisions.at(-1)?.revision;
    // A page ends only between revisions, and only after it has passed one.
    if (isNew && revision < last && last < before && (isLate || (isWanted && isFull))) {
      next = revision + 1;
      break;
    }
    last = Math.min(last, revision);
    const listed = isNew ? 0 : revisions.at(-1)!.changes.length;
    const isListed =
      isWanted &&
      listed < pageLimit(request.changesLimit) &&
      (listed === 0 || reader.bytes < 2 * PAGE_BYTES_MAX);
    const loading = isListed ? cursor.load(seq, previous) : undefined;
    if (loading !== undefined) {
      yield loading;
      isLate = scan.isDue(revisions.length > 0);
      continue;
    }
    const bytesBefore = reader.workBytes;
    if (isWanted) {
      if (isNew)
        revisions.push({
          revision,
          wallTimeMs: timeOf(revision),
          user: userOf(revision),
          puts: 0,
          deletes: 0,
          changes: [],
          commonPrefix: cursor.key(),
        });
      const entry = revisions.at(-1)!;
      entry[cursor.isDelete ? 'deletes' : 'puts']++;
      entry.commonPrefix = commonPrefix(entry.commonPrefix, cursor.keyBuf, cursor.keyStart, cursor.keyEnd);
      if (isListed) entry.changes.push(reader.read(seq));
    }
    seq = isOneKey ? previous : seq - 1;
    if (!scan.spend(reader.workBytes - bytesBefore)) continue;
    isLate = scan.isDue(revisions.length > 0);
    yield;
  }
  for (const { changes } of revisions) changes.reverse();
  return { revisions, next, compactRevision, timesSinceMs };
}

function contains(spans: readonly KeySpan[], { keyBuf, keyStart, keyEnd }: IndexCursor): boolean {
  let low = 0;
  for (let high = spans.length; low < high;) {
    const middle = (low + high) >>> 1;
    const { start } = spans[middle]!;
    if (compareSlices(start, 0, start.length, keyBuf, keyStart, keyEnd) <= 0) low = middle + 1;
    else high = middle;
  }
  if (low === 0) return false;
  const { end } = spans[low - 1]!;
  return end === undefined || compareSlices(end, 0, end.length, keyBuf, keyStart, keyEnd) > 0;
}

class ChangeReader {
  /** The bytes of the keys and values returned so far, and the work that reading them took. */
  bytes = 0;
  workBytes = 0;
  readonly #cursor: IndexCursor;
  readonly #valueBytes: number;
  readonly #compactRevision: number;

  constructor(cursor: IndexCursor, valueBytes: number, compactRevision: number) {
    this.#cursor = cursor;
    this.#valueBytes = Math.max(0, valueBytes);
    this.#compactRevision = compactRevision;
  }

  /** Reads the cursor's current record, and moves the cursor. */
  read(seq: number): KeyChange {
    const cursor = this.#cursor;
    const { isDelete, previous, revision } = cursor;
    const key = cursor.key();
    this.bytes += key.length;
    const current = isDelete ? undefined : this.#stateOf(seq);
    // A record that a compaction has not removed yet is unreadable all the same.
    const hasPrevious = revision > this.#compactRevision && cursor.seek(previous) && !cursor.isDelete;
    return { key, current, previous: hasPrevious ? this.#stateOf(previous) : undefined };
  }

  #stateOf(seq: number): KeyState {
    const { buf, valueStart, valueEnd, modRevision, version, lease } = this.#cursor.read(seq);
    const value = copyOf(buf, valueStart, Math.min(valueEnd, valueStart + this.#valueBytes));
    this.bytes += value.length;
    this.workBytes += FETCH_BYTES + value.length;
    return { value, size: valueEnd - valueStart, modRevision, version, lease };
  }
}
