/** Scans changes in revision order, for watchers that are catching up. */
import { attempt, type Loading } from '../../base/stdx/index.ts';
import type { RevisionRecord } from './commit-listener.ts';
import { SCANNED_IN_REVISION_MAX, SKIPPED_RECORD_WEIGHT } from './limits.ts';
import type { LogRecord } from './records/log-record.ts';
import type { StoreState } from './state.ts';

export interface ScanPlace {
  /** The sequence number at which a scan resumes within a revision, or 0 at its beginning. */
  seq: number;
  /** Set if the scan has stopped before a record that is not cached. */
  loading?: Loading;
  /** Changes of other keys are passed over without reading their records, and count for {@link SKIPPED_RECORD_WEIGHT}. */
  readonly wants?: ((buf: Uint8Array, keyStart: number, keyEnd: number) => boolean) | undefined;
}

export interface ScanBounds {
  readonly to: number;
  readonly recordsMax: number;
  readonly bytesMax: number;
}

/** See `Store.scanRevisions`. */
export function scanLog(
  state: StoreState,
  record: LogRecord,
  from: number,
  { to, recordsMax, bytesMax }: ScanBounds,
  visit: (record: RevisionRecord) => void,
  place: ScanPlace | undefined,
): number {
  const { log } = state;
  const load = (): void => void record.load(seq);
  const isWithin = place !== undefined && place.seq > 0;
  let records = 0;
  let bytes = 0;
  let inRevision = 0;
  let main = isWithin ? from : 0;
  let seq = log.seekFrom(isWithin ? place.seq : log.firstFrom(from));
  if (place !== undefined) place.loading = undefined;
  for (; seq < log.end; seq = log.seekFrom(seq + 1)) {
    if (log.main > to) break;
    // The empty record of a revision bump is not an event.
    if (log.kvLength === 0) continue;
    const isFull =
      log.main === main ? inRevision >= SCANNED_IN_REVISION_MAX : records >= recordsMax || bytes >= bytesMax;
    if (isFull && (log.main !== main || place !== undefined)) {
      if (place !== undefined) place.seq = log.main === main ? seq : 0;
      record.seq = -1;
      return log.main;
    }
    if (log.main !== main) inRevision = 0;
    main = log.main;
    if (place?.wants !== undefined) {
      const { arena, table } = state.index;
      const address = table.address(log.id);
      const keyStart = arena.offsetOf(address);
      if (!place.wants(arena.segmentOf(address), keyStart, keyStart + table.keyLength(log.id))) {
        records += SKIPPED_RECORD_WEIGHT;
        inRevision += SKIPPED_RECORD_WEIGHT;
        continue;
      }
    }
    if (place === undefined) load();
    else place.loading = attempt(load);
    if (place?.loading !== undefined) {
      place.seq = seq;
      record.seq = -1;
      return main;
    }
    records++;
    inRevision++;
    bytes += record.end - record.start;
    visit(record);
  }
  if (place !== undefined) place.seq = 0;
  record.seq = -1;
  return to + 1;
}
