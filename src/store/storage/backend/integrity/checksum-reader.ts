/** Verifies and removes the checksum of each record that is read. The manifest is hidden from scans. */

import { EMPTY_BYTES } from '../../../../base/stdx/index.ts';
import { type BackendReader, TABLES, type Table } from '../../../mvcc/index.ts';
import { Coverage, isManifestRecord, MANIFEST_KEY, Manifest } from './manifest.ts';
import { type RecordChecksums, TRAILER_BYTES } from './record-checksums.ts';

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

/** Without a manifest, so many records of each table must lack a checksum for the database to count as an old one. */
const SAMPLED_RECORDS = 4;

export class ChecksumReader implements BackendReader {
  readonly #inner: BackendReader;
  readonly #checksums: RecordChecksums;
  readonly #coverage: () => Coverage;
  readonly #realBytesMax: number;

  /** Stored values of more than `realBytesMax` bytes have arbitrary content, as in an outline. */
  constructor(
    inner: BackendReader,
    checksums: RecordChecksums,
    coverage: () => Coverage,
    realBytesMax = Number.POSITIVE_INFINITY,
  ) {
    this.#inner = inner;
    this.#checksums = checksums;
    this.#coverage = coverage;
    this.#realBytesMax = realBytesMax;
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    const isCovered = this.#coverage().has(table, key);
    let stored: Uint8Array | undefined;
    try {
      stored = this.#inner.get(table, key);
    } catch (error) {
      throw this.#checksums.pass(error);
    }
    return stored !== undefined && isCovered ? this.#checksums.open(table, key, stored) : stored;
  }

  scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    const coverage = this.#coverage();
    try {
      this.#inner.scan(table, from, to, (key, stored) => {
        if (isManifestRecord(table, key)) return true;
        if (!coverage.has(table, key)) return visit(key, stored);
        if (stored.length > this.#realBytesMax) return visit(key, stored.subarray(0, -TRAILER_BYTES));
        return visit(key, this.#checksums.open(table, key, stored));
      });
    } catch (error) {
      throw this.#checksums.pass(error);
    }
  }
}

/** Reads the manifest from records as they are stored. An empty database counts as fully converted. */
export function readManifest(stored: BackendReader, checksums: RecordChecksums): Manifest {
  try {
    const value = stored.get('meta', MANIFEST_KEY);
    if (value !== undefined)
      return Manifest.decode(checksums.open('meta', MANIFEST_KEY, value), checksums.path);
    let isEmpty = true;
    for (const table of TABLES) {
      let left = SAMPLED_RECORDS;
      stored.scan(table, EMPTY_BYTES, undefined, (key, sample) => {
        if (checksums.isIntact(table, key, sample)) throw checksums.report('the manifest is missing');
        isEmpty = false;
        return --left > 0;
      });
    }
    return new Manifest(isEmpty ? Coverage.ALL : Coverage.NONE);
  } catch (error) {
    throw checksums.pass(error);
  }
}
