/**
 * Adds checksums to the records of an older release, one slice per commit. The manifest of each commit says how far the
 * conversion has come, so it resumes after a crash.
 */

import { copyOf, EMPTY_BYTES } from '../../../../base/stdx/index.ts';
import {
  type BackendReader,
  type BackendTransaction,
  mainOfRevisionKey,
  REVISION_KEY_BYTES,
  revisionHash,
  subOfRevisionKey,
} from '../../../mvcc/index.ts';
import { PackedReader } from '../packs/packed-reader.ts';
import { CONVERTED_TABLES, Coverage, isManifestRecord, type Manifest } from './manifest.ts';
import { type RecordChecksums, TRAILER_BYTES } from './record-checksums.ts';

/** What a record costs besides its bytes, expressed in bytes. */
const RECORD_COST_BYTES = 512;

/** Rewrites about `bytesMax` bytes and updates `manifest`. `stored` must have every earlier commit. */
export function convertSlice(
  stored: BackendReader,
  tx: BackendTransaction,
  manifest: Manifest,
  checksums: RecordChecksums,
  bytesMax: number,
): void {
  let left = bytesMax;
  while (left > 0 && !manifest.coverage.isComplete) {
    const { tables, key: from } = manifest.coverage;
    const table = CONVERTED_TABLES[tables]!;
    const tally = manifest.tallies[table];
    let next: Uint8Array | undefined;
    stored.scan(table, from, undefined, (key, value) => {
      if (isManifestRecord(table, key)) return true;
      if (left <= 0) {
        // The boundary is a revision, so that it separates the records in packs as it does the packs.
        next = copyOf(table === 'key' ? key.subarray(0, REVISION_KEY_BYTES) : key);
        return false;
      }
      left -= value.length + RECORD_COST_BYTES;
      tx.put(
        table,
        copyOf(key),
        checksums.seal(table, key, value, new Uint8Array(value.length + TRAILER_BYTES)),
      );
      if (table !== 'key') tally.add(checksums.of(table, key, value));
      return true;
    });
    if (table === 'key') {
      new PackedReader(unconverted(stored, manifest.coverage)).scan(table, from, next, (key) => {
        tally.add(revisionHash(mainOfRevisionKey(key), subOfRevisionKey(key)));
        return true;
      });
    }
    manifest.coverage =
      next === undefined ? new Coverage(tables + 1, EMPTY_BYTES) : new Coverage(tables, next);
  }
}

/** A scan of packs also looks at those just before its range, which have checksums already. */
function unconverted(stored: BackendReader, coverage: Coverage): BackendReader {
  return {
    get: (table, key) => (coverage.has(table, key) ? undefined : stored.get(table, key)),
    scan: (...args) => stored.scan(...args),
  };
}
